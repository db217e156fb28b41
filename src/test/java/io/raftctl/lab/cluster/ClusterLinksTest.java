package io.raftctl.lab.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpServer;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.ScriptedNode;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.system.process.Signal;
import io.raftctl.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ClusterLinksTest {
  @TempDir private Path folder;
  private final List<String> requests = new CopyOnWriteArrayList<>();

  /// Listens in place of a node, which is a shell script.
  private HttpServer listenFor(NodeProcess node) throws IOException {
    int port = node.description().port();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.createContext(
        "/",
        exchange -> {
          String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
          String route = exchange.getRequestURI().toString();
          // Sessions also ask for the status.
          if (!route.equals("/v1/status")) {
            requests.add(route + " " + body);
          }
          byte[] answer = "{\"blocked\":false}".getBytes(UTF_8);
          exchange.sendResponseHeaders(200, answer.length);
          exchange.getResponseBody().write(answer);
          exchange.close();
        });
    server.start();
    return server;
  }

  private LocalCluster start(boolean detached) {
    return start(2, detached);
  }

  private LocalCluster start(int nodes, boolean detached) {
    ClusterDirectory directory = new ClusterDirectory(folder.resolve("demo"));
    ClusterPlan plan =
        new ClusterPlan(
                "demo", directory, OptionalInt.of(nodes), OptionalInt.empty(), false, detached)
            .searchingFrom(Ports.randomBase()); // Each process of the tests has its own ports.
    return LocalCluster.start(
        plan, registry(), ShellNode.readyThenWaiting(), ClusterPreparation.NONE);
  }

  private ClusterRegistry registry() {
    return new ClusterRegistry(folder.resolve("state"));
  }

  private static String link(String route, int from, int to) {
    return "/v1/%s {\"from\":\"%d\",\"to\":\"%d\"}".formatted(route, from, to);
  }

  @Test
  void nextPartitionHealsOnlyLinksInsideItsGroups() throws Exception {
    List<HttpServer> servers = new ArrayList<>();
    try (LocalCluster cluster = start(3, false)) {
      for (NodeProcess node : cluster.nodes()) {
        servers.add(listenFor(node));
      }
      cluster.links().partition(List.of(List.of("1"), List.of("2", "3")), null);
      requests.clear();
      cluster.links().partition(List.of(List.of("1", "2"), List.of("3")), null);
      assertThat(requests)
          .containsExactly(
              link("block", 1, 3),
              link("block", 2, 3),
              link("block", 3, 1),
              link("block", 3, 2),
              link("unblock", 1, 2),
              link("unblock", 2, 1));
    } finally {
      servers.forEach(server -> server.stop(0));
    }
  }

  private static void assertFails(ErrorCode code, String message, ThrowingCallable change) {
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(change)
        .withMessageStartingWith(message)
        .matches(it -> it.problem().code() == code, "has the code " + code);
  }

  @Test
  void outcomeIsUnknownIfANodeMayHaveChangedItsLinks() throws Exception {
    try (LocalCluster cluster = start(false)) {
      ClusterLinks links = cluster.links();
      assertFails(ErrorCode.UNAVAILABLE, "cannot change the links of node 1: ", () -> links.heal());

      HttpServer server = listenFor(cluster.nodes().getFirst());
      try {
        assertFails(
            ErrorCode.INDETERMINATE, "cannot change the links of node 2: ", () -> links.heal());
      } finally {
        server.stop(0);
      }

      int port = cluster.nodes().getLast().description().port();
      ServerSocket socket = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
      try (ScriptedNode node = ScriptedNode.start(socket, _ -> new ScriptedNode.Reply.Close())) {
        assertFails(
            ErrorCode.INDETERMINATE,
            "the links of node 2 may have changed: ",
            () -> links.cut(List.of("2"), List.of("1"), false, null));
        assertThat(node.count("POST /v1/block")).isOne();
      }
    }
  }

  @Test
  void pausedNodeChangesItsLinksWhenItIsResumed() throws Exception {
    try (LocalCluster cluster = start(false)) {
      NodeProcess node = cluster.nodes().getFirst();
      HttpServer server = listenFor(node);
      try {
        assertThat(node.pause()).isTrue();
        cluster.links().cut(List.of("1"), List.of("2"), false, null);
        cluster.kill(cluster.nodes().getLast());
        cluster.links().heal();
        assertThat(requests).isEmpty();

        assertThat(node.resume()).isTrue();
        assertThat(requests)
            .containsExactly("/v1/block {\"from\":\"1\",\"to\":\"2\"}", "/v1/unblock {}");
      } finally {
        server.stop(0);
      }
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void pausedNodeChangesItsLinksWhenAnotherSessionResumesIt() throws Exception {
    LocalCluster starter = start(true);
    starter.detach();
    LocalCluster one = attach(starter.description());
    LocalCluster other = attach(starter.description());
    HttpServer server = listenFor(one.nodes().getFirst());
    try {
      assertThat(one.nodes().getFirst().pause()).isTrue();
      one.links().cut(List.of("1"), List.of("2"), false, null);
      one.catchUp();
      assertThat(requests).isEmpty();

      assertThat(other.nodes().getFirst().resume()).isTrue();
      one.catchUp();
      assertThat(requests).containsExactly("/v1/block {\"from\":\"1\",\"to\":\"2\"}");
    } finally {
      server.stop(0);
      one.stopAll();
    }
  }

  /// As `kill -CONT` does in another terminal.
  @Test
  @EnabledOnOs(OS.LINUX)
  void pausedNodeChangesItsLinksAfterASignalFromElsewhere() throws Exception {
    try (LocalCluster cluster = start(false)) {
      NodeProcess node = cluster.nodes().getFirst();
      HttpServer server = listenFor(node);
      try {
        assertThat(node.pause()).isTrue();
        cluster.links().cut(List.of("1"), List.of("2"), false, null);
        Signal.CONT.sendTo(
            Objects.requireNonNull(cluster.description().nodes().getFirst().process()));
        Await.until("the node runs", () -> node.state() == NodeProcess.State.RUNNING);

        assertThat(node.resume()).isTrue();
        assertThat(requests).containsExactly("/v1/block {\"from\":\"1\",\"to\":\"2\"}");
        assertThat(node.resume()).isFalse();
      } finally {
        server.stop(0);
      }
    }
  }

  private LocalCluster attach(ClusterDescription running) {
    return LocalCluster.attach(running, registry(), ShellNode.readyThenWaiting());
  }
}
