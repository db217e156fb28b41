package io.raftctl.server.connection;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import io.raftctl.api.ErrorCode;
import io.raftctl.security.CertifiedName;
import io.raftctl.service.budget.Share;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.NodeRefusal;
import io.raftctl.transport.grpc.ShownCertificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The frames of HTTP/2 on one connection of gRPC. It sees them before gRPC does, because gRPC
/// keeps all that arrives, and shows a message only once it is complete.
///
/// It makes a [GrpcCall] for each stream of a client, and passes its frames to a [DirectCall] or to
/// gRPC.
@SuppressWarnings("FutureReturnValueIgnored") // A write that fails ends the connection.
public final class GrpcCalls extends Http2FrameListenerDecorator implements Connection.Protocol {
  /// The attribute of a connection that leads to its calls.
  public static final Attributes.Key<GrpcCalls> KEY = Attributes.Key.create("calls");

  private static final String PEERS = "/raftctl.v1.Peer/";
  private static final String RELAY = "/raftctl.v1.Relay/";
  private static final AsciiString PASSED_ON = AsciiString.of("raftctl-passed-on");
  private static final String PROBE = "/grpc.health.v1.Health/Check";

  private static final Status TOO_SLOW =
      Status.UNAVAILABLE.withDescription("the client has stopped sending or reading");

  final Connection connection;
  private final Http2ConnectionHandler handler;
  private final Http2Connection http2;
  private final Http2Connection.PropertyKey key;
  private final GrpcMethods methods;
  private final Attributes attributes;
  private @Nullable ReplyFrames frames;
  private final @Nullable SSLSession session;
  private @Nullable Boolean isNode;

  /// The call whose headers gRPC is handling.
  private @Nullable GrpcCall starting;

  /// A connection has one probe at a time that needs no memory.
  private boolean isProbing;

