package io.raftctl.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Exchange.Result;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.Tokens;
import io.raftctl.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// A retry is safe only if the other side cannot have read the request.
class ExchangeTest {
  private static final byte[] BODY = "{\"command\":\"put k v\"}".getBytes(UTF_8);
  private static final String TARGET = "POST /v1/submit";

  @Test
  void answerIsReturned() throws IOException {
    try (ScriptedNode node = ScriptedNode.start(_ -> new Reply.Json(503, "{}"))) {
      Result result = post(node.endpoint(), BODY, Duration.ofSeconds(5));

      assertThat(result).isInstanceOf(Exchange.Answered.class);
      assertThat(((Exchange.Answered) result).status()).isEqualTo(503);
      assertThat(((Exchange.Answered) result).body()).asString(UTF_8).isEqualTo("{}");
    }
  }

  /// Without an announced length, the JDK's client would repeat the POST by itself.
  @Test
  void readRequestIsLostWithItsConnectionAndNotRepeated() throws IOException {
    try (ScriptedNode node = ScriptedNode.start(_ -> new Reply.Close())) {
      // Twice, since the JDK's client behaves differently on connections that it has used before.
      assertThat(post(node.endpoint(), BODY, Duration.ofSeconds(5)))
          .extracting(ExchangeTest::code)
          .isEqualTo(ErrorCode.INDETERMINATE);
      assertThat(node.count(TARGET)).isOne();
      assertThat(post(node.endpoint(), BODY, Duration.ofSeconds(5)))
          .extracting(ExchangeTest::code)
          .isEqualTo(ErrorCode.INDETERMINATE);
      assertThat(node.count(TARGET)).isEqualTo(2);
    }
  }

  @Test
  void noConnectionIsUsedTwice() throws IOException {
    try (KeepAliveNode node = new KeepAliveNode()) {
      Deadline deadline = Deadline.after(Duration.ofSeconds(5));
      for (byte[] body : new byte[][] {null, BODY, null, BODY}) {
        assertThat(
                new Exchange(node.endpoint(), ClientCredentials.NONE, "/v1/x", body, deadline)
                    .start()
                    .await())
            .isInstanceOf(Exchange.Answered.class);
      }
      assertThat(node.connections).isEqualTo(4);
    }
  }

  @Test
  void requestIsUnsentIfTheConnectionIsRefused() throws IOException {
    Address closed = new Address("127.0.0.1", FreePorts.choose());

    Result result = post(closed, BODY, Duration.ofSeconds(5));

    assertThat(result)
        .isEqualTo(failed(ErrorCode.UNAVAILABLE, closed + " refuses connections", ""));
  }

  /// A node may name a leader on another host.
  @Test
  void tokenIsNotSentInPlainText() throws Exception {
    ClientCredentials credentials = ClientCredentials.NONE.withToken(Tokens::create);
    try (ScriptedNode node = ScriptedNode.start(_ -> new Reply.Close())) {
      Address exposed = new Address("0.0.0.0", node.endpoint().port());
      assertThat(
              new Exchange(
                      exposed,
                      credentials,
                      "/v1/submit",
                      BODY,
                      Deadline.after(Duration.ofSeconds(5)))
                  .start()
                  .await())
          .isEqualTo(
              failed(
                  ErrorCode.DENIED,
                  exposed + " would get the token in plain text",
                  "use TLS, with --tls-ca"));
      assertThat(node.requests()).isEmpty();
    }
  }

  @Test
  void requestToAnUnknownHostIsUnsent() {
    assertThat(post(new Address("no-such-host.invalid", 80), BODY, Duration.ofSeconds(5)))
        .extracting(ExchangeTest::code)
        .isEqualTo(ErrorCode.UNAVAILABLE);
  }

