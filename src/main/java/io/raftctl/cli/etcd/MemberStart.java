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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The id of a node, its cluster, and the members that it knows at its start.
///
/// As in etcd, the members in the flags count only at the first start of a node, except for its own
/// URL. The node keeps them in the file `initial-cluster` of its data directory, because the log
/// alone may not have the members: a node that started again with a shorter list could otherwise
/// elect itself.
///
/// @param peers the members of a new cluster, or this node alone if it joins an existing cluster
/// @param join members of the cluster to join; empty for a new cluster
record InitialMembers(
    String cluster, NodeId id, SortedMap<NodeId, Address> peers, List<Address> join) {
  private static final String ADVERTISED = "initial-advertise-peer-urls";
  private static final Duration LOOKUP_MAX = Duration.ofSeconds(10);
  private static final Duration REJOIN_LOOKUP_MAX = Duration.ofSeconds(3);

  /// The membership of the node that has this data directory.
  ///
  /// @param own the URLs of this node for other members
  /// @param credentials those of this node for other members
  /// @param log takes a line before a copy, which may take minutes
  /// @throws ClusterException if a flag is wrong, if the data directory is unusable, or if the
  ///   cluster to join does not answer or does not know this node
  static InitialMembers of(
      FlagValues flags,
      List<EtcdUrl> own,
      ClientCredentials credentials,
      MemberDirectory directory,
      NodeLog log) {
    try {
      InitialMembers found = find(flags, own, credentials, directory, log);
      return flags.isOn("force-new-cluster") ? found.alone(directory, log) : found;
    } catch (SnapshotDamagedException e) {
      throw ClusterException.local(String.valueOf(e.getMessage()), "restore the snapshot again");
    } catch (FileSystemException e) {
      throw ClusterException.local(
          FileErrors.describe(e), "correct it, or choose another --data-dir");
    } catch (IOException e) {
      throw new ClusterException(FileErrors.problem(e));
    }
  }

  private static InitialMembers find(
      FlagValues flags,
      List<EtcdUrl> own,
      ClientCredentials credentials,
      MemberDirectory directory,
      NodeLog log)
      throws IOException {
    List<RestoredDirectory.Member> restored =
        directory.ofEtcd().exists() ? directory.ofEtcd().members() : List.of();
    if (restored == null) {
      throw ClusterException.local(
          "etcd has run in " + directory.root() + ", so its database may lack the last writes",
          "run 'etcdctl snapshot save' while etcd runs, and 'etcdutl snapshot restore' into a new"
              + " --data-dir for each member (docs/operate/from-etcd.md)");
    }
    Path file = directory.membersFile();
    DataDirectory.Identity owner = directory.owner();
    if (owner != null) {
      directory.requireNoNewerSnapshot(owner.cluster(), log::warn);
      InitialMembers known = read(flags.has(ADVERTISED) ? own : List.of(), owner, file);
      if (known != null) {
        return known;
      }
    }
    ListedMembers listed = ListedMembers.of(flags, own, credentials.identity() != null, restored);
    String token = legalName(flags.text("initial-cluster-token", "etcd-cluster"));
    String state =
        flags.parse("initial-cluster-state", "new", it -> Options.oneOf(it, "new", "existing"));
    InitialMembers found;
    if (owner != null) {
      // As in etcd, the data decide about the cluster, and not the token or the state.
      if (!owner.node().equals(listed.id())) {
        throw ClusterException.local(
            "%s belongs to node %s, and --name is %s"
                .formatted(directory.root(), owner.node(), listed.id()),
            "correct --name or --data-dir");
      }
      found = new InitialMembers(owner.cluster(), listed.id(), listed.peers(), List.of());
    } else if (directory.needsCopy()) {
      if (Files.exists(file)) {
        throw ClusterException.local(
            "the data of raftctl in " + directory.data() + " are gone",
            "remove this member, and add it again with an empty --data-dir");
      }
      log.accept("copies the keys of etcd into " + directory.data());
      String cluster = directory.copy(token, listed.id());
      found = new InitialMembers(cluster, listed.id(), listed.peers(), List.of());
    } else {
      directory.requireNoNodesInside();
      List<Address> others =
          listed.urls().stream().filter(url -> !url.isAmong(own)).map(EtcdUrl::address).toList();
      found = new InitialMembers(token, listed.id(), listed.peers(), List.of());
      if (state.equals("existing")) {
        found = lookUp(own, others, credentials);
      } else if (flags.isOn("rejoin")) {
        found = found.asKnownTo(others, own, credentials);
      }
    }
    found.write(directory);
    return found;
  }

  /// Makes this node the only member of a new cluster with its data. As in etcd, a node without
  /// data starts as usual.
  private InitialMembers alone(MemberDirectory directory, NodeLog log) throws IOException {
    if (directory.owner() == null) {
      return this;
    }
    Path old = directory.force(id);
    String name = Objects.requireNonNull(directory.owner()).cluster();
    Address address = Objects.requireNonNull(peers.get(id));
    InitialMembers alone =
        new InitialMembers(name, id, new TreeMap<>(Map.of(id, address)), List.of());
    alone.write(directory);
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

  /// Asks the other members for the cluster and for the id that it has given to this node.
  private static InitialMembers lookUp(
      List<EtcdUrl> own, List<Address> others, ClientCredentials credentials) {
    if (others.isEmpty()) {
      throw ClusterException.usage(
          "--initial-cluster names no other member",
          "add one, or leave out --initial-cluster-state existing");
    }
    Members members =
        new AdminClient(new Endpoints(others, "--initial-cluster").with(credentials), LOOKUP_MAX)
            .members();
    InitialMembers found = joining(members, own, others);
    if (found == null) {
      throw ClusterException.denied(
          "the cluster has no member with the URL " + own.getFirst(),
          "add it with 'etcdctl member add NAME --peer-urls=" + own.getFirst() + "'");
    }
    return found;
  }

  /// Takes the cluster's name and this node's id from a running member. After a restore, they may
  /// differ from those in the flags. No member has to answer, because the cluster may be new.
  private InitialMembers asKnownTo(
      List<Address> others, List<EtcdUrl> own, ClientCredentials credentials) {
    for (Address other : others) {
      try {
        Members members =
            new NodeClient(other, credentials, Deadline.after(REJOIN_LOOKUP_MAX)).members();
        InitialMembers known = joining(members, own, others);
        if (known != null) {
          return known.cluster.equals(cluster) && known.id.equals(id) ? this : known;
        }
      } catch (ClusterException e) {
        // The next member may answer.
      }
    }
    return this;
  }

  /// Null if no member has one of this node's URLs.
  private static @Nullable InitialMembers joining(
      Members members, List<EtcdUrl> own, List<Address> others) {
    try {
      for (Members.Member member : members.members()) {
        Address address = member.address() == null ? null : Address.parse(member.address());
        if (address != null && isAmong(address, own)) {
          NodeId id = new NodeId(member.id());
          return new InitialMembers(
              members.cluster(), id, new TreeMap<>(Map.of(id, address)), others);
        }
      }
    } catch (IllegalArgumentException e) {
      throw ClusterException.local(
          "a node of --initial-cluster lists a wrong member: " + e.getMessage(),
          "check that all its URLs are those of raftctl nodes");
    }
    return null;
  }

  private static boolean isAmong(Address address, List<EtcdUrl> urls) {
    return new EtcdUrl(false, address).isAmong(urls);
  }

  /// Null if there is no file, or if it is that of the data before a restore.
  ///
  /// @param own the URLs of this node; empty to keep the one in the file
  private static @Nullable InitialMembers read(
      List<EtcdUrl> own, DataDirectory.Identity identity, Path file) throws IOException {
    if (!Files.exists(file)) {
      return null;
    }
    List<String> lines = Files.readAllLines(file);
    if (lines.size() > 2 && !lines.get(2).equals(identity.cluster())) {
      return null;
    }
    try {
      TreeMap<NodeId, Address> peers = new TreeMap<>();
      for (String peer : Endpoints.elements(lines.get(0))) {
        int equals = peer.indexOf('=');
        peers.put(new NodeId(peer.substring(0, equals)), Address.parse(peer.substring(equals + 1)));
      }
      Address last = peers.get(identity.node());
      if (!own.isEmpty() && (last == null || !isAmong(last, own))) {
        peers.put(identity.node(), own.getFirst().address());
      }
      List<Address> join = Endpoints.elements(lines.get(1)).stream().map(Address::parse).toList();
      return new InitialMembers(identity.cluster(), identity.node(), peers, join);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw ClusterException.local(
          file + " is corrupt", "copy it from a backup, or add this node again as a new member");
    }
  }

  /// Writes the peers, the members to join and the cluster, a line each, before the node starts.
  private void write(MemberDirectory directory) throws IOException {
    PrivateFiles.createDirectory(directory.root());
    String text =
        peers.entrySet().stream()
                .map(peer -> peer.getKey() + "=" + peer.getValue())
                .collect(Collectors.joining(","))
            + "\n"
            + join.stream().map(Address::toString).collect(Collectors.joining(","))
            + "\n"
            + cluster
            + "\n";
    try (FileReplacement replacement = FileReplacement.of(directory.membersFile())) {
      replacement.content().write(text.getBytes(UTF_8));
      replacement.finishDurably();
    }
  }
}
