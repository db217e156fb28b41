package io.raftctl.transport.grpc.bypass;

import io.grpc.Attributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.AsciiString;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Lets a port of grpc-java serve other protocols too. A handler of ours gets each new connection,
/// and decides whether it becomes one of grpc-java.
public final class SharedPort implements InternalProtocolNegotiator.ProtocolNegotiator {
  private final InternalProtocolNegotiator.ProtocolNegotiator grpc =
      InternalProtocolNegotiators.serverPlaintext();
  private final Function<Handshake, ChannelHandler> firstHandler;

  private SharedPort(Function<Handshake, ChannelHandler> firstHandler) {
    this.firstHandler = firstHandler;
  }

  /// @param firstHandler makes the handler that reads the first bytes of a connection
  public static NettyServerBuilder share(
      NettyServerBuilder server, Function<Handshake, ChannelHandler> firstHandler) {
    return server.protocolNegotiator(new SharedPort(firstHandler));
  }

  @Override
  public AsciiString scheme() {
    return grpc.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler handler) {
    return firstHandler.apply(new Handshake(handler));
  }

  @Override
  public void close() {
    grpc.close();
  }

  /// A new connection whose protocol is not known yet.
  public final class Handshake {
    private final GrpcHttp2ConnectionHandler handler;

    /// grpc-java sends this event to the first handler. Its own handler needs it, and is added
    /// later.
    private @Nullable ProtocolNegotiationEvent start;

    private Handshake(GrpcHttp2ConnectionHandler handler) {
      this.handler = handler;
    }

    /// @return whether the event was one of grpc-java, which must not be passed on
    public boolean keep(Object event) {
      if (event instanceof ProtocolNegotiationEvent negotiation) {
        start = negotiation;
        return true;
      }
      return false;
    }

    /// Adds the handlers of grpc-java after `first`.
    ///
    /// @param attributes the services see them on each call
    /// @param listener sees each stream before grpc-java does
    public ServerConnection becomeHttp2(
        ChannelHandlerContext first, Attributes attributes, ServerConnection.Listener listener) {
      ServerConnection connection =
          new ServerConnection(handler, first.channel(), attributes, listener);
      first.pipeline().addAfter(first.name(), null, grpc.newHandler(handler));
      if (start != null) {
        Attributes all =
            InternalProtocolNegotiationEvent.getAttributes(start).toBuilder()
                .setAll(attributes)
                .build();
        first.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(start, all));
      }
      return connection;
    }
  }
}