  @Test
  void requestToASilentNodeIsLostAtTheDeadline() throws IOException {
    try (ScriptedNode node = ScriptedNode.start(_ -> new Reply.Silence())) {
      long start = System.nanoTime();

      assertThat(post(node.endpoint(), BODY, Duration.ofSeconds(1)))
          .extracting(ExchangeTest::code)
          .isEqualTo(ErrorCode.INDETERMINATE);
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(20));
    }
  }

  /// The JDK closes a connection only after the current read if the answer has chunks.
  @Test
  void nodeThatFreezesBetweenTwoChunksIsGivenUp() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Address endpoint = new Address("127.0.0.1", server.getLocalPort());
      Deadline deadline = Deadline.after(Duration.ofMinutes(10));
      Exchange exchange =
          new Exchange(endpoint, ClientCredentials.NONE, "/v1/x", null, deadline).start();
      try (Socket socket = server.accept()) {
        String begun = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n{\r\n";
        socket.getOutputStream().write(begun.getBytes(UTF_8));
        FutureTask<Result> result = new FutureTask<>(() -> exchange.await(Duration.ofSeconds(1)));
        Thread.ofPlatform().daemon().start(result);

        assertThat(result.get(20, TimeUnit.SECONDS))
            .extracting(ExchangeTest::code)
            .isEqualTo(ErrorCode.INDETERMINATE);
      }
    }
  }

  /// The last bytes were not sent, so the other side cannot have the whole body.
  @Test
  void incompletelyWrittenBodyIsUnsent() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Address endpoint = new Address("127.0.0.1", server.getLocalPort());

      // No process accepts the connection, so the operating system buffers only a part of the body.
      assertThat(post(endpoint, new byte[32 << 20], Duration.ofMillis(500)))
          .extracting(ExchangeTest::code)
          .isEqualTo(ErrorCode.UNAVAILABLE);
    }
  }

  @Test
  void bodyThatIsNotReadToItsEndIsUnsent() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual().start(() -> closeAfterSomeBytes(server));
      Address endpoint = new Address("127.0.0.1", server.getLocalPort());

      assertThat(post(endpoint, new byte[32 << 20], Duration.ofSeconds(5)))
          .extracting(ExchangeTest::code)
          .isEqualTo(ErrorCode.UNAVAILABLE);
    }
  }

  @Test
  void answerMustBeHttp() throws IOException {
    try (ScriptedNode node = ScriptedNode.start(_ -> new Reply.Bytes("220 mail here\r\n"))) {
      assertThat(post(node.endpoint(), BODY, Duration.ofSeconds(5)))
          .isEqualTo(failed(ErrorCode.INDETERMINATE, node.endpoint() + " does not speak HTTP", ""));
      assertThat(node.count(TARGET)).isOne();
    }
  }

  private static void closeAfterSomeBytes(ServerSocket server) {
    try (Socket socket = server.accept()) {
      socket.getInputStream().readNBytes(1 << 16);
    } catch (IOException e) {
      // The client went away.
    }
  }

  private static Result failed(ErrorCode code, String message, String hint) {
    return new Exchange.Failed(new Problem(code, message, hint));
  }

  private static ErrorCode code(Result result) {
    return ((Exchange.Failed) result).problem().code();
  }

  private static Result post(Address endpoint, byte[] body, Duration timeout) {
    return new Exchange(
            endpoint, ClientCredentials.NONE, "/v1/submit", body, Deadline.after(timeout))
        .start()
        .await();
  }

  /// Offers to keep connections, as any server of HTTP/1.1 does.
  private static final class KeepAliveNode implements AutoCloseable {
    private static final byte[] ANSWER =
        "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nKeep-Alive: timeout=60\r\n\r\n{}".getBytes(UTF_8);

    private final ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    private volatile int connections;

    KeepAliveNode() throws IOException {
      Thread.ofVirtual().start(this::serve);
    }

    Address endpoint() {
      return new Address("127.0.0.1", server.getLocalPort());
    }

    private void serve() {
      try {
        while (true) {
          Socket socket = server.accept();
          connections++;
          Thread.ofVirtual().start(() -> answerAll(socket));
        }
      } catch (IOException e) {
        // Closed: the test is over.
      }
    }

    private static void answerAll(Socket socket) {
      try (socket) {
        InputStream in = socket.getInputStream();
        StringBuilder request = new StringBuilder();
        for (int next = in.read(); next >= 0; next = in.read()) {
          request.append((char) next);
          String end = request.charAt(0) == 'G' ? "\r\n\r\n" : "}";
          if (request.toString().endsWith(end)) {
            request.setLength(0);
            socket.getOutputStream().write(ANSWER);
          }
        }
      } catch (IOException e) {
        // The client went away.
      }
    }

    @Override
    public void close() throws IOException {
      server.close();
    }
  }
}
