package io.raftctl.server.http;

import static java.util.Objects.requireNonNull;

import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.raftctl.server.connection.Connection;
import io.raftctl.server.connection.Connections;
import io.raftctl.server.connection.GrpcCalls;
import io.raftctl.server.connection.GrpcMethods;
import io.raftctl.transport.grpc.bypass.ReadSizes;
import io.raftctl.transport.grpc.bypass.SharedPort;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Lets HTTP/2 and HTTP/1.1 share one port by the first bytes of each connection.
///
/// A connection of HTTP/2 begins with its preface, and one of HTTP/1.1 with the capital letters of
/// the method. Other connections are closed without an answer. So are connections that send nothing
/// in time.
public final class PortSniffer {
  /// For a port that holds no connection back.
  public static final CompletionStage<?> AT_ONCE = CompletableFuture.completedStage(null);

  private static final byte[] HTTP2_PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final int TELLING_BYTES = 4;

  /// A held connection is read only so far. That is enough to notice the end of a client that waits
  /// for the handshake.
  private static final int HELD_BYTES_MAX = 4 << 10;

  private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final Routes routes;
  private final PortTls tls;
  private final Connections connections;
  private final GrpcMethods methods;
  private final Duration firstBytesMax;

  /// The connections of HTTP/2 that wait for the port to take them. They leave when they are
  /// closed.
  private final ChannelGroup held = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

  private volatile boolean takesHttp2;

  /// @param firstBytesMax the time for which a new connection may stay silent
  /// @param http2Begins until it completes, a connection of HTTP/2 gets no answer to its preface. A
  ///   gRPC client then uses its other endpoints
  public PortSniffer(
      Routes routes,
      PortTls tls,
      Connections connections,
      GrpcMethods methods,
      Duration firstBytesMax,
      CompletionStage<?> http2Begins) {
    this.routes = routes;
    this.tls = tls;
    this.connections = connections;
    this.methods = methods;
    this.firstBytesMax = firstBytesMax;
    var _ = http2Begins.thenRun(this::releaseHeld);
  }

  private void releaseHeld() {
    takesHttp2 = true;
    held.forEach(channel -> channel.pipeline().fireUserEventTriggered(Event.RELEASED));
  }

  private enum Event {
    RELEASED
  }

  /// Makes this object decide about each connection of the server.
  public NettyServerBuilder install(NettyServerBuilder server) {
    return SharedPort.share(server, Sniffer::new)
        .flowControlWindow(GrpcCalls.FIRST_WINDOW_BYTES)
        .maxInboundMetadataSize(RouteExchange.HEAD_BYTES_MAX);
  }

  /// Closes all connections.
  public void disconnect() {
    open.forEach(Connection::disconnect);
    var _ = open.newCloseFuture().awaitUninterruptibly(500, TimeUnit.MILLISECONDS);
  }

  private enum Guess {
    WAIT,
    HTTP2,
    HTTP,
    GARBAGE
  }

  private static Guess guess(ByteBuf in) {
    int start = in.readerIndex();
    int length = Math.min(in.readableBytes(), HTTP2_PREFACE.length);
    int same = 0;
    while (same < length && in.getByte(start + same) == HTTP2_PREFACE[same]) {
      same++;
    }
    if (same == HTTP2_PREFACE.length) {
      return Guess.HTTP2;
    }
    if (same == length) {
      return Guess.WAIT; // The bytes so far match the preface.
    }
    for (int i = 0; i < Math.min(length, TELLING_BYTES); i++) {
      int letter = in.getByte(start + i);
      // The shortest method has three letters, and a blank follows.
      if ((letter < 'A' || letter > 'Z') && !(i == TELLING_BYTES - 1 && letter == ' ')) {
        return Guess.GARBAGE;
      }
    }
    return length < TELLING_BYTES ? Guess.WAIT : same < TELLING_BYTES ? Guess.HTTP : Guess.GARBAGE;
  }

  /// Waits for the first bytes of one connection, and installs the handlers for its protocol.
  @SuppressWarnings(
      "FutureReturnValueIgnored") // If a close fails, the connection is closed already.
  private final class Sniffer extends ByteToMessageDecoder {
    private final SharedPort.Handshake handshake;
    private @Nullable Connection connection;

    private @Nullable Future<?> deadline;

    Sniffer(SharedPort.Handshake handshake) {
      this.handshake = handshake;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      ctx.channel().config().setRecvByteBufAllocator(new ReadSizes());
      open.add(ctx.channel()); // It leaves the group when it is closed.
      ctx.pipeline().addBefore(ctx.name(), null, new TlsGate(tls, true));
      deadline =
          ctx.executor()
              .schedule((Runnable) ctx::close, firstBytesMax.toNanos(), TimeUnit.NANOSECONDS);
      connection = connections.accept(ctx.channel(), false, tls.acceptsTls());
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
      if (deadline != null) {
        deadline.cancel(false);
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
      if (event == Event.RELEASED) {
        becomeHttp2(ctx);
      } else if (!handshake.keep(event)) {
        super.userEventTriggered(ctx, event);
      }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
      switch (guess(in)) {
        case WAIT -> {}
        case HTTP2 -> holdOrBecomeHttp2(ctx, in);
        case HTTP -> becomeHttp(ctx);
        case GARBAGE -> {
          in.skipBytes(in.readableBytes());
          ctx.close();
        }
      }
    }

    private void holdOrBecomeHttp2(ChannelHandlerContext ctx, ByteBuf in) {
      held.add(ctx.channel()); // First, so that a release on another thread cannot miss it.
      if (takesHttp2) {
        becomeHttp2(ctx);
      } else if (in.readableBytes() > HELD_BYTES_MAX) {
        ctx.channel().config().setAutoRead(false);
      }
      requireNonNull(deadline).cancel(false);
    }

    private void becomeHttp2(ChannelHandlerContext ctx) {
      held.remove(ctx.channel());
      ctx.channel().config().setAutoRead(true);
      SSLSession session = PortTls.session(ctx.pipeline());
      Connection known = requireNonNull(connection);
      known.speak(
          new GrpcCalls(
              known,
              handshake,
              ctx,
              methods,
              session,
              stream -> Http2Request.serve(stream, routes, known)));
      ctx.pipeline().remove(this); // This passes on the bytes that were kept.
    }

    /// The base class would read on, although the connection is paused.
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
      if (ctx.channel().config().isAutoRead()) {
        super.channelReadComplete(ctx);
      }
    }

    private void becomeHttp(ChannelHandlerContext ctx) {
      ChannelPipeline pipeline = ctx.pipeline();
      // The last handler of gRPC would close the connection after a while, because no HTTP/2
      // handshake takes place.
      while (pipeline.last() != this) {
        pipeline.removeLast();
      }
      HttpConnection.addTo(pipeline, routes, requireNonNull(connection));
      pipeline.remove(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      ctx.close();
    }
  }
}
