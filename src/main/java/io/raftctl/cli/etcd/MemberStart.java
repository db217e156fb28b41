package io.raftctl.cli.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.NodeLog;
import io.raftctl.api.file.FileErrors;
import io.raftctl.api.file.FileReplacement;
import io.raftctl.api.file.PrivateFiles;
import io.raftctl.api.status.Members;
import io.raftctl.cli.command.Options;
import io.raftctl.client.AdminClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.NodeClient;
import io.raftctl.raft.NodeId;
import io.raftctl.security.ClientCredentials;
import io.raftctl.server.etcd.file.RestoredDirectory;
import io.raftctl.server.grpc.CallHeaders;
import io.raftctl.service.admin.ReservedIds;
import io.raftctl.service.lifecycle.InitialMembers;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.snapshot.SnapshotDamagedException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Prepares the directory of a member, and finds its [InitialMembers] from the flags, from the file
/// `initial-cluster`, and from the other members.
final class MemberStart implements InitialMembers.Flags {
  private static final String ADVERTISED = "initial-advertise-peer-urls";
  private static final Duration LOOKUP_MAX = Duration.ofSeconds(10);
  private static final Duration REJOIN_LOOKUP_MAX = Duration.ofSeconds(3);

  private final FlagValues flags;
  private final List<EtcdUrl> own;
  private final ClientCredentials credentials;
  private final MemberDirectory directory;
  private final NodeLog log;

  /// The members that etcd's restore has written; empty without one.
  private List<RestoredDirectory.Member> restored = List.of();

  /// @param own the URLs of this node for other members
  /// @param credentials those of this node for other members
  /// @param log takes a line before a copy, which may take minutes
  MemberStart(
      FlagValues flags,
      List<EtcdUrl> own,
      ClientCredentials credentials,
      MemberDirectory directory,
      NodeLog log) {
    this.flags = flags;
    this.own = own;
    this.credentials = credentials;
    this.directory = directory;
    this.log = log;
  }

  /// @throws ClusterException if a flag is wrong, if the data directory is unusable, or if the
  ///   cluster to join does not answer or does not know this node
  InitialMembers members() {
    try {
      InitialMembers found = find();
      return flags.isOn("force-new-cluster") ? alone(found) : found;
    } catch (SnapshotDamagedException e) {
      throw ClusterException.local(String.valueOf(e.getMessage()), "restore the snapshot again");
    } catch (FileSystemException e) {
      throw ClusterException.local(
          FileErrors.describe(e), "correct it, or choose another --data-dir");
    } catch (IOException e) {
      throw new ClusterException(FileErrors.problem(e));
    }
  }

  private InitialMembers find() throws IOException {
    readRestoredMembers();
    DataDirectory.Identity owner = directory.owner();
    if (owner != null) {
      directory.requireNoNewerSnapshot(owner.cluster(), log::warn);
    } else if (directory.needsCopy()) {
      copyKeysOfEtcd();
      owner = directory.owner();
    } else {
      directory.requireNoNodesInside();
    }
    InitialMembers stored = owner == null ? null : read(owner);
    InitialMembers found = InitialMembers.choose(owner, stored, this, directory.root().toString());
    if (!found.equals(stored)) {
      write(found);
    }
    return found;
  }

  private void readRestoredMembers() throws IOException {
    List<RestoredDirectory.Member> found =
        directory.ofEtcd().exists() ? directory.ofEtcd().members() : List.of();
    if (found == null) {
      throw ClusterException.local(
          "etcd has run in " + directory.root() + ", so its database may lack the last writes",
          "run 'etcdctl snapshot save' while etcd runs, and 'etcdutl snapshot restore' into a new"
              + " --data-dir for each member (docs/operate/from-etcd.md)");
    }
    restored = found;
  }

  private void copyKeysOfEtcd() throws IOException {
    InitialMembers listed = listed();
    if (Files.exists(directory.membersFile())) {
      throw ClusterException.local(
          "the data of raftctl in " + directory.data() + " are gone",
          "remove this member, and add it again with an empty --data-dir");
    }
    log.accept("copies the keys of etcd into " + directory.data());
    directory.copy(listed.cluster(), listed.id());
  }

