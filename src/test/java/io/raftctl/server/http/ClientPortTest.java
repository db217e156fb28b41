package io.raftctl.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.raftctl.node.Answer;
import io.raftctl.proto.legacy.ClientRequestArgs;
import io.raftctl.proto.legacy.RpcGrpc;
import io.raftctl.proto.v1.AdminGrpc;
import io.raftctl.proto.v1.ClientGrpc;
import io.raftctl.proto.v1.PeerGrpc;
import io.raftctl.proto.v1.StatusRequest;
import io.raftctl.server.TestServer;
import io.raftctl.testing.Await;
import io.raftctl.testing.RawCall;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// HTTP/1.1 and gRPC on one port, and invalid bytes of unknown clients.
@SuppressWarnings("try") // Some tests close a socket before its block ends.
class ClientPortTest {
  private TestServer server;

  @BeforeEach
  void start() throws Exception {
    server = TestServer.single();
  }

  @AfterEach
  void stop() {
    server.close();
    assertThat(server.log).allMatch(line -> line.matches("(large|slow) request: .*"));
  }

  private void bothProtocolsWork() throws Exception {
    assertThat(server.get("/v1/status").statusCode()).isEqualTo(200);
    assertThat(
            AdminGrpc.newBlockingStub(server.channel())
                .status(StatusRequest.getDefaultInstance())
                .getId())
        .isEqualTo("1");
  }

  @Test
  void grpcAndHttpShareThePort() throws Exception {
    bothProtocolsWork();
    bothProtocolsWork();
  }

