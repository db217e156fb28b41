package io.raftctl.cli.operator;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.api.Problem;
import io.raftctl.api.Table;
import io.raftctl.api.status.ClusterStatus;
import io.raftctl.api.status.Members;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import io.raftctl.client.Endpoints;
import io.raftctl.security.TlsIdentity;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `member`: shows and changes the members of the cluster.
public final class MemberCommand extends Subcommand {
  private static final List<String> ACTIONS = List.of("ls", "add", "promote", "remove", "replace");

  private final PositionalParamSpec action = syntax.choice("ACTION", ACTIONS, "");
  private final PositionalParamSpec nodes =
      syntax.name(
          "1..*", "0..*", "NODE", "An id, leader, follower or all; a new node is ID=HOST:PORT.");
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Show or change the members of the cluster.

      ls                            show the members
      add ID=HOST:PORT...           add learners, which do not vote, or change addresses
      promote ID...                 let learners vote once they have caught up
      remove ID...                  remove members; only 'add' lets them return
      replace OLD ID=HOST:PORT      add a learner, then let it vote in the place of OLD

    Several nodes are changed in one step. A change is retried until --timeout is over.
    Exit codes: 3 not done, try again; 4 unknown, repeating it is safe; 5 refused.

    Examples:
      raftctl member ls
      raftctl member add 4=10.0.0.4:8080 5=10.0.0.5:8080
      raftctl member promote 4 5
      raftctl member remove 2
      raftctl member replace 2 6=10.0.0.6:8080 --timeout 60s
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    String wanted = action.getValue();
    List<String> words = Options.all(nodes);
    if (wanted.equals("ls") != words.isEmpty()) {
      String needed = wanted.equals("add") ? "needs ID=HOST:PORT" : "needs the ids of nodes";
      throw ClusterException.usage(
          "'member " + wanted + "' " + (words.isEmpty() ? needed : "takes no arguments"), "");
    }
    AdminClient cluster = client.admin(report.console());
    List<String> ids = cluster.ids(words);
    Members members =
        switch (wanted) {
          case "add" -> add(cluster, ids);
          case "promote" -> promote(cluster, ids, List.of());
          case "remove" -> cluster.changeMembers(new Members.Change(List.of(), List.of(), ids));
          case "replace" -> replace(cluster, ids);
          default -> cluster.members();
        };
    report.print(table(members), members.json());
    return ExitCode.DONE;
  }

  private static Members add(AdminClient cluster, List<String> words) {
    for (String word : words) {
      if (word.indexOf('=') < 0) {
        throw ClusterException.usage("'member add' needs ID=HOST:PORT, not '" + word + "'", "");
      }
      requireAddress(word);
    }
    if (words.stream().map(MemberCommand::id).distinct().count() < words.size()) {
      throw ClusterException.usage("'member add' names a node twice", "name each id once");
    }
    Members now = cluster.members();
    List<String> known = words.stream().filter(it -> now.member(id(it)).isPresent()).toList();
    if (!known.isEmpty()) {
      requireNoMove(cluster, known);
    }
    return cluster.changeMembers(new Members.Change(words, List.of(), List.of()));
  }

  /// Makes two changes, each of which may be repeated. The first change adds the new node as a
  /// learner. Once the new node has caught up, the second change lets it vote in the place of the
  /// old node, so that the number of voters stays the same. If the new node has the address of the
  /// old node, the old node no longer runs, and the first change already removes it.
  private static Members replace(AdminClient cluster, List<String> words) {
    String newcomer = words.getLast();
    if (words.size() != 2 || !newcomer.contains("=")) {
      throw ClusterException.usage("'member replace' needs an old id and ID=HOST:PORT", "");
    }
    Address wanted = requireAddress(newcomer);
    String id = id(newcomer);
    String old = words.getFirst();
    if (id.equals(old)) {
      throw ClusterException.usage("node " + id + " cannot replace itself", "");
    }
    Members now = cluster.members();
    if (now.member(old).isEmpty() && !now.removed().contains(old)) {
      throw ClusterException.usage(
          "node " + old + " is not a member", "'raftctl member ls' lists the members");
    }
    Optional<Address> address =
        cluster.status().node(old).map(ClusterStatus.Row::address).map(Address::parse);
    List<String> going = address.filter(wanted::isSameAs).isPresent() ? List.of(old) : List.of();
    cluster.changeMembers(new Members.Change(List.of(newcomer), List.of(), going));
    return promote(cluster, List.of(id), List.of(old));
  }

  /// Refuses new addresses for members that run elsewhere. A running node enters its own address in
  /// the log again, so the change would not last.
  private static void requireNoMove(AdminClient cluster, List<String> words) {
    ClusterStatus status = cluster.status();
    List<Address> known =
        status.nodes().stream()
            .flatMap(node -> Stream.ofNullable(node.address()))
            .map(Address::parse)
            .toList();
    for (String word : words) {
      Address wanted = requireAddress(word);
      // A name may stand for the present address. The leader itself refuses 0.0.0.0 and the
      // address of another member.
      if (wanted.hasHostName() || wanted.isAnyHost() || known.stream().anyMatch(wanted::isSameAs)) {
        continue;
      }
      ClusterStatus.Row node =
          status.node(id(word)).filter(ClusterStatus.Row::reachable).orElse(null);
      if (node != null && hasHost(node) && !answers(cluster, node.id(), wanted)) {
        throw ClusterException.denied(
            "node %s runs at %s, and a running node keeps its address"
                .formatted(node.id(), node.address()),
            "to move it, restart it with --listen " + wanted);
      }
    }
  }

  /// Whether the node's address names a host. A node that listens on 0.0.0.0 uses the address that
  /// the log has for it.
  private static boolean hasHost(ClusterStatus.Row node) {
    String address = node.address();
    return address != null && !Address.parse(address).isAnyHost();
  }

  /// Whether the node answers at this address. Its host may have several addresses.
  private static boolean answers(AdminClient cluster, String id, Address at) {
    try {
      return cluster.reachAt(at).report().id().equals(id);
    } catch (ClusterException e) {
      return false;
    }
  }

  private static String id(String word) {
    return word.substring(0, word.indexOf('='));
  }

  /// Refuses `ID=ADDRESS` with a wrong address before any member is changed.
  private static Address requireAddress(String word) {
    return Options.read(() -> Address.parseNew(word.substring(word.indexOf('=') + 1)));
  }

  /// Learners can vote once they have caught up. A learner that does not catch up is usually not
  /// running. The error then says how to start it.
  private static Members promote(AdminClient cluster, List<String> ids, List<String> replaced) {
    ClusterStatus status = cluster.status();
    try {
      return cluster.changeMembers(new Members.Change(List.of(), ids, replaced));
    } catch (ClusterException e) {
      ErrorCode code = e.problem().code();
      Optional<ClusterStatus.Row> silent =
          ids.stream()
              .flatMap(id -> status.node(id).stream())
              .filter(node -> !node.reachable())
              .findFirst();
      boolean open = code == ErrorCode.UNAVAILABLE || code == ErrorCode.INDETERMINATE;
      throw open && silent.isPresent()
          ? new ClusterException(notStarted(code, silent.get(), status, cluster.endpoints()))
          : e;
    }
  }

  private static Problem notStarted(
      ErrorCode code, ClusterStatus.Row node, ClusterStatus status, Endpoints cluster) {
    String member =
        status.nodes().stream()
            .filter(ClusterStatus.Row::reachable)
            .map(ClusterStatus.Row::address)
            .findFirst()
            .orElse("HOST:PORT");
    return new Problem(
        code,
        "node %s cannot vote before it has caught up, and it does not answer at %s"
            .formatted(node.id(), node.address()),
        ("repeat this change once the node runs; to start it:"
                + " raftctl node --id %s --listen %s --join %s --cluster %s%s")
            .formatted(
                node.id(),
                node.address(),
                member,
                status.cluster(),
                securityOptions(node, cluster.credentials().identity())));
  }

  private static String securityOptions(ClusterStatus.Row node, @Nullable TlsIdentity identity) {
    if (identity != null) {
      return identity.hasSecret()
          ? " --secret-file FILE"
          : " --tls-ca FILE --tls-cert FILE --tls-key FILE";
    }
    Address address = Address.endpointOrNull(node.address());
    return address == null || address.isLoopback() ? "" : " --insecure";
  }

  private static Table table(Members members) {
    Table table = new Table("ID", "ADDRESS", "MEMBER");
    for (Members.Member member : members.members()) {
      table.row(
          member.id(), Objects.requireNonNullElse(member.address(), "-"), member.kind().text());
    }
    return table;
  }
}
