package io.raftctl.service.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.server.NodeServer;
import io.raftctl.server.NodeSettings;
import io.raftctl.server.NodeTls;
import io.raftctl.server.Requests;
import io.raftctl.server.TestNodes;
import io.raftctl.server.TestSettings;
import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A moved node restarts with a new `--listen`, while `--peers` still has its old address.
@Slow
@LongRun
class MovedHostTest {
  private static final List<String> IDS = List.of("1", "2", "3");
  private static final Duration LONG_TIMEOUT = Duration.ofSeconds(5);

  @TempDir private Path folder;

  /// The addresses in `--peers`, which are the same at every start.
  private final SortedMap<NodeId, Address> peers = new TreeMap<>();

  private NodeSettings settings(String id, Address listen) {
    return settings(id, listen, Duration.ofMillis(500));
  }

  private NodeSettings settings(String id, Address listen, Duration electionTimeout) {
    return TestSettings.plain(
        "test",
        new NodeId(id),
        listen,
        new Address("127.0.0.1", 0),
        peers,
        List.of(),
        folder.resolve(id),
        electionTimeout,
        Duration.ofMillis(100),
        false,
        false,
        64 << 20,
        null);
  }

  private NodeServer start(String id, Address listen, Consumer<String> log) {
    return TestNodes.start(settings(id, listen), log::accept);
  }

  private NodeServer start(String id) {
    return start(id, peers.get(new NodeId(id)), _ -> {});
  }

  @Test
  void newAddressIsDetectedAndRecorded() throws Exception {
    for (String id : IDS) {
      peers.put(new NodeId(id), new Address("127.0.0.1", FreePorts.choose()));
    }
    Address now = new Address("127.0.0.1", FreePorts.choose());
    try (NodeServer first = start("1");
        NodeServer _ = start("2")) {
      try (NodeServer _ = start("3")) {
        Await.until("all are there", () -> cluster(first).split("\"reachable\":true").length == 4);
      }
      Await.until(
          "node 1 has measured the round trip to node 2",
          () -> cluster(first).contains("\"roundTripMicros\":{\"2\":"));
      Queue<String> log = new ConcurrentLinkedQueue<>();
      try (NodeServer _ = start("3", now, log::add)) {
        Await.until("the new address is recorded", () -> cluster(first).contains(now.toString()));
        Await.until("all are there", () -> cluster(first).split("\"reachable\":true").length == 4);
        assertThat(log)
            .anyMatch(line ->
                line.startsWith(
                    "no other node reaches node 3 at %s, its address in --peers; "
                        .formatted(peers.get(new NodeId("3")))));
      }
      try (NodeServer third = start("3", now, _ -> {})) {
        Await.until("node 3 uses its address in the log", () -> third.address().equals(now));
      }
    }
  }

  @Test
  void leaderRecordsItsOwnNewAddress() throws Exception {
    for (String id : IDS) {
      peers.put(new NodeId(id), new Address("127.0.0.1", FreePorts.choose()));
    }
    Address now = new Address("127.0.0.1", FreePorts.choose());
    // The other nodes campaign late, so node 3 leads before it has asked for the change.
    try (NodeServer first =
            TestNodes.start(settings("1", peers.get(new NodeId("1")), LONG_TIMEOUT), _ -> {});
        NodeServer _ =
            TestNodes.start(settings("2", peers.get(new NodeId("2")), LONG_TIMEOUT), _ -> {});
        NodeServer _ = start("3", now, _ -> {})) {
      Await.until("the new address is recorded", () -> cluster(first).contains(now.toString()));
    }
  }

  @Test
  void nameThatDoesNotResolveYetIsKept() throws Exception {
    for (String id : IDS) {
      peers.put(
          new NodeId(id),
          new Address(id.equals("3") ? "late.invalid" : "127.0.0.1", FreePorts.choose()));
    }
    Address named = peers.get(new NodeId("3"));
    Queue<String> log = new ConcurrentLinkedQueue<>();
    try (NodeServer first = start("1");
        NodeServer _ = start("2");
        NodeServer third = start("3", new Address("127.0.0.1", named.port()), log::add)) {
      Await.until(
          "node 3 has noticed",
          () -> log.stream().anyMatch(line -> line.startsWith("no other node reaches")));
      assertThat(third.address()).isEqualTo(named);
      Await.until(
          "the cause is known",
          () ->
              Requests.get(first.address(), "/v1/health")
                  .body()
                  .contains("'getent hosts late.invalid'"));
    }
  }