  /// Makes this node the only member of a new cluster with its data. As in etcd, a node without
  /// data starts as usual.
  private InitialMembers alone(InitialMembers before) throws IOException {
    if (directory.owner() == null) {
      return before;
    }
    NodeId id = before.id();
    Path old = directory.force(id);
    String name = Objects.requireNonNull(directory.owner()).cluster();
    Address address = Objects.requireNonNull(before.peers().get(id));
    InitialMembers alone =
        new InitialMembers(name, id, new TreeMap<>(Map.of(id, address)), List.of());
    write(alone);
    log.warn(
        "begins the new cluster %s without the other members, and keeps the old data in %s"
            .formatted(name, old));
    return alone;
  }

  /// The id for a member's name or a cluster's token, which may be any text in etcd.
  static String legalName(String text) {
    return NodeId.isLegal(text) && !ReservedIds.contain(new NodeId(text))
        ? text
        : "etcd-" + HexFormat.of().toHexDigits(CallHeaders.hash(text));
  }

  private ListedMembers listedMembers() {
    return ListedMembers.of(flags, own, credentials.identity() != null, restored);
  }

  @Override
  public InitialMembers listed() {
    ListedMembers listed = listedMembers();
    String token = legalName(flags.text("initial-cluster-token", "etcd-cluster"));
    return new InitialMembers(token, listed.id(), listed.peers(), List.of());
  }

  @Override
  public boolean isExisting() {
    return flags
        .parse("initial-cluster-state", "new", it -> Options.oneOf(it, "new", "existing"))
        .equals("existing");
  }

  @Override
  public boolean rejoins() {
    return flags.isOn("rejoin");
  }

  @Override
  public List<Address> others() {
    return listedMembers().urls().stream()
        .filter(url -> !url.isAmong(own))
        .map(EtcdUrl::address)
        .toList();
  }

  @Override
  public String ownUrl() {
    return own.getFirst().toString();
  }

  @Override
  public boolean isOwn(Address address) {
    return new EtcdUrl(false, address).isAmong(own);
  }

  @Override
  public Members askOthers() {
    Endpoints others = new Endpoints(others(), "--initial-cluster").with(credentials);
    return new AdminClient(others, LOOKUP_MAX).members();
  }

  @Override
  public Members ask(Address other) {
    return new NodeClient(other, credentials, Deadline.after(REJOIN_LOOKUP_MAX)).members();
  }

  /// The stored members, with this node's URL from the flags if they name one; null without a file.
  private @Nullable InitialMembers read(DataDirectory.Identity identity) throws IOException {
    Path file = directory.membersFile();
    if (!Files.exists(file)) {
      return null;
    }
    List<String> lines = Files.readAllLines(file);
    String cluster = lines.size() > 2 ? lines.get(2) : identity.cluster();
    try {
      TreeMap<NodeId, Address> peers = new TreeMap<>();
      for (String peer : Endpoints.elements(lines.get(0))) {
        int equals = peer.indexOf('=');
        peers.put(new NodeId(peer.substring(0, equals)), Address.parse(peer.substring(equals + 1)));
      }
      Address last = peers.get(identity.node());
      if (flags.has(ADVERTISED) && (last == null || !isOwn(last))) {
        peers.put(identity.node(), own.getFirst().address());
      }
      List<Address> join = Endpoints.elements(lines.get(1)).stream().map(Address::parse).toList();
      return new InitialMembers(cluster, identity.node(), peers, join);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw ClusterException.local(
          file + " is corrupt", "copy it from a backup, or add this node again as a new member");
    }
  }

  /// Writes the peers, the members to join and the cluster, a line each, before the node starts.
  private void write(InitialMembers members) throws IOException {
    PrivateFiles.createDirectory(directory.root());
    String text =
        members.peers().entrySet().stream()
                .map(peer -> peer.getKey() + "=" + peer.getValue())
                .collect(Collectors.joining(","))
            + "\n"
            + members.join().stream().map(Address::toString).collect(Collectors.joining(","))
            + "\n"
            + members.cluster()
            + "\n";
    try (FileReplacement replacement = FileReplacement.of(directory.membersFile())) {
      replacement.content().write(text.getBytes(UTF_8));
      replacement.finishDurably();
    }
  }
}
