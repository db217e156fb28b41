package io.raftctl.cli;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.status.Members;
import io.raftctl.cli.node.ForegroundNode;
import io.raftctl.client.AdminClient;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.benchmark.Load;
import io.raftctl.lab.benchmark.LoadRun;
import io.raftctl.lab.benchmark.TypicalCalls;
import io.raftctl.lab.cluster.directory.NodeTimes;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.raft.NodeId;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.server.NodeServer;
import io.raftctl.server.NodeSettings;
import io.raftctl.server.NodeTls;
import io.raftctl.server.etcd.EtcdSettings;
import io.raftctl.statemachine.exec.ExecSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Trains the cache for nodes: starts nodes in this process, and puts them under load.
final class NodeTraining {
  private static final int CLIENTS = 64;

  /// Enough to make their stream busy, so that its replies join several revisions.
  private static final int WATCHERS = 40;

  /// With fewer requests of a protocol, the JVM would not recognize much of the code that nodes use
  /// most. More requests take longer and improve little.
  private static final int REQUESTS = 20_000;

  /// With [#REQUESTS], [TypicalCalls] runs 400 rounds. The JVM compiles a method after 200 calls.
  private static final int REQUESTS_PER_TYPICAL_ROUND = 50;

  private static final int VALUE_BYTES = 256;
  private static final int LARGE_VALUE_BYTES = 2048;
  private static final int SNAPSHOT_BYTES = 16 << 20;

  /// After so many requests, nodes seal their history. Its default limit would prevent that.
  private static final int REQUESTS_FOR_BLOCKS = 80_000;

  private static final long HISTORY_BYTES = 1 << 30;

  private static final Duration ROUND = Duration.ofSeconds(1);

  /// The only round of a quick training.
  private static final Duration QUICK_ROUND = Duration.ofMillis(300);

  private static final Duration LOAD_TIME_MAX = Duration.ofSeconds(10);

  private NodeTraining() {}

  /// @param isQuick whether the load is only long enough to record the classes
  static void run(Path data, boolean isQuick) throws IOException, InterruptedException {
    int requests = isQuick ? 1 : REQUESTS;
    trainForNodes(data, requests, isQuick ? 1 : REQUESTS_FOR_BLOCKS);
    trainForNewMembers(Files.createDirectory(data.resolve("join")), requests);
  }

  /// Two nodes, so that the classes for elections and messages between nodes are recorded too. They
  /// use plain text first, and then TLS.
  private static void trainForNodes(Path data, int requests, int requestsForBlocks)
      throws IOException, InterruptedException {
    TlsIdentity identity = newIdentity(data.resolve("certs"));
    Ports ports = Ports.firstFree(Ports.anyBase(), 2, _ -> false);
    NodeTls tls = new NodeTls(identity, NodeTls.Mode.ACCEPT);
    NodeSettings second = settings(data, ports, 1, tls, SNAPSHOT_BYTES);
    try (NodeServer first = start(settings(data, ports, 0, tls, SNAPSHOT_BYTES))) {
      String endpoint = String.valueOf(first.address());
      try (NodeServer _ = start(second)) {
        TypicalCommands.run(TypicalCommands.quiet(endpoint, data));
        Endpoints both = Endpoints.parse(endpoint + "," + second.network().listen(), "training");
        putUnderLoad(both, false, 0, VALUE_BYTES, requestsForBlocks);
        int rounds = Math.ceilDiv(requests, REQUESTS_PER_TYPICAL_ROUND) + 1;
        TypicalCalls.run(both.all(), ClientCredentials.NONE, rounds, Deadline.after(LOAD_TIME_MAX));
        putUnderLoad(both, true, 0, VALUE_BYTES, requests);
        putUnderLoad(
            both.with(ClientCredentials.of(identity)),
            true,
            0,
            VALUE_BYTES,
            Math.ceilDiv(requests, 2));
        putUnderLoad(both, true, WATCHERS, VALUE_BYTES, Math.ceilDiv(requests, 4));
      }
      try (NodeServer _ =
          start(
              settings(
                  data, ports, 1, new NodeTls(identity, NodeTls.Mode.PREFER), SNAPSHOT_BYTES))) {
        runCommandsOfNodes(endpoint, data, identity);
      }
    }
  }