  /// While node 3 is down, an operator changes its address back. The log of node 3 still has the
  /// new address, but the leader connects to the old one.
  @Test
  void nodeReportsAnAddressThatOnlyItsOwnLogHas() throws Exception {
    for (String id : IDS) {
      peers.put(new NodeId(id), new Address("127.0.0.1", FreePorts.choose()));
    }
    Address before = peers.get(new NodeId("3"));
    Address now = new Address("127.0.0.1", FreePorts.choose());
    try (NodeServer first = start("1");
        NodeServer second = start("2")) {
      try (NodeServer _ = start("3", now, _ -> {})) {
        Await.until("the new address is recorded", () -> cluster(first).contains(now.toString()));
        Await.until("all are there", () -> cluster(first).split("\"reachable\":true").length == 4);
      }
      String change = "{\"add\":\"3=" + before + "\"}";
      Await.until(
          "the address is changed back",
          () ->
              Requests.post(first.address(), "/v1/members", change).statusCode() == 200
                  || Requests.post(second.address(), "/v1/members", change).statusCode() == 200);
      try (NodeServer third = start("3", now, _ -> {})) {
        Await.until("it follows the leader", () -> third.ready().isDone());
        Await.until("the new address is recorded", () -> cluster(first).contains(now.toString()));
      }
    }
  }

  private NodeTls tls(CertificateAuthority authority, List<String> nodes, String host)
      throws IOException {
    authority.issue(
        host, new CertifiedName(nodes, List.of(), List.of(host), Set.of()), Duration.ofDays(1));
    TlsFiles files =
        new TlsFiles(
            folder.resolve(host + ".crt"), folder.resolve(host + ".key"), folder.resolve("ca.crt"));
    return new NodeTls(TlsIdentity.load(files, _ -> {}), NodeTls.Mode.REQUIRE);
  }

  /// The others connect to node 3, and refuse its certificate. Node 2 starts last, at a new
  /// address. By the time it reports its move, node 3 would have reported one too.
  @Test
  void nodeWithAMisnamedCertificateHasNotMoved() throws Exception {
    for (String id : IDS) {
      peers.put(new NodeId(id), new Address("127.0.0.1", FreePorts.choose()));
    }
    Address first = peers.get(new NodeId("1"));
    Address everywhere = new Address("0.0.0.0", peers.get(new NodeId("3")).port());
    Address now = new Address("127.0.0.1", FreePorts.choose());
    CertificateAuthority authority = CertificateAuthority.create(folder);
    NodeTls trusted = tls(authority, IDS, "127.0.0.1");
    NodeTls misnamed = tls(authority, List.of("3"), "elsewhere.example.org");
    Queue<String> log = new ConcurrentLinkedQueue<>();
    Queue<String> logOfMoved = new ConcurrentLinkedQueue<>();

    try (NodeServer _ =
            TestNodes.start(TestSettings.withTls(settings("1", first), trusted), _ -> {});
        NodeServer _ =
            TestNodes.start(TestSettings.withTls(settings("3", everywhere), misnamed), log::add);
        NodeServer _ =
            TestNodes.start(TestSettings.withTls(settings("2", now), trusted), logOfMoved::add)) {
      Await.until(
          "node 2 has moved",
          () -> logOfMoved.stream().anyMatch(line -> line.startsWith("no other node reaches")));
      assertThat(log)
          .anyMatch(line -> line.contains("refuses the certificate of node 3"))
          .noneMatch(line -> line.startsWith("no other node reaches"));
    }
  }

  private static String cluster(NodeServer server) throws Exception {
    return Requests.get(server.address(), "/v1/cluster").body();
  }
}