  @Test
  void healthIsServed() {
    HealthCheckResponse health =
        HealthGrpc.newBlockingStub(server.channel()).check(HealthCheckRequest.getDefaultInstance());
    assertThat(health.getStatus()).isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\u0000\u0001\u0002\u0003\u00ff",
        "get / HTTP/1.1\r\n\r\n",
        "12345678",
        "PRI * HTTP/1.0\r\n\r\nXX\r\n\r\n",
        "PRI \r\n",
        "GE\u0000/",
      })
  void unknownProtocolIsClosedWithoutAnAnswer(String bytes) throws Exception {
    assertThat(server.exchange(bytes)).isEmpty();
    bothProtocolsWork();
  }

  /// Clients of TLS take an answer in plain text for a sign that the port does not use TLS.
  @Test
  void tlsIsRefusedInPlainText() throws Exception {
    assertThat(server.exchange("\u0016\u0003\u0001\u0002\u0000\u0001"))
        .startsWith("HTTP/1.1 403 ")
        .contains("this node speaks plain text only");
    assertThat(server.log)
        .containsExactly(
            "refused a connection from 127.0.0.1: it uses TLS, and this node speaks plain text"
                + " only");
    server.log.clear();
  }

  @Test
  void randomBytesDoNotEndTheServer() throws Exception {
    Random random = new Random(7);
    for (int i = 0; i < 200; i++) {
      byte[] bytes = new byte[1 + random.nextInt(200)];
      random.nextBytes(bytes);
      String start =
          List.of("", "POST /v1/submit HTTP/1.1\r\n", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
              .get(i % 3);
      try (Socket socket = server.socket()) {
        socket.getOutputStream().write(start.getBytes(StandardCharsets.US_ASCII));
        socket.getOutputStream().write(bytes);
      }
    }
    bothProtocolsWork();
  }

  @Test
  void unreadableMessageEndsOnlyItsCall() throws Exception {
    Random random = new Random(8);
    List<MethodDescriptor<?, ?>> methods =
        List.of(
            PeerGrpc.getDeliverMethod(),
            ClientGrpc.getSubmitMethod(),
            AdminGrpc.getStatusMethod(),
            AdminGrpc.getBlockMethod(),
            RpcGrpc.getClientRequestMethod());
    int refused = 0;
    for (int i = 0; i < 250; i++) {
      byte[] bytes = new byte[1 + random.nextInt(100)];
      random.nextBytes(bytes);
      Status end = RawCall.make(server.channel(), methods.get(i % methods.size()), bytes);
      assertThat(end.getCode()).isNotEqualTo(Status.Code.DEADLINE_EXCEEDED);
      refused += end.isOk() ? 0 : 1;
    }
    assertThat(refused).isPositive();
    assertThat(server.node.received).isEmpty();
    assertThat(server.get("/v1/status").statusCode()).isEqualTo(200);
    // Random bytes may be a valid batch of another node. The server refuses that node, and logs
    // this at most once in ten seconds.
    assertThat(server.log.size()).isLessThanOrEqualTo(1);
    server.log.clear();
  }

  /// The message names the error, and not an exception of the server.
  @Test
  void unreadableMessageIsReportedToItsSender() throws Exception {
    for (MethodDescriptor<?, ?> method :
        List.of(
            PeerGrpc.getDeliverMethod(),
            ClientGrpc.getSubmitMethod(),
            ClientGrpc.getOutcomeMethod(),
            AdminGrpc.getBlockMethod(),
            RpcGrpc.getClientRequestMethod())) {
      Status end = RawCall.make(server.channel(), method, new byte[] {(byte) 0xff, 1, 2});
      assertThat(end.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
      assertThat(end.getDescription())
          .contains("cannot read this request of " + method.getFullMethodName() + ": ");
    }
    assertThat(server.log).isEmpty();
  }

  /// Each part is an object in memory, so a few messages of a legal size could end a node.
  @ParameterizedTest
  @ValueSource(strings = {"identity", "gzip"})
  void messageWithTooManyPartsIsRefusedUnparsed(String compression) throws Exception {
    byte[] emptyRequests = new byte[3 << 20];
    for (int at = 0; at < emptyRequests.length; at += 2) {
      emptyRequests[at] = 10; // Field 1 with no bytes.
    }
    for (MethodDescriptor<?, ?> method :
        List.of(ClientGrpc.getSubmitMethod(), PeerGrpc.getDeliverMethod())) {
      Status end = RawCall.make(server.channel(), method, emptyRequests, compression);
      assertThat(end.getDescription())
          .contains(
              "cannot read this request of "
                  + method.getFullMethodName()
                  + ": it has more than 100000 parts");
    }
  }

  @Test
  void requestMayArriveByteByByte() throws Exception {
    try (Socket socket = server.socket()) {
      socket.setTcpNoDelay(true);
      for (byte b : "GET /v1/status HTTP/1.1\r\nConnection: close\r\n\r\n".getBytes("US-ASCII")) {
        socket.getOutputStream().write(b);
        socket.getOutputStream().flush();
      }
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .startsWith("HTTP/1.1 200 OK");
    }
  }

  @Test
  void requestsSentAtOnceAreAnsweredInOrder() throws Exception {
    String answers =
        server.exchange(
            post("/v1/submit", "{\"command\": \"first\"}", "")
                + post("/v1/submit", "{\"command\": \"second\"}", "")
                + "GET /nowhere HTTP/1.1\r\n\r\n"
                + post("/v1/submit", "{\"command\": \"third\"}", "Connection: close\r\n"));
    assertThat(answers).containsSubsequence("\"first\"", "\"second\"", "404", "\"third\"");
  }

  @Test
  void versionOfHttpDecidesWhetherTheConnectionStaysOpen() throws Exception {
    String closed = server.exchange("GET /v1/status HTTP/1.0\r\n\r\n");
    assertThat(closed).startsWith("HTTP/1.1 200").contains("connection: close");
    try (Socket socket = server.socket()) {
      for (int i = 0; i < 3; i++) {
        socket.getOutputStream().write("GET /v1/status HTTP/1.1\r\n\r\n".getBytes("US-ASCII"));
        BufferedReader in =
            new BufferedReader(
                new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        assertThat(in.readLine()).isEqualTo("HTTP/1.1 200 OK");
        char[] rest = new char[4096];
        assertThat(in.read(rest)).isPositive();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"9.9", "2.0", "0.9"})
  void anotherVersionOfHttpIsRefused(String version) throws Exception {
    assertThat(server.exchange("GET /v1/status HTTP/" + version + "\r\n\r\n"))
        .startsWith("HTTP/1.1 400")
        .contains("\"code\":\"invalid\"");
    bothProtocolsWork();
  }

  @ParameterizedTest
  @ValueSource(strings = {"gzip", "identity", "gzip, chunked", "chunked, chunked"})
  void bodyInAnotherEncodingIsRefused(String encoding) throws Exception {
    String head = "POST /v1/submit HTTP/1.1\r\nTransfer-Encoding: " + encoding + "\r\n\r\n";
    assertThat(server.exchange(head + "13\r\n{\"command\": \"abc\"}\r\n0\r\n\r\n"))
        .startsWith("HTTP/1.1 400")
        .contains("unknown transfer encoding; use 'chunked'");
    assertThat(server.node.committed(1)).isEmpty();
    bothProtocolsWork();
  }

  @Test
  void headThatIsTooLargeIsRefused() throws Exception {
    String head = "GET /v1/status HTTP/1.1\r\nX: " + "x".repeat(64 << 10) + "\r\n\r\n";

    assertThat(server.exchange(head)).startsWith("HTTP/1.1 400").contains("\"code\":\"invalid\"");
    bothProtocolsWork();
  }

  @Test
  void commandOverTheLimitIsRefusedWithTheLimit() throws Exception {
    var answer = server.post("/v1/submit", "{\"command\": \"" + "x".repeat(3 << 19) + "y\"}");
    assertThat(answer.statusCode()).isEqualTo(413);
    assertThat(answer.body()).contains("too-large").contains("1572864 bytes");
    assertThat(server.post("/v1/submit", "{\"command\": \"" + "x".repeat(3 << 19) + "\"}"))
        .matches(it -> it.statusCode() == 200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Content-Length: 104857600\r\n", "Transfer-Encoding: chunked\r\n"})
  void hugeBodyIsRefused(String length) throws Exception {
    String answer;
    try (Socket socket = server.socket()) {
      OutputStream out = socket.getOutputStream();
      out.write(("POST /v1/submit HTTP/1.1\r\n" + length + "\r\n").getBytes("US-ASCII"));
      Thread sender = Thread.ofVirtual().start(() -> flood(out, length.startsWith("Transfer")));
      BufferedReader in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
      answer = in.readLine();
      List<String> head = new ArrayList<>();
      for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
        head.add(line);
      }
      assertThat(head).contains("connection: close");
      assertThat(in.readLine()).contains("too-large").contains("1572864 bytes");
      socket.close();
      sender.join();
    }
    assertThat(answer).startsWith("HTTP/1.1 413");
    bothProtocolsWork();
  }

  private static void flood(OutputStream out, boolean chunked) {
    byte[] megabyte = new byte[1 << 20];
    try {
      for (int i = 0; i < 100; i++) {
        if (chunked) {
          out.write("100000\r\n".getBytes(StandardCharsets.US_ASCII));
        }
        out.write(megabyte);
        if (chunked) {
          out.write("\r\n".getBytes(StandardCharsets.US_ASCII));
        }
      }
    } catch (IOException e) {
      // The server has closed the connection.
    }
  }

  @Test
  void expectContinueIsAnswered() throws Exception {
    String refused =
        server.exchange(
            "POST /v1/submit HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 99999999\r\n\r\n");
    assertThat(refused).startsWith("HTTP/1.1 413").doesNotContain("100 Continue");
    String allowed =
        server.exchange(
            post(
                "/v1/submit",
                "{\"command\": \"a\"}",
                "Connection: close\r\nExpect: 100-continue\r\n"));
    assertThat(allowed).startsWith("HTTP/1.1 100 Continue").contains("HTTP/1.1 200 OK");
  }

  @Test
  void answerToAClosedConnectionIsDropped() throws Exception {
    server.node.hold();
    try (Socket socket = server.socket()) {
      socket
          .getOutputStream()
          .write(post("/v1/submit", "{\"command\": \"a\"}", "").getBytes("US-ASCII"));
      Await.until("the command is there", () -> server.node.held() == 1);
    }
    server.node.release(new Answer.Unavailable("late"));
    bothProtocolsWork();
  }

  @Test
  void grpcMessageBeyondTheLimitEndsOnlyItsCall() throws Exception {
    assertThatThrownBy(() ->
            RpcGrpc.newBlockingStub(server.channel())
                .clientRequest(ClientRequestArgs.newBuilder().setCmd("x".repeat(17 << 20)).build()))
        .hasMessageContaining("RESOURCE_EXHAUSTED");
    bothProtocolsWork();
  }

  private static String post(String path, String body, String headers) {
    return "POST %s HTTP/1.1\r\n%sContent-Length: %d\r\n\r\n%s"
        .formatted(path, headers, body.length(), body);
  }
}
