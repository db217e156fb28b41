package io.raftctl.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.node.Answer;
import io.raftctl.raft.NodeId;
import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts and stops whole nodes.
class NodeServerTest {
  @TempDir private Path folder;

  private NodeSettings settings(Address listen, Address http, Path readyFile) {
    return TestSettings.plain(
        "test",
        new NodeId("1"),
        listen,
        http,
        new TreeMap<>(),
        List.of(),
        folder.resolve("data"),
        Duration.ofMillis(200),
        Duration.ofMillis(40),
        true,
        false,
        64 << 20,
        readyFile);
  }

  private static Address anyPort() {
    return new Address("127.0.0.1", 0);
  }

  @Test
  void singleNodeKeepsItsDataAfterARestart() throws Exception {
    Path ready = folder.resolve("ready");
    try (NodeServer server = TestNodes.start(settings(anyPort(), anyPort(), ready), _ -> {})) {
      assertThat(server.readyLine())
          .isEqualTo(
              "raftctl node 1 serves %s (http %s, cluster test, data %s)"
                  .formatted(server.address(), server.http(), folder.resolve("data")));
      assertThat(ready).hasContent(server.readyLine() + "\n");
      Await.until("the command is applied", () -> submit(server, "put k v").statusCode() == 200);
    }
    try (NodeServer server = TestNodes.start(settings(anyPort(), anyPort(), null), _ -> {})) {
      Await.until("the node leads", () -> read(server, "get k").contains("\"reply\":\"v\""));
    }
  }

  @Test
  void readyLineNamesBothAddressesIfTheyDiffer() throws Exception {
    NodeSettings settings =
        with(
            settings(anyPort(), anyPort(), null),
            "test",
            Duration.ofMillis(40),
            Map.of("1", new Address("node-1.example", 4000)));
    try (NodeServer server = TestNodes.start(settings, _ -> {})) {
      assertThat(server.listening().port()).isPositive();
      assertThat(server.readyLine())
          .startsWith(
              "raftctl node 1 serves node-1.example:4000, listening on %s (http %s, "
                  .formatted(server.listening(), server.http()));
    }
  }

  @Test
  void unwritableReadyFileIsReportedBeforeTheStart() throws Exception {
    Path missing = folder.resolve("no/such/folder");
    Path taken = Files.createDirectories(folder.resolve("taken"));
    if (Files.exists(Path.of("/dev/null"))) {
      assertReadyFileRefused(Path.of("/dev/null"), "it is not a regular file");
    }
    assertReadyFileRefused(missing.resolve("ready"), "there is no directory " + missing);
    assertReadyFileRefused(taken, "it is a directory");
    assertReadyFileRefused(Path.of("/"), "it is a directory");
    assertThat(folder).isDirectoryNotContaining("glob:**/data");
    assertThat(taken).isEmptyDirectory();
  }

  private void assertReadyFileRefused(Path file, String reason) {
    ClusterException refusal =
        catchThrowableOfType(
            ClusterException.class,
            () -> TestNodes.start(settings(anyPort(), anyPort(), file), _ -> {}));
    assertThat(refusal.problem().code()).isEqualTo(ErrorCode.FAILED);
    assertThat(refusal.problem().line())
        .isEqualTo(
            "cannot write the ready file %s (%s); choose another --ready-file"
                .formatted(file, reason));
  }

  private static HttpResponse<String> submit(NodeServer server, String command) throws Exception {
    return Requests.post(server.address(), "/v1/submit", "{\"command\": \"" + command + "\"}");
  }

  private static String read(NodeServer server, String command) throws Exception {
    return Requests.post(server.address(), "/v1/read", "{\"command\": \"" + command + "\"}").body();
  }

