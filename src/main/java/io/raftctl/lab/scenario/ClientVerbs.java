package io.raftctl.lab.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Times;
import io.raftctl.lab.script.Line;
import io.raftctl.lab.script.Verb;
import io.raftctl.lab.simulation.ScriptedWorld;
import io.raftctl.lab.simulation.world.NodePicture;
import io.raftctl.node.Answer;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.Entry;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.role.NodeRole;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.storage.log.Inspection;
import io.raftctl.store.CommandText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The verbs of clients and operators of a simulated cluster, with the syntax and the output of the
/// command line.
final class ClientVerbs {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final String STILL = "it may still take effect";
  private static final int NEGATIVE = 1;

  /// A line whose options are parsed like those of a command line.
  ///
  /// @param words the other arguments
  /// @param at the node to ask, or null for the leader
  private record Request(
      Line line, List<String> words, long micros, Consistency consistency, @Nullable NodeId at) {
    static Request of(Line line) {
      List<String> words = new ArrayList<>();
      Duration timeout = TIMEOUT;
      Consistency consistency = Consistency.LINEARIZABLE;
      Iterator<String> rest = line.words().iterator();
      while (rest.hasNext()) {
        String word = rest.next();
        if (word.equals("--")) {
          rest.forEachRemaining(words::add);
        } else if (!word.startsWith("--")) {
          words.add(word);
        } else {
          String[] parts = word.split("=", 2);
          String value = parts.length == 2 ? parts[1] : rest.hasNext() ? rest.next() : "";
          switch (parts[0]) {
            case "--timeout" -> timeout = Times.of(value);
            case "--consistency" -> consistency = consistency(value);
            default ->
                throw ClusterException.usage(
                    "no option " + word + " here",
                    "there are --timeout and --consistency; put -- before arguments that start"
                        + " with \"--\"");
          }
        }
      }
      String at = line.at();
      NodeId asked = at == null ? null : new NodeId(at);
      return new Request(line, words, ScenarioCluster.micros(timeout), consistency, asked);
    }

    private static Consistency consistency(String text) {
      try {
        return Consistency.valueOf(text.toUpperCase(Locale.ROOT));
      } catch (IllegalArgumentException e) {
        throw ClusterException.usage(
            "'" + text + "' is not a consistency", "use linearizable, lease or stale");
      }
    }

    /// The command for the store, which takes this many arguments.
    String command(int least, int most) {
      line.require(least <= words.size() && words.size() <= most);
      List<String> all = new ArrayList<>(words);
      all.addFirst(line.verb());
      return CommandText.join(all);
    }

    /// The only argument after this action, such as the node in `log dump NODE`.
    String after(String action) {
      line.require(words.size() == 2 && words.getFirst().equals(action));
      return words.getLast();
    }
  }

  private final ScenarioCluster cluster;

  ClientVerbs(ScenarioCluster cluster) {
    this.cluster = cluster;
  }

  List<Verb> all() {
    return List.of(
        verb("put KEY VALUE", "Set a key", it -> write(it, 2, 2)),
        verb("cas KEY OLD NEW", "Set a key if it has the old value", it -> write(it, 3, 3)),
        verb("del KEY", "Delete a key", it -> write(it, 1, 1)),
        verb("incr KEY [N]", "Add to a number", it -> write(it, 1, 2)),
        verb("get KEY", "Read a key", this::get),
        verb("keys [PREFIX]", "List keys", it -> print(it, read(it, 0))),
        verb("status", "Show the state of the nodes", it -> status(it.line)),
        verb("log dump NODE", "Show the entries of a node", this::log),
        verb("leader transfer NODE", "Make a node the leader", this::transfer),
        verb("member ls|remove NODE…", "List or remove members", this::member));
  }

  private static Verb verb(String usage, String description, Consumer<Request> body) {
    return Verb.Kind.CLIENT.verb(usage, description, line -> body.accept(Request.of(line)));
  }

  private void write(Request request, int least, int most) {
    String command = request.command(least, most);
    print(request, reply(cluster.world().submit(command, request.at, request.micros)));
  }

  private void get(Request request) {
    Reply reply = read(request, 1);
    if (!reply.ok()) {
      throw ClusterException.negative("there is no key '" + request.words.getFirst() + "'", "");
    }
    print(request, reply);
  }

  private Reply read(Request request, int least) {
    byte[] query = request.command(least, 1).getBytes(UTF_8);
    return reply(cluster.world().read(query, request.consistency, request.at, request.micros));
  }

  private static Reply reply(Answer answer) {
    requireSuccess(answer);
    if (answer instanceof Answer.Done done) {
      return done.reply();
    }
    throw ClusterException.indeterminate(
        "the outcome is unknown: the session has expired",
        "'sessions N' sets how many sessions the nodes keep");
  }

