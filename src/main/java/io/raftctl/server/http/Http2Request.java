package io.raftctl.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.raftctl.server.connection.Connection;
import io.raftctl.service.budget.Budget.Hold;
import io.raftctl.service.budget.Share;
import io.raftctl.transport.grpc.bypass.ServerStream;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A [RouteExchange] on a stream of HTTP/2, beside the calls of gRPC on its connection. Only the
/// thread that serves the connection uses the fields.
final class Http2Request implements ServerStream.Listener, RouteExchange.Wire {
  /// The estimated memory of a request without its headers and its body.
  private static final int REQUEST_BYTES = 2 << 10;

  /// The window for a body that has its memory.
  private static final int WINDOW_BYTES = 1 << 20;

  private final ServerStream stream;
  private final RouteExchange exchange;

  /// A connection may have thousands of requests, so each one counts. Null if there was no memory.
  private final @Nullable Hold hold;

  private volatile boolean isOpen = true;
  private boolean expectsContinue;
  private boolean isPaused;
  private int heldBackBytes;

  private Http2Request(ServerStream stream, Routes routes, Connection connection) {
    this.stream = stream;
    this.hold = connection.account().tryTake(Share.QUEUE, REQUEST_BYTES + stream.headerBytes());
    this.exchange = new RouteExchange(routes, connection, this);
  }

  static void serve(ServerStream stream, Routes routes, Connection connection) {
    new Http2Request(stream, routes, connection).begin();
  }

  private void begin() {
    stream.listen(this);
    HttpRequest head;
    try {
      head = stream.httpHead();
    } catch (IllegalArgumentException malformed) {
      exchange.refuse(HttpProblems.MALFORMED);
      return;
    }
    if (hold == null) {
      exchange.refuse(HttpProblems.BUSY);
      return;
    }
    expectsContinue = HttpUtil.is100ContinueExpected(head);
    exchange.begin(head, stream.hasBody());
    if (!stream.hasBody()) {
      exchange.take(Unpooled.EMPTY_BUFFER, true);
    }
  }

  @Override
  public int onData(ByteBuf data, boolean isLast) {
    int bytes = data.readableBytes();
    exchange.take(data, isLast);
    heldBackBytes += isPaused ? bytes : 0;
    return isPaused ? 0 : bytes;
  }

  @Override
  public void onRepliedEarly() {
    long nanos = RouteExchange.DISCARD_MAX.toNanos();
    var _ =
        stream
            .executor()
            .schedule(() -> stream.close(ServerStream.Reset.DONE), nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void onClosed() {
    isOpen = false;
    exchange.close();
    if (hold != null) {
      hold.close();
    }
  }

  @Override
  public boolean endsSoon() {
    return exchange.endsSoon();
  }

  @Override
  public void endIfStalled() {
    exchange.endIfStalled();
  }

  @Override
  public Channel channel() {
    return stream.channel();
  }

  @Override
  public boolean isOpen() {
    return isOpen;
  }

  @Override
  public void setPaused(boolean pauses) {
    isPaused = pauses;
    if (!pauses) {
      stream.consume(heldBackBytes);
      heldBackBytes = 0;
    }
  }

  @Override
  public void sendContinue() {
    if (!stream.isRequestComplete()) {
      stream.widenWindow(WINDOW_BYTES);
      if (expectsContinue) {
        stream.writeHttpHead(
            new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        stream.flushSoon();
      }
    }
  }

  @Override
  public void onDispatch() {}

  @Override
  public void onLongAnswer() {}

  @Override
  public void refuse(HttpResponse head, byte[] body) {
    setPaused(false);
    stream.writeHttpHead(head);
    var _ = writeLast(Unpooled.wrappedBuffer(body));
  }

  @Override
  public boolean writeHead(HttpResponse head, boolean isStreamed) {
    stream.writeHttpHead(head);
    stream.flushSoon();
    return false;
  }

  @Override
  public ChannelFuture writeBody(ByteBuf piece) {
    return stream.writeHttpBody(piece, false);
  }

  @Override
  public ChannelFuture writeLast(ByteBuf rest) {
    return stream.writeHttpBody(rest, true);
  }

  @Override
  public void onAnswered() {}

  @Override
  public void abort() {
    stream.close(ServerStream.Reset.FAILED);
  }
}
