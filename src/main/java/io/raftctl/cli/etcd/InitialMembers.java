package io.raftctl.cli.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.Address;
import io.raftctl.api.FileReplacement;
import io.raftctl.api.Members;
import io.raftctl.api.PrivateFiles;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.snapshot.EtcdSnapshots;
import io.raftctl.client.AdminClient;
import io.raftctl.client.ClusterException;
import io.raftctl.client.Endpoints;
import io.raftctl.client.FileErrors;
import io.raftctl.raft.NodeId;
import io.raftctl.server.etcd.file.EtcdSnapshot;
import io.raftctl.server.etcd.file.RestoredDirectory;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.RestoreOptions;
import io.raftctl.storage.snapshot.SnapshotDamagedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The id of a node, its cluster, and the members that it knows at its start.
///
/// As in etcd, the members in the flags count only at the first start of a node, except for its own
/// URL. The node keeps them in the file `initial-cluster` of its data directory, because the log
/// alone may not have the members: a node that started again with a shorter list could otherwise
/// elect itself.
///
/// The node's data are in the folder `member`, as in etcd. A directory that another command has
/// made is used as it is, and its identity names the node and the cluster. If etcd has restored a
/// snapshot there, the node copies it to the folder `raftctl` at its first start.
///
/// @param peers the members of a new cluster, or this node alone if it joins an existing cluster
/// @param join members of the cluster to join; empty for a new cluster
record InitialMembers(
    String cluster, NodeId id, SortedMap<NodeId, Address> peers, List<Address> join) {
  private static final String ADVERTISED = "initial-advertise-peer-urls";
  private static final String FILE = "initial-cluster";
  private static final String BESIDE_ETCD = "raftctl";
  private static final Duration LOOKUP_MAX = Duration.ofSeconds(10);

  /// The membership of the node that has this data directory.
  ///
  /// @param isTls whether this node uses TLS with other members
  /// @param log takes a line before a copy, which may take minutes
  /// @throws ClusterException if a flag is wrong, if the data directory is unusable, or if the
  ///   cluster to join does not answer or does not know this node
  static InitialMembers of(FlagValues flags, boolean isTls, Path directory, Consumer<String> log)
      throws ClusterException {
    try {
      return find(flags, isTls, directory, log);
    } catch (SnapshotDamagedException e) {
      throw ClusterException.local(String.valueOf(e.getMessage()), "restore the snapshot again");
    } catch (IOException e) {
      throw ClusterException.local(
          FileErrors.describe(e), "correct it, or choose another --data-dir");
    }
  }

  private static InitialMembers find(
      FlagValues flags, boolean isTls, Path directory, Consumer<String> log)
      throws ClusterException, IOException {
    Path file = directory.resolve(FILE);
    RestoredDirectory ofEtcd = new RestoredDirectory(directory);
    if (ofEtcd.exists() && !ofEtcd.isUnused()) {
      throw ClusterException.local(
          "etcd has run in " + directory + ", so its database may lack the last writes",
          "run 'etcdctl snapshot save' while etcd runs, and 'etcdutl snapshot restore' into a new"
              + " --data-dir for each member (docs/operate/from-etcd.md)");
    }
    // An interrupted copy is made again.
    boolean copies = ofEtcd.exists() && !isFinished(data(directory));
    DataDirectory.Identity owner = copies ? null : owner(data(directory));
    if (owner != null && Files.exists(file)) {
      return read(flags, owner, file);
    }
    EtcdUrl own = flags.parse(ADVERTISED, "http://localhost:2380", EtcdUrl::parseOne);
    String name = flags.text("name", FlagSettings.NAME);
    SortedMap<String, EtcdUrl> all =
        flags.parse("initial-cluster", name + "=" + own, InitialMembers::parseMembers);
    EtcdUrl listed = all.get(name);
    if (listed == null || !listed.address().isSameAs(own.address())) {
      throw ClusterException.usage(
          ("--initial-cluster must have %s=%s, from --name and --initial-advertise-peer-urls,"
                  + " but has %s")
              .formatted(name, own, listed == null ? all.keySet() : name + "=" + listed),
          "correct one of these flags");
    }
    if (all.values().stream().anyMatch(url -> url.isTls() != isTls)) {
      throw ClusterException.usage(
          "the URLs of --initial-cluster and --listen-peer-urls mix http and https",
          "use one of them");
    }
    String state =
        flags.parse("initial-cluster-state", "new", it -> Options.oneOf(it, "new", "existing"));
    InitialMembers found;
    if (owner != null) {
      found = ofOwner(owner, ofNewCluster(flags, all), directory);
    } else if (copies) {
      if (Files.exists(file)) {
        throw ClusterException.local(
            "the data of raftctl in " + data(directory) + " are gone",
            "remove this member, and add it again with an empty --data-dir");
      }
      log.accept("copies the keys of etcd into " + data(directory));
      found = copy(ofEtcd, ofNewCluster(flags, all));
    } else {
      requireNoNodesIn(directory);
      found = state.equals("existing") ? lookUp(own, all) : ofNewCluster(flags, all);
    }
    found.write(directory, file);
    return found;
  }

  /// Copies the keys and users of etcd. The name of the cluster depends on them, so that members
  /// which were restored from different snapshots refuse each other.
  private static InitialMembers copy(RestoredDirectory ofEtcd, InitialMembers listed)
      throws IOException {
    EtcdSnapshot.Content content = ofEtcd.content();
    String cluster = listed.cluster + "-" + RestoredDirectory.fingerprint(content);
    var _ =
        EtcdSnapshots.into(
            data(ofEtcd.directory()), cluster, listed.id, RestoreOptions.NONE, content);
    return new InitialMembers(cluster, listed.id, listed.peers, List.of());
  }

  private static boolean isFinished(Path data) {
    return Files.exists(data.resolve(DataDirectory.IDENTITY));
  }

  /// The folder of the node's data in `--data-dir`.
  static Path data(Path directory) {
    if (new RestoredDirectory(directory).exists() || isBegun(directory.resolve(BESIDE_ETCD))) {
      return directory.resolve(BESIDE_ETCD);
    }
    Path member = directory.resolve(DataDirectory.MEMBER);
    return isBegun(directory) && !isBegun(member) ? directory : member;
  }

  static boolean isBegun(Path folder) {
    return DataDirectory.isBegun(name -> Files.exists(folder.resolve(name)));
  }

  /// The node whose data are in a folder; null if the folder has no identity.
  private static DataDirectory.@Nullable Identity owner(Path data) throws IOException {
    if (!isBegun(data)) {
      return null;
    }
    try (FileDisk disk = FileDisk.openForReading(data)) {
      DataDirectory.requireFinished(disk);
      return disk.list().contains(DataDirectory.IDENTITY) ? DataDirectory.identity(disk) : null;
    }
  }

  /// The members in the flags, for the first start with data. As in etcd, the data decide about the
  /// cluster, and not `--initial-cluster-token` or `--initial-cluster-state`.
  private static InitialMembers ofOwner(
      DataDirectory.Identity owner, InitialMembers listed, Path directory) throws ClusterException {
    if (!owner.node().equals(listed.id)) {
      throw ClusterException.local(
          "%s belongs to node %s, and --name is %s".formatted(directory, owner.node(), listed.id),
          "correct --name or --data-dir");
    }
    return new InitialMembers(owner.cluster(), owner.node(), listed.peers, List.of());
  }

  /// Refuses the parent of a data directory, in which the node would start without data.
  private static void requireNoNodesIn(Path directory) throws ClusterException, IOException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    try (Stream<Path> folders = Files.list(directory)) {
      for (Path folder : folders.sorted().toList()) {
        if (!folder.endsWith(DataDirectory.MEMBER) && isBegun(folder)) {
          throw ClusterException.local(
              "%s holds the data directory %s".formatted(directory, folder.getFileName()),
              "give --data-dir " + folder + ", or an empty directory");
        }
      }
    }
  }

  private static SortedMap<String, EtcdUrl> parseMembers(String text) {
    TreeMap<String, EtcdUrl> members = new TreeMap<>();
    for (String member : text.split(",", -1)) {
      int equals = member.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException(
            "'" + member + "' is not NAME=URL, such as infra0=http://10.0.0.1:2380");
      }
      String name = member.substring(0, equals).strip();
      if (members.put(name, EtcdUrl.parse(member.substring(equals + 1).strip())) != null) {
        throw new IllegalArgumentException(
            "'" + name + "' is listed twice; a member has one URL for other members");
      }
    }
    return members;
  }

  private static InitialMembers ofNewCluster(FlagValues flags, SortedMap<String, EtcdUrl> all)
      throws ClusterException {
    NodeId own = flags.parse("name", FlagSettings.NAME, NodeId::new);
    TreeMap<NodeId, Address> peers = new TreeMap<>();
    for (Map.Entry<String, EtcdUrl> member : all.entrySet()) {
      NodeId id = Options.parse("--initial-cluster", member.getKey(), NodeId::new);
      peers.put(id, member.getValue().address());
    }
    return new InitialMembers(
        flags.text("initial-cluster-token", "etcd-cluster"), own, peers, List.of());
  }

  /// Asks the other members for the cluster and for the id that it has given to this node.
  private static InitialMembers lookUp(EtcdUrl own, SortedMap<String, EtcdUrl> all)
      throws ClusterException {
    List<Address> others =
        all.values().stream()
            .map(EtcdUrl::address)
            .filter(address -> !address.isSameAs(own.address()))
            .toList();
    if (others.isEmpty()) {
      throw ClusterException.usage(
          "--initial-cluster names no other member",
          "add one, or leave out --initial-cluster-state existing");
    }
    Members members =
        new AdminClient(new Endpoints(others, "--initial-cluster"), LOOKUP_MAX).members();
    try {
      for (Members.Member member : members.members()) {
        String address = member.address();
        if (address != null && Address.parse(address).isSameAs(own.address())) {
          NodeId id = new NodeId(member.id());
          return new InitialMembers(
              members.cluster(), id, new TreeMap<>(Map.of(id, own.address())), others);
        }
      }
    } catch (IllegalArgumentException e) {
      throw ClusterException.local(
          "a node of --initial-cluster lists a wrong member: " + e.getMessage(),
          "check that all its URLs are those of raftctl nodes");
    }
    throw ClusterException.denied(
        "the cluster has no member with the URL " + own,
        "add it with 'etcdctl member add NAME --peer-urls=" + own + "'");
  }

  private static InitialMembers read(FlagValues flags, DataDirectory.Identity identity, Path file)
      throws ClusterException, IOException {
    List<String> lines = Files.readAllLines(file);
    try {
      TreeMap<NodeId, Address> peers = new TreeMap<>();
      for (String peer : Endpoints.elements(lines.get(0))) {
        int equals = peer.indexOf('=');
        peers.put(new NodeId(peer.substring(0, equals)), Address.parse(peer.substring(equals + 1)));
      }
      if (flags.has(ADVERTISED)) {
        peers.put(identity.node(), flags.parse(ADVERTISED, "", EtcdUrl::parseOne).address());
      }
      List<Address> join = Endpoints.elements(lines.get(1)).stream().map(Address::parse).toList();
      return new InitialMembers(identity.cluster(), identity.node(), peers, join);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw ClusterException.local(
          file + " is damaged", "copy it from a backup, or add this node again as a new member");
    }
  }

  /// Writes a line with the peers and a line with the members to join, before the node starts.
  private void write(Path directory, Path file) throws IOException {
    PrivateFiles.createDirectory(directory);
    String text =
        peers.entrySet().stream()
                .map(peer -> peer.getKey() + "=" + peer.getValue())
                .collect(Collectors.joining(","))
            + "\n"
            + join.stream().map(Address::toString).collect(Collectors.joining(","))
            + "\n";
    try (FileReplacement replacement = FileReplacement.of(file)) {
      replacement.content().write(text.getBytes(UTF_8));
      replacement.finishDurably();
    }
  }
}
