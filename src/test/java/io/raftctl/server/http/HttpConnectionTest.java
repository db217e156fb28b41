package io.raftctl.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftctl.server.connection.Connections;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.budget.Share;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The end of a connection after a refused body. A client that still sends would lose the answer if
/// the connection closed.
class HttpConnectionTest {
  private static final String HEAD =
      "POST / HTTP/1.1\r\nExpect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n";

  private final EmbeddedChannel connection = new EmbeddedChannel();

  private static final class NoRoutes implements Routes {
    @Override
    public void handle(RouteRequest request, Consumer<RouteResponse> done) {
      throw new AssertionError("no body has room");
    }
  }

  @BeforeEach
  void open() {
    Budget budget = new Budget(1 << 20);
    while (budget.newAccount().tryTake(Share.REQUESTS, 1024) != null
        || budget.newAccount().tryTake(Share.QUEUE, 1024) != null) {
      // Other clients use all memory.
    }
    Connections all = new Connections(budget, 1, connection.eventLoop(), _ -> {});
    HttpConnection.addTo(
        connection.pipeline(), new NoRoutes(), all.accept(connection, false, false));
  }

  @AfterEach
  void close() {
    connection.finishAndReleaseAll();
  }

  /// Sends a part of a request, and returns the answer to it.
  private String send(String part) {
    connection.writeInbound(Unpooled.copiedBuffer(part, StandardCharsets.US_ASCII));
    StringBuilder answer = new StringBuilder();
    for (ByteBuf bytes = connection.readOutbound();
        bytes != null;
        bytes = connection.readOutbound()) {
      answer.append(bytes.toString(StandardCharsets.US_ASCII));
      bytes.release();
    }
    return answer.toString();
  }

  @Test
  void connectionStaysOpenUntilTheEndOfARefusedBody() {
    assertThat(send(HEAD)).startsWith("HTTP/1.1 100 Continue");
    assertThat(send("2\r\nab\r\n")).startsWith("HTTP/1.1 503");
    assertThat(connection.isOpen()).isTrue();
    assertThat(send("0\r\n\r\n")).isEmpty();
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void connectionClosesIfTheRefusedBodyHasEnded() {
    assertThat(send("POST / HTTP/1.1\r\nContent-Length: 4\r\n\r\nabcd")).startsWith("HTTP/1.1 503");
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void clientThatAsksFirstIsRefusedBeforeItSendsItsBody() {
    assertThat(send("POST / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 4\r\n\r\n"))
        .startsWith("HTTP/1.1 503");
    assertThat(connection.isOpen()).isFalse();
  }
}
