package io.raftctl.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ExitCode;
import io.raftctl.api.status.Members;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.node.ForegroundNode;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.benchmark.Load;
import io.raftctl.lab.benchmark.LoadRun;
import io.raftctl.lab.cluster.ClusterPlan;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.directory.ClusterCertificates;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.directory.NodeTimes;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.lab.cluster.process.JavaNodeProgram;
import io.raftctl.raft.NodeId;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.QuickTls;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.server.NodeServer;
import io.raftctl.server.NodeSettings;
import io.raftctl.server.NodeTls;
import io.raftctl.server.etcd.EtcdSettings;
import io.raftctl.statemachine.exec.ExecSettings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `train-cache`: runs typical commands once, so that the JVM can record the classes that they
/// need, and for nodes also which code is used most.
///
/// There are three caches: one for short commands, one for short commands with TLS, and one for
/// nodes and other long runs. The launcher runs this command if it finds a cache missing. It needs
/// only a temporary directory, prints nothing, and uses no existing cluster. To train for nodes, it
/// starts nodes in its own process. To train for short commands, it starts a node in another
/// process, so that their cache holds no classes of a node.
final class TrainCacheCommand extends Subcommand {
  /// Training runs with the lowest priority, so an election may take long.
  private static final Duration LEADER_TIME_MAX = Duration.ofSeconds(30);

  private static final List<List<String>> TYPICAL_COMMANDS =
      List.of(
          List.of("put", "k", "v"),
          List.of("get", "k"),
          List.of("get", "k", "-o", "json"),
          List.of("get", "no such key"),
          List.of("get", "k", "--prefix"),
          List.of("put", "k", "v", "--if-absent"),
          List.of("cas", "k", "v", "w", "-o", "json"),
          List.of("incr", "n", "-1"),
          List.of("del", "k"),
          List.of("keys"),
          List.of("submit", "put", "k", "two words"),
          List.of("submit", "no such command"),
          List.of("log"),
          List.of("log", "-o", "json"),
          List.of("status"),
          List.of("status", "-o", "json"),
          List.of("block", "--from", "1", "--to", "2"),
          List.of("unblock", "--all"),
          List.of("version"),
          List.of("help"),
          List.of("help", "status"),
          List.of("completion", "bash"),
          List.of("completion", "zsh"),
          List.of("stauts"),
          List.of("status", "--wach"));

  private static final int CLIENTS = 64;

  /// Enough to make their stream busy, so that its replies join several revisions.
  private static final int WATCHERS = 40;

  /// With fewer requests of a protocol, the JVM would not recognize much of the code that nodes use
  /// most. More requests take longer and improve little.
  private static final int REQUESTS = 20_000;

  private static final int VALUE_BYTES = 256;
  private static final int LARGE_VALUE_BYTES = 2048;
  private static final int SNAPSHOT_BYTES = 64 << 20;

  private static final Duration LOAD_TIME_MAX = Duration.ofSeconds(10);

  private static final String FOR_NODES = "node";
  private static final String FOR_TLS = "command-tls";

  private final PositionalParamSpec kind =
      syntax.parameter("0", "0..1", "KIND", "command, command-tls or node (default: command).");

  @Override
  protected String help() {
    return "Run typical commands once, to record the classes that they load.";
  }

  @Override
  public ExitCode run(Report report) throws IOException, InterruptedException {
    Path data = Files.createTempDirectory("raftctl-train-");
    try {
      if (FOR_NODES.equals(kind.getValue())) {
        boolean isQuick = "quick".equals(report.console().env().get("RAFTCTL_AOT"));
        trainForNodes(data, isQuick ? 1 : REQUESTS);
      } else {
        trainForCommands(data, FOR_TLS.equals(kind.getValue()));
      }
      return ExitCode.DONE;
    } catch (ClusterException e) {
      return report.failed(String.valueOf(e.getMessage()), "");
    } finally {
      ClusterDirectory.deleteTree(data);
    }
  }