  /// Fails if the answer is not a success. The caller handles [Answer.Known].
  static void requireSuccess(Answer answer) {
    switch (answer) {
      case Answer.Done _, Answer.Known _ -> {}
      case Answer.NotLeader _ ->
          throw ClusterException.unavailable("no node leads", "try: wait leader");
      case Answer.Unavailable(String reason, _) ->
          throw ClusterException.unavailable("nothing was changed: " + reason, "see 'status'");
      case Answer.Denied(String reason, String hint) -> throw ClusterException.denied(reason, hint);
      case Answer.Indeterminate(String reason) ->
          throw ClusterException.indeterminate(
              "the outcome is unknown: " + reason, reason.endsWith(STILL) ? "" : STILL);
    }
  }

  private static void print(Request request, Reply reply) {
    if (!reply.text().isEmpty()) {
      request.line.print(reply.text());
    }
    request.line.exitWith(reply.ok() ? 0 : NEGATIVE);
  }

  private void status(Line line) {
    NodeId leader = cluster.world().leader().orElse(null);
    List<NodePicture> states = cluster.ids().stream().map(cluster::state).toList();
    long term = states.stream().mapToLong(it -> it.status().term()).max().orElse(0);
    line.print(
        "cluster simulated, %s, term %d"
            .formatted(leader == null ? "no leader" : "leader " + leader, term));
    line.print(row("ID", "ROLE", "TERM", "COMMIT", "APPLIED", "LAST", "FIRST", "SNAPSHOT"));
    for (NodePicture node : states) {
      NodeStatus now = node.status();
      line.print(
          node.isDown()
              ? row(node.id(), node.role(), "-", "-", "-", "-", "-", "-")
              : row(
                  node.id(),
                  node.role(),
                  now.term(),
                  now.log().commitIndex(),
                  now.log().appliedIndex(),
                  now.log().lastIndex(),
                  now.log().firstIndex(),
                  now.log().snapshotIndex()));
    }
    for (NodePicture node : states) {
      if (node.status().obstacles().damage().any()) {
        line.print("disk of " + node.id() + ": " + node.status().obstacles().damage().text());
      }
    }
    line.exitWith(leader == null ? NEGATIVE : 0);
  }

  private static String row(Object... cells) {
    return "%-4s%-15s%-6s%-8s%-9s%-6s%-7s%s".formatted(cells).stripTrailing();
  }

  private void log(Request request) {
    NodePicture node = cluster.world().picture(cluster.node(request.after("dump")));
    for (Inspection.Found entry : node.stored()) {
      // A compacted entry stays on the disk until its whole segment can be removed.
      if (entry.id().index() >= node.status().log().firstIndex()) {
        request.line.print(entry.id().index() + "\t" + entry.id().term() + "\t" + content(entry));
      }
    }
  }

  private static String content(Inspection.Found entry) {
    byte[] data = entry.data();
    if (data == null) {
      return "damaged";
    }
    return switch (new Entry(entry.id(), entry.kind(), data).shownKind()) {
      case NO_OP -> "no-op";
      case CONFIGURATION -> "configuration";
      case COMMAND -> "command\t" + text(CommandEnvelope.decode(data));
    };
  }

  private static String text(SessionCommand command) {
    return switch (command) {
      case SessionCommand.Plain plain -> new String(plain.command(), UTF_8);
      case SessionCommand.Once once -> new String(once.command(), UTF_8);
      case SessionCommand.Cancel cancel -> "cancel " + cancel.id();
      case SessionCommand.ChangeAccess tokens -> "change tokens " + tokens.id();
    };
  }

  private void transfer(Request request) {
    NodeId target = cluster.node(request.after("transfer"));
    cluster.node("leader"); // Waits for one.
    ScriptedWorld world = cluster.world();
    world.transfer(target);
    if (!world.passUntil(() -> world.leader().filter(target::equals).isPresent(), request.micros)) {
      throw ClusterException.unavailable(
          "node " + target + " did not take over in time", "try again");
    }
    request.line.print(target + " leads term " + world.picture(target).term());
  }

  private void member(Request request) {
    List<String> words = request.words;
    NodeId asked = request.at;
    if (!words.equals(List.of("ls"))) {
      request.line.require(words.size() > 1 && words.getFirst().equals("remove"));
      List<NodeId> leaving =
          ScenarioCluster.nodeIds(cluster.select(words.subList(1, words.size())));
      requireSuccess(cluster.world().remove(leaving, asked, request.micros));
      boolean leads = asked != null && cluster.state(asked.value()).actsAs(NodeRole.LEADER);
      asked = leads ? asked : null; // The leader knows the new members.
    }
    Configuration members = cluster.world().members(asked == null ? cluster.node("leader") : asked);
    for (NodeId id : members.members()) {
      String role =
          members.voters().contains(id)
              ? "voter"
              : members.learners().contains(id) ? "learner" : "leaving";
      request.line.print("%-4s%s".formatted(id, role));
    }
  }
}
