package io.raftctl.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftctl.server.connection.Connections;
import io.raftctl.service.budget.Budget;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients that read a long answer slowly, or not at all.
class SlowReaderTest {
  private static final int ANSWER_BYTES = 1 << 20;

  /// At this speed, the answer takes more than two minutes.
  private static final int BYTES_PER_SECOND = 8 << 10;

  private final EmbeddedChannel connection = new EmbeddedChannel();
  private final Queue<Unread> unread = new ArrayDeque<>();
  private int answers;

  /// Data on its way to the client.
  ///
  /// @param read completed once the client has read it
  private record Unread(int bytes, ChannelPromise read) {}

  private final class SlowNetwork extends ChannelOutboundHandlerAdapter {
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      ByteBuf data = (ByteBuf) message;
      unread.add(new Unread(data.readableBytes(), promise));
      data.release();
    }
  }

  private final class LongAnswers implements Routes {
    @Override
    public void handle(RouteRequest request, Consumer<RouteResponse> done) {
      answers++;
      done.accept(new RouteResponse(200, "text/plain", new byte[ANSWER_BYTES]));
    }
  }

  @BeforeEach
  void open() {
    connection.freezeTime();
    connection.pipeline().addLast(new SlowNetwork());
    HttpConnection.addTo(
        connection.pipeline(),
        new LongAnswers(),
        new Connections(new Budget(1 << 30), 1, connection.eventLoop(), _ -> {})
            .accept(connection, false, false));
  }

  @AfterEach
  void close() {
    connection.finishAndReleaseAll();
  }

  private void send(String requests) {
    connection.writeInbound(Unpooled.copiedBuffer(requests, StandardCharsets.US_ASCII));
  }

  private void pass(int seconds) {
    connection.advanceTimeBy(seconds, TimeUnit.SECONDS);
    connection.runPendingTasks();
  }

  /// Reads until nothing more comes, and returns the number of bytes.
  private int readSlowly() {
    int bytes = 0;
    while (!unread.isEmpty()) {
      Unread next = unread.remove();
      pass(next.bytes / BYTES_PER_SECOND);
      assertThat(connection.isOpen()).isTrue();
      bytes += next.bytes;
      next.read.setSuccess();
      connection.runPendingTasks();
    }
    return bytes;
  }

  @Test
  void slowClientGetsTheWholeAnswer() {
    send("GET / HTTP/1.1\r\n\r\n");
    assertThat(readSlowly()).isGreaterThan(ANSWER_BYTES);
    assertThat(connection.isOpen()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"keep-alive", "close"})
  void clientThatDoesNotReadLosesItsConnection(String wanted) {
    send("GET / HTTP/1.1\r\nConnection: " + wanted + "\r\n\r\n");
    pass(29);
    assertThat(connection.isOpen()).isTrue();
    pass(2);
    assertThat(connection.isOpen()).isFalse();
  }

  /// Otherwise the answers to many requests would wait in memory.
  @Test
  void nextRequestWaitsUntilTheClientHasReadTheAnswer() {
    send("GET / HTTP/1.1\r\n\r\nGET / HTTP/1.1\r\nConnection: close\r\n\r\n");
    assertThat(answers).isEqualTo(1);
    assertThat(readSlowly()).isGreaterThan(2 * ANSWER_BYTES);
    assertThat(answers).isEqualTo(2);
    assertThat(connection.isOpen()).isFalse();
  }

  /// The time limit holds for each piece.
  @Test
  void longAnswerIsSentInPieces() {
    send("GET / HTTP/1.1\r\n\r\n");
    assertThat(unread.stream().mapToInt(Unread::bytes).sum()).isBetween(64 << 10, 65 << 10);
  }
}