  /// A refusal by a proxy is no refusal by the cluster.
  @Test
  void joiningIgnoresAddressesWithoutANode() throws Exception {
    Queue<String> log = new ConcurrentLinkedQueue<>();
    try (Proxy proxy = new Proxy();
        NodeServer server = TestNodes.start(joining(anyPort(), proxy.address()), log::add)) {
      Await.until(
          "the refusal is logged", () -> log.stream().anyMatch(it -> it.contains("forbidden")));
      assertThat(log).noneMatch(it -> it.contains("\n") || it.contains("rules"));
      assertThat(server.expulsion()).isNotDone();
    }
  }

  @Test
  void nodeThatJoinsWithoutAHostLearnsWhichOptionsHelp() throws Exception {
    try (NodeServer leader = TestNodes.start(settings(anyPort(), anyPort(), null), _ -> {})) {
      Await.until("the node leads", () -> leader.ready().isDone());
      NodeSettings everywhere = joining(new Address("0.0.0.0", 0), leader.address());
      try (NodeServer server = TestNodes.start(everywhere, _ -> {})) {
        assertThat(server.expulsion().thenApply(it -> it.problem().line()))
            .succeedsWithin(Duration.ofSeconds(30))
            .isEqualTo(
                "other nodes cannot reach node 4 at %s; ".formatted(server.address())
                    + "start it with --peers 4=HOST:PORT, or with another --listen");
        assertThat(server.expulsion().join().problem().hint()).startsWith("start it with");
      }
    }
  }

  private NodeSettings joining(Address listen, Address seed) {
    return TestSettings.plain(
        "test",
        new NodeId("4"),
        listen,
        anyPort(),
        new TreeMap<>(),
        List.of(seed),
        folder.resolve("joining"),
        Duration.ofMillis(200),
        Duration.ofMillis(40),
        false,
        false,
        64 << 20,
        null);
  }