  /// A member that `raftctl etcd` has started gets a snapshot with large values.
  private static void trainForNewMembers(Path data, int requests) throws InterruptedException {
    Ports ports = Ports.firstFree(Ports.anyBase(), 2, _ -> false);
    try (NodeServer leader = start(settings(data, new Ports(ports.base(), 1), 0, null, 1 << 20))) {
      String endpoint = String.valueOf(leader.address());
      Endpoints first = Endpoints.parse(endpoint, "training");
      putUnderLoad(first, true, 0, LARGE_VALUE_BYTES, Math.ceilDiv(requests, 2));
      AdminClient admin = new AdminClient(first, TypicalCommands.LEADER_TIME_MAX);
      String peer = Ports.HOST + ":" + ports.client(1);
      String client = "http://" + Ports.HOST + ":" + ports.http(1);
      List<String> etcd =
          List.of(
              "etcd",
              "--name=2",
              "--data-dir=" + data.resolve("member"),
              "--listen-peer-urls=http://" + peer,
              "--listen-client-urls=" + client,
              "--advertise-client-urls=" + client,
              "--initial-cluster=1=http://" + endpoint + ",2=http://" + peer,
              "--initial-cluster-state=existing");
      admin.changeMembers(new Members.Change(List.of("2=" + peer), List.of(), List.of()));
      Thread member =
          Thread.ofPlatform()
              .daemon()
              .start(() -> new Raftctl(TypicalCommands.quiet(endpoint, data)).run(etcd));
      admin.changeMembers(new Members.Change(List.of(), List.of("2"), List.of()));
      admin.changeMembers(new Members.Change(List.of(), List.of(), List.of("2")));
      member.join(TypicalCommands.LEADER_TIME_MAX); // A removed member stops.
    }
  }

  private static NodeServer start(NodeSettings settings) {
    return NodeServer.start(settings, (ExecSettings) null, ForegroundNode.pages(settings), _ -> {});
  }

  /// @param isEtcd whether the clients speak etcd's protocol
  private static void putUnderLoad(
      Endpoints nodes, boolean isEtcd, int watchers, int valueBytes, int requests)
      throws InterruptedException {
    Duration round = requests == 1 ? QUICK_ROUND : ROUND;
    int keys = Math.min(requests, 2000);
    // The second connection goes to the follower, which forwards its puts.
    Load load =
        new Load(
            isEtcd,
            CLIENTS,
            isEtcd ? nodes.all().size() : 1,
            keys,
            16,
            valueBytes,
            10,
            1,
            watchers,
            Duration.ZERO,
            round);
    Deadline deadline = Deadline.after(LOAD_TIME_MAX);
    for (long done = 0; done < requests && !deadline.isOver(); ) {
      try {
        done += new LoadRun(load, null).run(nodes, LOAD_TIME_MAX).done();
      } catch (ClusterException e) {
        // On a busy machine the leader changes. The next round finds the new one.
      }
    }
  }

  /// A certificate for both nodes and for the commands.
  private static TlsIdentity newIdentity(Path folder) throws IOException {
    CertificateAuthority.create(folder)
        .issue(
            "all",
            new CertifiedName(List.of("1", "2"), List.of(), List.of(Ports.HOST), Set.of()),
            Duration.ofDays(1));
    return TlsIdentity.load(
        new TlsFiles(
            folder.resolve("all.crt"), folder.resolve("all.key"), folder.resolve("ca.crt")),
        _ -> {});
  }

  private static void runCommandsOfNodes(String endpoint, Path data, TlsIdentity identity) {
    TypicalCommands.runWithoutLog(TypicalCommands.quiet(endpoint, data).withCertificates(identity));
    // A second console, because those commands have read the input of the first.
    Raftctl raftctl = new Raftctl(TypicalCommands.quiet(endpoint, data).withCertificates(identity));
    // Not one of the typical commands, because its stream needs many classes of a node. In the
    // cache for short commands, they would slow down all others.
    raftctl.run(List.of("submit", "-"));
    raftctl.run(List.of("leader", "transfer"));
    // Refused, because --listen and --http have the same address.
    raftctl.run(
        List.of("node", "--listen", endpoint, "--http", endpoint, "--data-dir", data + "/refused"));
  }

  private static NodeSettings settings(
      Path data, Ports ports, int index, @Nullable NodeTls tls, int snapshotBytes) {
    SortedMap<NodeId, Address> peers = new TreeMap<>();
    for (int i = 0; i < ports.nodes(); i++) {
      peers.put(id(i), new Address(Ports.HOST, ports.client(i)));
    }
    return new NodeSettings(
        "train",
        id(index),
        new NodeSettings.Network(
            new Address(Ports.HOST, ports.client(index)),
            new Address(Ports.HOST, ports.http(index)),
            peers,
            List.of(),
            tls),
        new NodeSettings.Timing(
            Duration.ofMillis(NodeTimes.ELECTION_MILLIS),
            Duration.ofMillis(NodeTimes.HEARTBEAT_MILLIS),
            Duration.ZERO),
        new NodeSettings.Experiments(false, true, false),
        data.resolve("node-" + index),
        snapshotBytes,
        data.resolve("ready-" + index),
        EtcdSettings.ofNode(HISTORY_BYTES),
        false,
        false);
  }

  private static NodeId id(int index) {
    return new NodeId(String.valueOf(index + 1));
  }
}
