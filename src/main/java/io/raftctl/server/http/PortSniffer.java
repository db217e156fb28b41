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
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Lets HTTP/2 and HTTP/1.1 share one port by the first bytes of each connection.
///
/// A connection of HTTP/2 begins with its preface, and one of HTTP/1.1 with the capital letters of
/// the method. Other connections are closed without an answer. So are connections that send nothing
/// in time.
public final class PortSniffer {
  private static final byte[] HTTP2_PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final int TELLING_BYTES = 4;

  private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final Routes routes;
  private final PortTls tls;
  private final Connections connections;
  private final GrpcMethods methods;
  private final Duration firstBytesMax;

  /// @param firstBytesMax the time for which a new connection may stay silent
  public PortSniffer(
      Routes routes,
      PortTls tls,
      Connections connections,
      GrpcMethods methods,
      Duration firstBytesMax) {
    this.routes = routes;
    this.tls = tls;
    this.connections = connections;
    this.methods = methods;
    this.firstBytesMax = firstBytesMax;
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
      if (!handshake.keep(event)) {
        super.userEventTriggered(ctx, event);
      }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
      switch (guess(in)) {
        case WAIT -> {}
        case HTTP2 -> becomeHttp2(ctx);
        case HTTP -> becomeHttp(ctx);
        case GARBAGE -> {
          in.skipBytes(in.readableBytes());
          ctx.close();
        }
      }
    }

    private void becomeHttp2(ChannelHandlerContext ctx) {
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