  /// Two nodes, so that the classes for elections and messages between nodes are recorded too. They
  /// use plain text first, and then TLS.
  private static void trainForNodes(Path data, int requests)
      throws IOException, InterruptedException {
    Ports ports = Ports.firstFree(Ports.anyBase(), 2, _ -> false);
    TlsIdentity identity = newIdentity(data.resolve("certs"));
    NodeTls tls = new NodeTls(identity, NodeTls.Mode.ACCEPT);
    NodeSettings second = settings(data, ports, 1, tls, SNAPSHOT_BYTES);
    try (NodeServer first = start(settings(data, ports, 0, tls, SNAPSHOT_BYTES))) {
      String endpoint = String.valueOf(first.address());
      try (NodeServer _ = start(second)) {
        runCommands(quiet(endpoint, data));
        Endpoints both = Endpoints.parse(endpoint + "," + second.listen(), "training");
        putUnderLoad(both, false, 0, VALUE_BYTES, requests);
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
    trainForNewMembers(Files.createDirectory(data.resolve("join")), requests);
  }

  /// A member that `raftctl etcd` has started gets a snapshot with large values.
  private static void trainForNewMembers(Path data, int requests) throws InterruptedException {
    Ports ports = Ports.firstFree(Ports.anyBase(), 2, _ -> false);
    try (NodeServer leader = start(settings(data, new Ports(ports.base(), 1), 0, null, 1 << 20))) {
      String endpoint = String.valueOf(leader.address());
      Endpoints first = Endpoints.parse(endpoint, "training");
      putUnderLoad(first, true, 0, LARGE_VALUE_BYTES, Math.ceilDiv(requests, 2));
      AdminClient admin = new AdminClient(first, LEADER_TIME_MAX);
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
          Thread.ofPlatform().daemon().start(() -> new Raftctl(quiet(endpoint, data)).run(etcd));
      admin.changeMembers(new Members.Change(List.of(), List.of("2"), List.of()));
      admin.changeMembers(new Members.Change(List.of(), List.of(), List.of("2")));
      member.join(LEADER_TIME_MAX); // A removed member stops.
    }
  }

  private static NodeServer start(NodeSettings settings) {
    return NodeServer.start(settings, (ExecSettings) null, ForegroundNode.pages(settings), _ -> {});
  }

  /// @param isEtcd whether the clients speak etcd's protocol
  private static void putUnderLoad(
      Endpoints nodes, boolean isEtcd, int watchers, int valueBytes, int requests)
      throws InterruptedException {
    Duration round = Duration.ofSeconds(1);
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
    Console console = quiet(endpoint, data).withCertificates(identity);
    runCommands(console);
    Raftctl raftctl = new Raftctl(console);
    // Not one of the typical commands, because its stream needs many classes of a node. In the
    // cache for short commands, they would slow down all others.
    raftctl.run(List.of("submit", "-"));
    raftctl.run(List.of("leader", "transfer"));
    // Refused, because --listen and --http have the same address.
    raftctl.run(
        List.of("node", "--listen", endpoint, "--http", endpoint, "--data-dir", data + "/refused"));
  }

  private static void trainForCommands(Path data, boolean tls) {
    if (tls) {
      QuickTls.prepare();
    }
    ClusterPlan plan =
        ClusterPlan.temporary("train", new ClusterDirectory(data.resolve("cluster")), 1)
            .searchingFrom(Ports.anyBase()); // The usual ports are left to the user's clusters.
    ClusterRegistry registry = new ClusterRegistry(data.resolve("registry"));
    try (LocalCluster cluster =
        LocalCluster.start(
            plan, registry, JavaNodeProgram.small(), ClusterCertificates.preparation(tls))) {
      runCommands(
          quiet(cluster.endpoints().getFirst(), data)
              .withCertificates(cluster.credentials().identity()));
    }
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
        new Address(Ports.HOST, ports.client(index)),
        new Address(Ports.HOST, ports.http(index)),
        peers,
        List.of(),
        data.resolve("node-" + index),
        Duration.ofMillis(NodeTimes.ELECTION_MILLIS),
        Duration.ofMillis(NodeTimes.HEARTBEAT_MILLIS),
        Duration.ZERO,
        false,
        true,
        false,
        snapshotBytes,
        data.resolve("ready-" + index),
        tls,
        EtcdSettings.DEFAULT);
  }

  private static NodeId id(int index) {
    return new NodeId(String.valueOf(index + 1));
  }

  private static void runCommands(Console console) {
    Raftctl raftctl = new Raftctl(console);
    awaitLeader(raftctl, LEADER_TIME_MAX);
    TYPICAL_COMMANDS.forEach(raftctl::run);
  }

  /// Without a leader, each command would only wait for one, and the cache would lack the classes
  /// that the commands need.
  static void awaitLeader(Raftctl raftctl, Duration atMost) {
    Deadline deadline = Deadline.after(atMost);
    while (raftctl.run(List.of("status")) != ExitCode.DONE) {
      if (deadline.isOver()) {
        throw ClusterException.unavailable(
            "the training cluster had no leader for " + atMost.toSeconds() + " s",
            "try again while the machine is less busy");
      }
      Thread.onSpinWait();
    }
  }

  static Console quiet(String endpoint, Path directory) {
    PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
    byte[] lines = "put a 1\nput b 2\n".getBytes(UTF_8);
    return new Console(
        new ByteArrayInputStream(lines),
        nowhere,
        nowhere,
        Map.of(Endpoints.VARIABLE, endpoint),
        directory);
  }
}