  /// Begins to look at the frames that arrive at this handler of gRPC.
  ///
  /// @param session null for plain text
  public GrpcCalls(
      Connection connection,
      Http2ConnectionHandler handler,
      GrpcMethods methods,
      @Nullable SSLSession session) {
    super(handler.decoder().frameListener());
    this.connection = connection;
    this.handler = handler;
    this.http2 = handler.connection();
    this.key = http2.newKey();
    this.methods = methods;
    this.attributes =
        Attributes.newBuilder()
            .set(KEY, this)
            .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session)
            .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, connection.channel.remoteAddress())
            .build();
    this.session = session;
    handler.decoder().frameListener(this);
    http2.addListener(new Streams());
    connection.speak(this);
  }

  /// The bytes that a client may send on a stream before the service has taken them. Several full
  /// windows fit into the budget, so that a client is not refused only because it sends fast.
  public static int windowBytes(Connections all) {
    return Math.clamp(all.budget().limit(Share.REQUESTS) / 8, 64 << 10, Channels.WINDOW_BYTES);
  }

  /// The call that is starting; null if it is one of peers, which Raft itself limits.
  @Nullable GrpcCall starting() {
    return starting;
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext ctx,
      int id,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean isLast)
      throws Http2Exception {
    Http2Stream stream = http2.stream(id);
    String path = String.valueOf(headers.path());
    boolean isOfMember =
        path.startsWith(PEERS) || path.startsWith(RELAY) || headers.contains(PASSED_ON);
    if (isOfMember && isNode()) {
      connection.becomeMember();
    }
    if (path.startsWith(PEERS) && isNode()) {
      widenWindows(stream);
    } else if (stream.getProperty(key) instanceof GrpcCall call) {
      beginInGrpc(call);
    } else {
      boolean isProbe = path.equals(PROBE) && !isProbing;
      isProbing |= isProbe;
      boolean lasts = methods.lasting().contains(path);
      GrpcCall call = new GrpcCall(this, frames(ctx), stream, lasts, isProbe, isOfMember);
      stream.setProperty(key, call);
      begin(call, path, headers, isLast);
      return;
    }
    super.onHeadersRead(ctx, id, headers, dependency, weight, exclusive, padding, isLast);
  }

  private ReplyFrames frames(ChannelHandlerContext ctx) {
    if (frames == null) {
      frames = new ReplyFrames(handler, ctx);
    }
    return frames;
  }

  @Override
  public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings)
      throws Http2Exception {
    frames(ctx).messages.useEncoderOnce();
    super.onSettingsRead(ctx, settings);
  }

  @Override
  public void onPingRead(ChannelHandlerContext ctx, long data) throws Http2Exception {
    frames(ctx).messages.useEncoderOnce();
    super.onPingRead(ctx, data);
  }

  /// Without TLS, every client may act as a node.
  private boolean isNode() {
    if (isNode == null) {
      CertifiedName name = ShownCertificate.name(session);
      isNode = session == null || (name != null && name.clients().isEmpty());
    }
    return isNode;
  }

  private void widenWindows(Http2Stream ofPeer) throws Http2Exception {
    var windows = handler.decoder().flowController();
    for (Http2Stream stream : List.of(http2.connectionStream(), ofPeer)) {
      int missing = Channels.WINDOW_BYTES - windows.initialWindowSize(stream);
      if (missing > 0) {
        windows.incrementWindowSize(stream, missing);
      }
    }
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean isLast)
      throws Http2Exception {
    GrpcCall call = http2.stream(id).getProperty(key);
    int bytes = data.readableBytes() + padding;
    if (call != null && !call.receive(data, isLast)) {
      end(call, call.lackOfMemory());
      return bytes;
    }
    if (call != null && beginDirectly(call, data, isLast)) {
      return bytes;
    }
    return super.onDataRead(ctx, id, data, padding, isLast);
  }

  private void begin(GrpcCall call, String path, Http2Headers headers, boolean isLast)
      throws Http2Exception {
    Status refusal = call.admit(headers, isLast);
    if (refusal != null) {
      end(call, refusal);
      return;
    }
    ServerMethodDefinition<Object, ?> method = methods.direct().get(path);
    if (method == null || isLast) {
      passHeaders(call, headers, isLast);
    } else {
      call.direct = new DirectCall<>(method, headers, attributes, call.frames, call.stream);
    }
  }

  /// @return false if gRPC has to get the data
  private boolean beginDirectly(GrpcCall call, ByteBuf data, boolean isLast) throws Http2Exception {
    starting = call;
    boolean hasBegun = call.direct != null && isLast && call.direct.start(data);
    starting = null;
    if (!hasBegun) {
      beginInGrpc(call);
    }
    return hasBegun;
  }

  /// Passes the headers on, if the call has waited for its first data.
  private void beginInGrpc(GrpcCall call) throws Http2Exception {
    if (call.direct != null) {
      Http2Headers headers = call.direct.headers;
      call.direct = null;
      passHeaders(call, headers, false);
    }
  }

  private void passHeaders(GrpcCall call, Http2Headers headers, boolean isLast)
      throws Http2Exception {
    short weight = Http2CodecUtil.DEFAULT_PRIORITY_WEIGHT;
    starting = call;
    try {
      listener.onHeadersRead(call.ctx, call.stream.id(), headers, 0, weight, false, 0, isLast);
    } finally {
      starting = null;
    }
  }

  /// Ends the call at once. To its service, it looks as if the client had cancelled it.
  void end(GrpcCall call, Status status) {
    Http2Stream stream = call.stream;
    if (stream.state() == Http2Stream.State.CLOSED) {
      return;
    }
    // A status cannot overtake the rest of a reply. Clients resume a stream after this reset.
    boolean canExplain =
        stream.state().localSideOpen()
            && !stream.isTrailersSent()
            && !handler.encoder().flowController().hasFlowControlled(stream)
            && (call.replies == null || !call.replies.isInMessage());
    try {
      listener.onRstStreamRead(call.ctx, stream.id(), Http2Error.CANCEL.code());
    } catch (Http2Exception e) {
      handler.onError(call.ctx, false, e);
    }
    if (canExplain) {
      call.frames.writeStatus(stream, status, trailers(call, status));
    }
    reset(call, canExplain ? Http2Error.NO_ERROR : Http2Error.INTERNAL_ERROR);
  }

  private static Metadata trailers(GrpcCall call, Status status) {
    Metadata trailers = new Metadata();
    if (call.isPassedOn && status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
      // The other node learns that nothing was done, and so repeats even a write.
      trailers.put(NodeRefusal.CODE, ErrorCode.UNAVAILABLE.text());
    }
    return trailers;
  }

  private void reset(GrpcCall call, Http2Error error) {
    if (call.stream.state() != Http2Stream.State.CLOSED) {
      handler.resetStream(call.ctx, call.stream.id(), error.code(), call.ctx.newPromise());
      call.stream.close(); // Netty would wait until the client has read the frame.
    }
    handler.flush(call.ctx);
  }

  @Override
  public void endStalled() {
    List<GrpcCall> stalled = new ArrayList<>();
    try {
      http2.forEachActiveStream(
          stream -> {
            if (stream.getProperty(key) instanceof GrpcCall call && call.hasStalled()) {
              stalled.add(call);
            }
            return true;
          });
    } catch (Http2Exception e) {
      throw new AssertionError("the visitor throws nothing", e);
    }
    stalled.forEach(call -> end(call, TOO_SLOW));
  }

  /// The client repeats the calls that the node has not seen on a new connection.
  @Override
  public void sayGoodbye() {
    ChannelHandlerContext ctx = connection.channel.pipeline().context(handler);
    if (ctx != null) {
      int last = http2.remote().lastStreamCreated();
      handler.goAway(
          ctx, last, Http2Error.NO_ERROR.code(), Unpooled.EMPTY_BUFFER, ctx.newPromise());
      ctx.flush();
    }
  }

  private final class Streams extends Http2ConnectionAdapter {
    @Override
    public void onStreamActive(Http2Stream stream) {
      if (http2.numActiveStreams() == 1) {
        connection.setBusy(true);
      }
    }

    /// A call that the node has ended would keep its memory until the client ends it too. So the
    /// stream is reset, as RFC 9113 suggests (§8.1).
    @Override
    public void onStreamHalfClosed(Http2Stream stream) {
      if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL
          && stream.getProperty(key) instanceof GrpcCall call) {
        call.ctx.executor().execute(() -> reset(call, Http2Error.NO_ERROR));
      }
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
      if (stream.getProperty(key) instanceof GrpcCall call) {
        isProbing &= !call.isProbe;
        call.release();
      }
      if (http2.numActiveStreams() == 0) {
        connection.setBusy(false);
      }
    }
  }
}
