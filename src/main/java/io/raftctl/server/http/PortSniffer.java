package io.raftctl.server.http;

import static java.util.Objects.requireNonNull;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.raftctl.server.connection.Connection;
import io.raftctl.server.connection.Connections;
import io.raftctl.server.connection.GrpcCalls;
import io.raftctl.server.connection.GrpcMethods;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Lets gRPC and HTTP/1.1 share one port by the first bytes of each connection.
///
/// A connection of gRPC begins with the preface of HTTP/2, one of HTTP/1.1 with the capital letters
/// of the method. Other connections are closed without an answer. So are connections that send
/// nothing in time.
public final class PortSniffer implements InternalProtocolNegotiator.ProtocolNegotiator {
  private static final byte[] HTTP2_PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final int TELLING_BYTES = 4;

  private final InternalProtocolNegotiator.ProtocolNegotiator grpc =
      InternalProtocolNegotiators.serverPlaintext();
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

  @Override
  public AsciiString scheme() {
    return grpc.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler handler) {
    return new Sniffer(handler);
  }

  /// Closes all connections.
  public void disconnect() {
    open.forEach(Connection::disconnect);
    var _ = open.newCloseFuture().awaitUninterruptibly(500, TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    grpc.close();
  }

  private enum Guess {
    WAIT,
    GRPC,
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
      return Guess.GRPC;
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
    private final GrpcHttp2ConnectionHandler grpcHandler;
    private @Nullable Connection connection;

    /// The event that gRPC sent to this handler. It is sent again to gRPC's own handler, which is
    /// added to the pipeline later.
    private @Nullable ProtocolNegotiationEvent start;

    private @Nullable Future<?> deadline;

    Sniffer(GrpcHttp2ConnectionHandler grpcHandler) {
      this.grpcHandler = grpcHandler;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      open.add(ctx.channel()); // It leaves the group when it is closed.
      ctx.pipeline().addBefore(ctx.name(), null, new TlsGate(tls));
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
      if (event instanceof ProtocolNegotiationEvent negotiation) {
        start = negotiation;
      } else {
        super.userEventTriggered(ctx, event);
      }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
      switch (guess(in)) {
        case WAIT -> {}
        case GRPC -> becomeGrpc(ctx);
        case HTTP -> becomeHttp(ctx);
        case GARBAGE -> {
          in.skipBytes(in.readableBytes());
          ctx.close();
        }
      }
    }

    private void becomeGrpc(ChannelHandlerContext ctx) {
      SSLSession session = PortTls.session(ctx.pipeline());
      GrpcCalls calls = new GrpcCalls(requireNonNull(connection), grpcHandler, methods, session);
      ctx.pipeline().addAfter(ctx.name(), null, grpc.newHandler(grpcHandler));
      if (start != null) {
        Attributes.Builder known =
            InternalProtocolNegotiationEvent.getAttributes(start).toBuilder();
        known.set(GrpcCalls.KEY, calls);
        if (session != null) { // Lets the services see the certificate of the client.
          known.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session);
        }
        ctx.fireUserEventTriggered(
            InternalProtocolNegotiationEvent.withAttributes(start, known.build()));
      }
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
