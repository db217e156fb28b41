package io.raftctl.server.connection;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.AsciiString;
import io.raftctl.security.CertifiedName;
import io.raftctl.service.budget.Share;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.ShownCertificate;
import io.raftctl.transport.grpc.bypass.ServerConnection;
import io.raftctl.transport.grpc.bypass.ServerStream;
import io.raftctl.transport.grpc.bypass.SharedPort;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The streams of one HTTP/2 connection. It makes a [GrpcCall] for each call of a client, and
/// leaves the calls of peers to gRPC, because Raft itself limits them.
public final class GrpcCalls implements ServerConnection.Listener, Connection.Protocol {
  /// The attribute of a connection that leads to its calls.
  static final Attributes.Key<GrpcCalls> KEY = Attributes.Key.create("calls");

  /// The bytes that a client may send on a new stream. It may send more once its request has
  /// memory.
  public static final int FIRST_WINDOW_BYTES = 64 << 10;

  private static final String PEERS = "/raftctl.v1.Peer/";
  private static final String RELAY = "/raftctl.v1.Relay/";
  private static final AsciiString FORWARDED = AsciiString.of("raftctl-passed-on");
  private static final String PROBE = "/grpc.health.v1.Health/Check";

  private final Connection connection;
  private final GrpcMethods methods;
  private final @Nullable SSLSession session;
  private final Consumer<ServerStream> routes;
  private final ServerConnection http2;

  private boolean hasHadStream;
  private boolean isOfMember;
  private @Nullable Boolean isNode;

  /// The call whose service is starting.
  private @Nullable GrpcCall starting;

  /// A connection has one probe at a time that needs no memory.
  private boolean isProbing;

  /// Makes a new connection one of HTTP/2.
  ///
  /// @param first the handler that has read the first bytes
  /// @param session null for plain text
  /// @param routes takes the streams that are not calls of gRPC
  public GrpcCalls(
      Connection connection,
      SharedPort.Handshake handshake,
      ChannelHandlerContext first,
      GrpcMethods methods,
      @Nullable SSLSession session,
      Consumer<ServerStream> routes) {
    this.connection = connection;
    this.methods = methods;
    this.session = session;
    this.routes = routes;
    Attributes attributes =
        Attributes.newBuilder()
            .set(KEY, this)
            .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session)
            .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, connection.channel.remoteAddress())
            .build();
    this.http2 = handshake.becomeHttp2(first, attributes, this);
  }

  /// The window of a stream of requests, and of each call of a member. Several full windows fit
  /// into the budget, so that a client is not refused only because it sends fast.
  int wideWindowBytes() {
    long share = connection.all.budget().limit(Share.REQUESTS);
    return Math.clamp(share / 8, FIRST_WINDOW_BYTES, Channels.WINDOW_BYTES);
  }

  @Override
  public void onStream(ServerStream stream) {
    if (!hasHadStream) {
      hasHadStream = true;
      http2.widenWindow(Channels.WINDOW_BYTES);
    }
    if (!stream.isGrpc()) {
      routes.accept(stream);
      return;
    }
    String path = stream.path();
    boolean isOfPeer = path.startsWith(PEERS);
    boolean isForwarded = path.startsWith(RELAY) || stream.hasHeader(FORWARDED);
    if ((isOfPeer || isForwarded) && isNode()) {
      becomeMember();
    }
    if (isOfPeer && isNode()) {
      stream.widenWindow(Channels.WINDOW_BYTES);
      stream.passHeaders();
    } else {
      boolean isProbe = path.equals(PROBE) && !isProbing;
      isProbing |= isProbe;
      new GrpcCall(this, connection, stream, methods.find(path), isProbe, isForwarded).begin();
    }
  }

  /// The requests of a member never wait for memory, so they need no round trip for their window.
  private void becomeMember() {
    if (!isOfMember) {
      isOfMember = true;
      connection.becomeMember();
      http2.setStreamWindow(wideWindowBytes());
      http2.acceptLongFrames();
    }
  }

  /// Without TLS, every client may act as a node.
  private boolean isNode() {
    if (isNode == null) {
      CertifiedName name = ShownCertificate.name(session);
      isNode = session == null || (name != null && name.clients().isEmpty());
    }
    return isNode;
  }

  /// The call whose service is starting; null if it is one of a peer.
  @Nullable GrpcCall starting() {
    return starting;
  }

  void setStarting(@Nullable GrpcCall call) {
    starting = call;
  }

  void probeEnded() {
    isProbing = false;
  }

  @Override
  public void onBusy(boolean isBusy) {
    connection.setBusy(isBusy);
  }

  @Override
  public void endStalled() {
    http2.streamListeners().forEach(ServerStream.Listener::endIfStalled);
  }

  @Override
  public void refuseNewRequests() {
    http2.sendGoAway();
  }

  @Override
  public boolean hasShortRequest() {
    return http2.streamListeners().stream().anyMatch(ServerStream.Listener::endsSoon);
  }
}