  @Test
  void nodeStopsAtOnce() throws Exception {
    NodeServer server = TestNodes.start(settings(anyPort(), anyPort(), null), _ -> {});
    Await.until("the command is applied", () -> submit(server, "put k v").statusCode() == 200);
    long start = System.nanoTime();
    server.close();
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(5));
  }

  @Test
  void busyPortIsReportedAndNothingIsCreated() throws Exception {
    try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      Address taken = new Address("127.0.0.1", busy.getLocalPort());
      for (NodeSettings settings :
          new NodeSettings[] {settings(taken, anyPort(), null), settings(anyPort(), taken, null)}) {
        ClusterException refusal =
            catchThrowableOfType(ClusterException.class, () -> TestNodes.start(settings, _ -> {}));
        assertThat(refusal.problem().code()).isEqualTo(ErrorCode.FAILED);
        assertThat(refusal).hasMessageMatching("cannot listen on " + taken + " .*in use.*");
        assertThat(refusal.getMessage()).doesNotContain("\n");
      }
    }
    assertThat(folder.resolve("data")).doesNotExist();
  }

  @Test
  void unresolvableNameIsReported() {
    assertThatThrownBy(() ->
            TestNodes.start(
                settings(new Address("no-such-host.invalid", 0), anyPort(), null), _ -> {}))
        .isInstanceOf(ClusterException.class)
        .hasMessageContaining("cannot listen on no-such-host.invalid:0");
  }

  @Test
  void usedDirectoryIsReportedAndThePortsAreReleased() throws Exception {
    int port = FreePorts.choose();
    Address wanted = new Address("127.0.0.1", port);
    try (NodeServer first = TestNodes.start(settings(anyPort(), anyPort(), null), _ -> {})) {
      ClusterException refusal =
          catchThrowableOfType(
              ClusterException.class,
              () -> TestNodes.start(settings(wanted, anyPort(), null), _ -> {}));
      assertThat(refusal.problem().code()).isEqualTo(ErrorCode.FAILED);
      assertThat(refusal.getMessage()).contains(folder.resolve("data").toRealPath().toString());
      assertThat(first.halted()).isNotDone();
    }
    TestNodes.start(settings(wanted, anyPort(), null), _ -> {}).close();
  }

  @Test
  void directoryOfAnotherProgramIsNotChanged() throws Exception {
    Path data = Files.createDirectory(folder.resolve("data"));
    Files.writeString(data.resolve("thesis.txt"), "years of work");
    ClusterException refusal =
        catchThrowableOfType(
            ClusterException.class,
            () -> TestNodes.start(settings(anyPort(), anyPort(), null), _ -> {}));
    assertThat(refusal.problem().code()).isEqualTo(ErrorCode.FAILED);
    assertThat(data.resolve("thesis.txt")).hasContent("years of work");
  }

  @Test
  void directoryOfAnotherNodeStaysUntouched() throws Exception {
    NodeSettings first = settings(anyPort(), anyPort(), null);
    try (NodeServer server = TestNodes.start(first, _ -> {})) {
      server.ready().get();
    }
    Path lock = Files.writeString(first.data().resolve("LOCK"), "4711\n");
    NodeSettings second = with(first, "another", first.timing().heartbeat(), Map.of());
    String refusal = "belongs to node 1 of cluster 'test', not to node 1 of cluster 'another'";

    assertRefused(second, ErrorCode.FAILED, refusal);
    assertThat(lock).hasContent("4711\n");

    Files.delete(lock);
    assertRefused(second, ErrorCode.FAILED, refusal);
    assertThat(lock).doesNotExist();
  }

  @Test
  void contradictorySettingsAreRefusedBeforeAnyChange() {
    Address here = new Address("127.0.0.1", 4000);
    NodeSettings good = settings(here, anyPort(), null);
    assertRefused(with(good, "a b", good.timing().heartbeat(), Map.of()), "is not a cluster id");
    assertRefused(with(good, "c", Duration.ofMillis(150), Map.of()), "at least twice");
    assertRefused(with(good, "c", Duration.ofMillis(1), Map.of()), "at least 5ms");
    assertRefused(
        with(good, "c", good.timing().heartbeat(), Map.of("2", here)),
        "--peers gives 127.0.0.1:4000 to node 2, but --id is 1");
    assertRefused(
        with(good, "c", good.timing().heartbeat(), Map.of("2", new Address("LOCALHOST", 4000))),
        "--peers gives 127.0.0.1:4000 to node 2");
    assertRefused(
        with(
            good,
            "c",
            good.timing().heartbeat(),
            Map.of("2", new Address("a", 1), "3", new Address("a", 1))),
        "nodes 2 and 3 cannot both have the address a:1");
    Map<String, Address> three =
        Map.of("2", new Address("a", 1), "3", new Address("b", 1), "4", new Address("c", 1));
    assertRefused(
        with(good, "c", good.timing().heartbeat(), three), "node 1 is not among the peers");
    Map<String, Address> selector = Map.of("leader", new Address("a", 1));
    assertRefused(
        with(good, "c", good.timing().heartbeat(), selector), "'leader' is a reserved word");
    assertThat(folder.resolve("data")).doesNotExist();
  }

  private static NodeSettings with(
      NodeSettings good, String cluster, Duration heartbeat, Map<String, Address> peers) {
    TreeMap<NodeId, Address> members = new TreeMap<>();
    peers.forEach((id, address) -> members.put(new NodeId(id), address));
    return TestSettings.plain(
        cluster,
        good.id(),
        good.network().listen(),
        good.network().http(),
        members,
        List.of(),
        good.data(),
        good.timing().electionTimeout(),
        heartbeat,
        true,
        false,
        64 << 20,
        null);
  }

  private static void assertRefused(NodeSettings settings, String message) {
    assertRefused(settings, ErrorCode.USAGE, message);
  }

  private static void assertRefused(NodeSettings settings, ErrorCode kind, String message) {
    ClusterException refusal =
        catchThrowableOfType(ClusterException.class, () -> TestNodes.start(settings, _ -> {}));
    assertThat(refusal).hasMessageContaining(message);
    assertThat(refusal.problem().code()).isEqualTo(kind);
  }

  @Test
  void requestsDuringTheStartAreUnavailable() throws Exception {
    AtomicBoolean asked = new AtomicBoolean();
    int port = FreePorts.choose();
    Address listen = new Address("127.0.0.1", port);
    EchoNode node = new EchoNode(new NodeId("1"));
    NodeServer server =
        TestNodes.start(
            settings(listen, anyPort(), null),
            TestNodes.starting(new NodeId("1")),
            (transport, listener, taken) -> {
              taken.accept(node::close);
              asked.set(askEarly(listen));
            },
            _ -> {});
    server.close();
    assertThat(asked).isTrue();
    assertThat(node.closed).isTrue();
  }

  /// A killed node leaves its ready file.
  @Test
  void readyFileOfAnEarlierRunIsDeletedBeforeTheNodeStarts() throws Exception {
    Path ready = Files.writeString(folder.resolve("ready"), "earlier run\n");
    EchoNode node = new EchoNode(new NodeId("1"));
    AtomicBoolean found = new AtomicBoolean(true);
    try (NodeServer server =
        TestNodes.start(
            settings(anyPort(), anyPort(), ready),
            node,
            (transport, listener, taken) -> {
              taken.accept(node::close);
              found.set(Files.exists(ready));
            },
            _ -> {})) {
      assertThat(found).isFalse();

      NodeSettings again = settings(server.listening(), anyPort(), ready);
      assertRefused(again, ErrorCode.FAILED, "in use");
      assertThat(ready).hasContent(server.readyLine() + "\n");
    }
  }

  private static boolean askEarly(Address address) {
    try {
      HttpResponse<String> answer = Requests.post(address, "/v1/submit", "{\"command\": \"a\"}");
      return answer.statusCode() == 503 && answer.body().contains("the node is starting");
    } catch (Exception e) {
      return false;
    }
  }

  @Test
  void failedStartReleasesAllResources() throws Exception {
    int port = FreePorts.choose();
    Address listen = new Address("127.0.0.1", port);
    EchoNode node = new EchoNode(new NodeId("1"));
    Path vanishing = Files.createDirectory(folder.resolve("vanishing"));
    Path ready = vanishing.resolve("ready");
    assertThatThrownBy(() ->
            TestNodes.start(
                settings(listen, anyPort(), ready),
                node,
                (transport, listener, taken) -> {
                  taken.accept(node::close);
                  assertThat(vanishing.toFile().delete()).isTrue();
                },
                _ -> {}))
        .asInstanceOf(InstanceOfAssertFactories.type(ClusterException.class))
        .extracting(refusal -> refusal.problem().line())
        .isEqualTo(
            "cannot write the ready file %s (there is no directory %s); choose another --ready-file"
                .formatted(ready, vanishing));
    assertThat(node.closed).isTrue();
    new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1")).close();
  }

  @Test
  void haltedNodeIsReported() throws Exception {
    EchoNode node = new EchoNode(new NodeId("1"));
    try (NodeServer server =
        TestNodes.start(
            settings(anyPort(), anyPort(), null),
            node,
            (transport, listener, taken) -> {
              listener.halted("the disk failed", new IllegalStateException());
            },
            _ -> {})) {
      assertThat(server.halted()).isCompletedWithValue("the disk failed");
    }
  }

  /// The transfer gets no outcome here, so a leader that waited for one would never stop.
  @Test
  void leaderThatReachesNoMajorityStopsWithoutASuccessor() throws Exception {
    Address nobody = new Address("127.0.0.1", FreePorts.choose());
    try (TestServer one = new TestServer(TestServer.settings("1", Map.of("2", nobody)))) {
      Await.until(
          "node 2 is reported as unreachable",
          () -> one.log.stream().anyMatch(line -> line.contains("node 2 at " + nobody)));
      one.node.hold();
      CompletableFuture<Void> stopped = CompletableFuture.runAsync(one.server::close);
      try {
        assertThat(stopped).succeedsWithin(Duration.ofSeconds(30));
      } finally {
        if (!stopped.isDone()) {
          one.node.release(new Answer.Indeterminate("the test has failed"));
        }
      }
    }
  }

  /// The vote for the next leader is a write, so the disk may fail during the transfer. The
  /// transfer then has no outcome.
  @Test
  void leaderThatHaltsDuringItsTransferStops() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        TestServer one =
            new TestServer(
                TestServer.settings(
                    "1", Map.of("2", new Address("127.0.0.1", silent.getLocalPort()))))) {
      one.node.hold();
      CompletableFuture<Void> stopped = CompletableFuture.runAsync(one.server::close);
      Await.until("the transfer has begun", () -> one.node.held() == 1);
      one.halt("the disk failed");
      try {
        assertThat(stopped).succeedsWithin(Duration.ofSeconds(30));
      } finally {
        if (!stopped.isDone()) {
          one.node.release(new Answer.Indeterminate("the test has failed"));
        }
      }
    }
  }

  /// Nodes of one machine cannot block packets, and so the second one refuses.
  @Test
  void refusalOfAnotherNodeIsPassedOn() throws Exception {
    try (TestServer two =
            new TestServer(withPackets("2", Map.of("1", new Address("127.0.0.1", 9))));
        TestServer one = new TestServer(TestServer.settings("1", Map.of("2", two.address())))) {
      HttpResponse<String> answer = one.post("/v1/block", "{\"node\": \"2\"}");
      assertThat(answer.statusCode()).isEqualTo(503);
      JsonObject error = JsonParser.object().from(answer.body());
      assertThat(error.getString("message"))
          .isEqualTo("cannot block packets: node 1 is on this machine, at 127.0.0.1");
      assertThat(error.getString("hint"))
          .isEqualTo("start nodes that share a machine without --packets");
    }
  }

  private static NodeSettings withPackets(String id, Map<String, Address> peers) throws Exception {
    NodeSettings plain = TestServer.settings(id, peers);
    return TestSettings.plain(
        plain.cluster(),
        plain.id(),
        plain.network().listen(),
        new Address("127.0.0.1", FreePorts.choose()),
        plain.network().peers(),
        plain.network().join(),
        plain.data(),
        plain.timing().electionTimeout(),
        plain.timing().heartbeat(),
        true,
        true,
        plain.snapshotBytes(),
        null);
  }

  @Test
  void leaderShowsTheClusterAndForwardsABlock() throws Exception {
    try (TestServer two =
            new TestServer(TestServer.settings("2", Map.of("1", new Address("127.0.0.1", 9))));
        TestServer one =
            new TestServer(
                TestServer.settings(
                    "1", Map.of("2", two.address(), "3", new Address("127.0.0.1", 1))))) {
      two.node.role = "follower";
      two.node.leader = new NodeId("1");
      // On a slow machine, the first answer of node 2 may come too late for the view.
      Await.until(
          "node 2 answers", () -> one.get("/v1/cluster").body().contains("\"role\":\"follower\""));
      JsonObject view = JsonParser.object().from(one.get("/v1/cluster").body());
      assertThat(view).containsEntry("leader", "1").containsEntry("term", 1);
      assertThat(view.getArray("nodes")).hasSize(3);
      assertThat(view.getArray("nodes").getObject(1))
          .containsEntry("id", "2")
          .containsEntry("role", "follower")
          .containsEntry("lag", 0)
          .containsEntry("reachable", true);
      assertThat(view.getArray("nodes").getObject(2))
          .containsEntry("id", "3")
          .containsEntry("role", null)
          .containsEntry("blocked", null)
          .containsEntry("reachable", false);

      assertThat(one.post("/v1/block", "{\"node\": \"2\"}").body()).contains("\"blocked\":true");
      assertThat(two.get("/v1/status").body()).contains("\"blocked\":true");
      assertThat(JsonParser.object().from(one.get("/v1/cluster").body()))
          .containsEntry("leader", null);
      assertThat(one.post("/v1/unblock", "{\"node\": \"2\"}").statusCode()).isEqualTo(200);
    }
  }
}
