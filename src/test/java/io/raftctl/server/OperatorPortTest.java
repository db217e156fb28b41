package io.raftctl.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonParser;
import io.raftctl.api.Address;
import io.raftctl.cli.Shell;
import io.raftctl.node.Answer;
import io.raftctl.node.Lifecycle;
import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The port for operators, as `curl` and a metrics collector use it.
class OperatorPortTest {
  private TestServer server;

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void blockAndUnblockHaveEmptyAnswers() throws Exception {
    server = TestServer.single();
    assertThat(server.operator("/block").statusCode()).isEqualTo(204);
    assertThat(server.operator("/status").body()).contains("\"blocked\":true");
    assertThat(server.operator("/unblock?x=1").statusCode()).isEqualTo(204);
    assertThat(server.operator("/status").body()).contains("\"blocked\":false");
    assertThat(server.operator("/test").statusCode()).isEqualTo(204);
  }

  @Test
  void tooLongUrlIsReported() throws Exception {
    server = TestServer.single();
    HttpResponse<String> answer = server.operator("/status?" + "x".repeat(20_000));
    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body()).contains("its URL or header is too long");
  }

  @Test
  void unknownPathIsAnsweredWithAllPaths() throws Exception {
    server = TestServer.single();
    HttpResponse<String> answer = server.operator("/health");
    assertThat(answer.statusCode()).isEqualTo(404);
    assertThat(answer.body())
        .isEqualTo(
            "there is no such path; the paths are /, /block, /unblock, /disk, /clock, /test,"
                + " /status, /metrics, /livez, /readyz, /v1/events, /v1/cluster, /v1/health,"
                + " /v1/keys, /v1/submit, /v1/block, /v1/unblock\n");
  }

  @Test
  void clientIsToldThatItHasTheWrongPort() throws Exception {
    server = TestServer.single();
    String endpoint = server.operator("/test").uri().getAuthority();

    assertThat(new Shell(Map.of()).run("explain", "-e", endpoint).err())
        .contains(endpoint + " is a node's port for operators", "--listen");
  }

  /// The client may mean another node.
  @Test
  void blockAndUnblockRefuseATarget() throws Exception {
    server = TestServer.single();
    assertThat(server.operator("/block?node=2").body()).contains("has no parameter 'node'");
    assertThat(server.operator("/status").body()).contains("\"blocked\":false");
    assertThat(server.operator("/block").statusCode()).isEqualTo(204);
    assertThat(server.operator("/unblock?node=2").statusCode()).isEqualTo(400);
    assertThat(server.operator("/status").body()).contains("\"blocked\":true");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/block", "/unblock"})
  void faultsAreDeniedByDefault(String path) throws Exception {
    server = new TestServer(TestServer.alone(Path.of("unused")));
    HttpResponse<String> answer = server.operator(path);
    assertThat(answer.statusCode()).isEqualTo(403);
    assertThat(answer.body())
        .isEqualTo(
            "node 1 was started without --faults; restart it with this option to allow faults\n");
    assertThat(server.post("/v1/block", "{}").statusCode()).isEqualTo(403);
  }

  @Test
  void headChangesNothing() throws Exception {
    server = TestServer.single();
    String end = " HTTP/1.1\r\nConnection: close\r\n\r\n";
    assertThat(server.exchange(server.server.http(), "HEAD /readyz" + end))
        .startsWith("HTTP/1.1 200")
        .endsWith("\r\n\r\n");
    assertThat(server.exchange(server.server.http(), "HEAD /block" + end))
        .startsWith("HTTP/1.1 405");
    assertThat(server.operator("/status").body()).contains("\"blocked\":false");
  }

  @Test
  void statusIsJson() throws Exception {
    server = TestServer.single();
    assertThat(JsonParser.object().from(server.operator("/status").body()))
        .containsEntry("id", "1")
        .containsEntry("role", "leader");
  }

  @Test
  void nodeIsNotReadyUntilItHasCaughtUpOnce() throws Exception {
    server = TestServer.single();
    server.node.caughtUp = false;
    assertThat(server.operator("/readyz").statusCode()).isEqualTo(200);
    server.node.state = Lifecycle.State.CATCHING_UP;
    assertThat(server.operator("/readyz").statusCode()).isEqualTo(503);
    assertThat(server.operator("/readyz").body()).contains("this node is catching up");
  }

  @Test
  void onlyAServingNodeIsReadyAndTheManualHasEachState() throws Exception {
    server = TestServer.single();
    String manual =
        Files.readString(
            Path.of(System.getProperty("raftctl.basedir", ""), "docs/operate/lifecycle.md"));

    for (Lifecycle.State state : Lifecycle.State.values()) {
      server.node.state = state;
      server.node.halted = state == Lifecycle.State.HALTED ? "broken" : null;

      assertThat(server.operator("/readyz").statusCode())
          .as(state.word())
          .isEqualTo(state == Lifecycle.State.SERVING ? 200 : 503);
      assertThat(server.operator("/status").body()).contains("\"state\":\"" + state.word() + "\"");
      assertThat(manual).contains("\n| `" + state.word() + "` |");
    }
  }

  @Test
  void readinessEndsBeforeTheLeaderHasHandedOver() throws Exception {
    Address nobody = new Address("127.0.0.1", FreePorts.choose());
    try (TestServer peer = new TestServer(TestServer.settings("2", Map.of("1", nobody)))) {
      server = new TestServer(TestServer.settings("1", Map.of("2", peer.address())));
      server.node.hold();
      CompletableFuture<Void> stopped =
          CompletableFuture.runAsync(server.server::close, Thread::startVirtualThread);

      Await.until("the node hands over", () -> server.node.held() == 1);

      assertThat(server.operator("/readyz").body()).isEqualTo("this node is stopping\n");
      assertThat(server.operator("/livez").statusCode()).isEqualTo(200);
      server.node.release(new Answer.Unavailable("no target"));
      stopped.join();
    }
  }

  @Test
  void probesDistinguishLiveAndReadyNodes() throws Exception {
    server = TestServer.single();
    assertThat(server.operator("/livez").statusCode()).isEqualTo(200);
    assertThat(server.operator("/readyz").body()).isEqualTo("ok, node 1 leads\n");

    server.node.diskFull = true;
    assertThat(server.operator("/readyz").body())
        .isEqualTo("ok, node 1 leads; the disk of this node is full\n");
    assertThat(server.operator("/metrics").body()).contains("raftctl_disk_full 1.0");
    assertThat(server.operator("/status").body()).contains("\"diskFull\":true");

    server.node.memoryFull = true;
    assertThat(server.operator("/readyz").body())
        .isEqualTo(
            "ok, node 1 leads; the disk of this node is full; the memory of this node is full or at"
                + " its quota\n");
    assertThat(server.operator("/metrics").body()).contains("raftctl_memory_full 1.0");
    assertThat(server.operator("/status").body()).contains("\"memoryFull\":true");

    server.node.leader = null;
    assertThat(server.operator("/livez").statusCode()).isEqualTo(200);
    assertThat(server.operator("/readyz").statusCode()).isEqualTo(503);

    server.node.halted = "the disk failed";
    assertThat(server.operator("/livez").statusCode()).isEqualTo(503);
    assertThat(server.operator("/livez").body()).isEqualTo("halted: the disk failed\n");
  }

  @Test
  void metricsAreText() throws Exception {
    server = TestServer.single();
    HttpResponse<String> answer = server.operator("/metrics");
    assertThat(answer.headers().firstValue("content-type"))
        .hasValueSatisfying(type -> assertThat(type).startsWith("text/plain"));
    assertThat(answer.body())
        .contains("raftctl_role{role=\"leader\"} 1.0")
        .contains("raftctl_role{role=\"follower\"} 0.0")
        .contains("raftctl_term 1.0")
        .contains("raftctl_messages_dropped_total{reason=\"fault\"} 0.0")
        .contains("raftctl_elections_total 0.0")
        .contains("raftctl_log_syncs_total 0.0")
        .contains("process_cpu_seconds_total ")
        .contains("jvm_memory_used_bytes{area=\"heap\"} ");
    assertThat(server.operator("/metrics").body()).contains("raftctl_commit_index 0.0");
  }

  /// `etcdctl check datascale` looks for a line that begins with the name.
  @Test
  @EnabledOnOs(OS.LINUX)
  void memoryOfTheProcessIsAMetric() throws Exception {
    server = TestServer.single();
    assertThat(server.operator("/metrics").body())
        .containsPattern("\nprocess_resident_memory_bytes [1-9]");
  }

  @Test
  void pageMayAskItsOwnServerOnly() throws Exception {
    server = TestServer.single();
    HttpResponse<String> page = server.operator("/");
    assertThat(page.headers().firstValue("content-type")).hasValue("text/html; charset=utf-8");
    assertThat(page.headers().firstValue("content-security-policy"))
        .hasValue("frame-ancestors 'none'");
    assertThat(page.body())
        .contains("default-src 'none'", "connect-src 'self'")
        .contains("\"stream\":\"v1/events\"", "\"faults\":true", "\"processes\":false");
    assertThat(server.operator("/v1/cluster").body()).contains("\"leader\":\"1\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1/submit", "/v1/submit?node=1", "/v1/block", "/v1/unblock"})
  void pageOfAnotherSiteChangesNothing(String path) throws Exception {
    server = TestServer.single();
    String answer =
        server.exchange(
            server.server.http(),
            "POST "
                + path
                + " HTTP/1.1\r\nSec-Fetch-Site: cross-site\r\nContent-Length: 2\r\n"
                + "Connection: close\r\n\r\n{}");
    assertThat(answer).startsWith("HTTP/1.1 403").contains("a web page of another site");
    assertThat(server.operator("/status").body()).contains("\"blocked\":false");
  }

  @Test
  void commandForAnUnknownNodeIsRefused() throws Exception {
    server = TestServer.single();
    assertThat(server.post("/v1/submit?node=9", "{\"command\": \"put a 1\"}").statusCode())
        .isEqualTo(404);
    assertThat(server.get("/v1/events?node=9").body()).contains("this is not node 9");
    assertThat(server.get("/v1/events?after=x").body()).contains("'after' must be the id");
    assertThat(server.get("/v1/events?follow=maybe").statusCode()).isEqualTo(400);
  }

  @Test
  void unknownPathIsReported() throws Exception {
    server = TestServer.single();
    assertThat(server.operator("/v1/status").statusCode()).isEqualTo(404);
    assertThat(server.operator("/blocked").body()).contains("/block, /unblock");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET // HTTP/1.1",
        "GET //livez HTTP/1.1",
        "GET /%zz HTTP/1.1",
        "GET livez HTTP/1.1",
        "GET /livez HTTP/9.9",
        "DELETE /livez HTTP/1.1",
        "GET",
      })
  void invalidRequestIsAnsweredInOneLine(String line) throws Exception {
    server = TestServer.single();
    String answer = server.exchange(server.server.http(), line + "\r\nConnection: close\r\n\r\n");
    assertThat(answer).containsPattern("^HTTP/1.1 4[0-9][0-9] ").doesNotContain("<");
    String[] headAndBody = answer.split("\r\n\r\n", 2);
    assertThat(headAndBody[0]).contains("content-type: text/plain");
    assertThat(headAndBody[1]).hasLineCount(1).isNotBlank();
    assertThat(server.operator("/livez").statusCode()).isEqualTo(200);
  }

  @Test
  void tlsIsRefusedInPlainText() throws Exception {
    server = TestServer.single();
    assertThat(server.exchange(server.server.http(), "\u0016\u0003\u0001"))
        .startsWith("HTTP/1.1 403 ")
        .contains("this node speaks plain text only");
  }

  @Test
  void connectionIsKeptForTheNextRequest() throws Exception {
    server = TestServer.single();
    String answers =
        server.exchange(
            server.server.http(),
            "GET /test HTTP/1.1\r\n\r\nPOST /livez HTTP/1.1\r\nConnection: close\r\n\r\n");
    assertThat(answers).containsSubsequence("HTTP/1.1 204", "HTTP/1.1 200", "ok\n");
    assertThat(answers.split("HTTP/1.1 200")[0]).doesNotContain("content-");
  }
}
