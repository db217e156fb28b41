package io.raftctl.server.connection;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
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
import io.raftctl.service.budget.Budget.Account;
import io.raftctl.service.budget.Budget.Hold;
import io.raftctl.service.budget.RequestMemory;
import io.raftctl.service.budget.Share;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.FrameWriter;
import io.raftctl.transport.grpc.NodeRefusal;
import io.raftctl.transport.grpc.ShownCertificate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The calls of one connection of gRPC. It sees the frames of HTTP/2 before gRPC does, because gRPC
/// keeps all that arrives, and shows a message only once it is complete.
///
/// A call takes its memory when its headers arrive, and a message when its length arrives. If there
/// is none, the call ends with a status that clients retry. It cannot wait, because the client
/// sends on, and to stop reading would also stop the calls that can return memory.
@SuppressWarnings("FutureReturnValueIgnored") // A write that fails ends the connection.
public final class GrpcCalls extends Http2FrameListenerDecorator implements Connection.Protocol {
  /// The attribute of a connection that leads to its calls.
  public static final Attributes.Key<GrpcCalls> KEY = Attributes.Key.create("calls");

  /// The estimated memory of a call without its messages, and that of one that stays open.
  private static final int CALL_BYTES = 2 << 10;

  private static final int STREAM_BYTES = 4 << 10;

  /// The estimated memory of a message that waits for the service, without its content.
  private static final int MESSAGE_BYTES = 64;

  private static final String PEERS = "/raftctl.v1.Peer/";
  private static final String RELAY = "/raftctl.v1.Relay/";
  private static final AsciiString PASSED_ON = AsciiString.of("raftctl-passed-on");
  private static final String PROBE = "/grpc.health.v1.Health/Check";
  private static final int PROBE_BYTES_MAX = 1024;

  private static final String BUSY = "the node has no memory left for this request; try again";
  private static final Status NO_MEMORY = Status.RESOURCE_EXHAUSTED.withDescription(BUSY);

  /// For a stream that has begun. Clients resume it only after this status.
  private static final Status INTERRUPTED = Status.UNAVAILABLE.withDescription(BUSY);

  private static final Status NO_PLACE =
      Status.RESOURCE_EXHAUSTED.withDescription("the node has too many connections; try again");
  private static final Status TOO_SLOW =
      Status.UNAVAILABLE.withDescription("the client has stopped sending or reading");

  private final Connection connection;
  private final Http2ConnectionHandler handler;
  private final Http2Connection http2;
  private final Http2Connection.PropertyKey key;
  private final GrpcMethods methods;
  private final Attributes attributes;
  private @Nullable ReplyFrames frames;
  private final @Nullable SSLSession session;
  private @Nullable Boolean isNode;

  /// The call whose headers gRPC is handling.
  private @Nullable Call starting;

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
  @Nullable Call starting() {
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
    } else if (stream.getProperty(key) instanceof Call call) {
      call.beginInGrpc();
    } else {
      Call call = new Call(ctx, stream, methods.lasting().contains(path));
      stream.setProperty(key, call);
      call.isPassedOn = isOfMember;
      call.begin(path, headers, isLast);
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
    Call call = http2.stream(id).getProperty(key);
    int bytes = data.readableBytes() + padding;
    if (call != null && !call.receive(data, isLast)) {
      call.end(call.hasDelivered ? INTERRUPTED : NO_MEMORY);
      return bytes;
    }
    if (call != null && call.beginDirectly(data, isLast)) {
      return bytes;
    }
    return super.onDataRead(ctx, id, data, padding, isLast);
  }

  @Override
  public void endStalled() {
    List<Call> stalled = new ArrayList<>();
    try {
      http2.forEachActiveStream(
          stream -> {
            if (stream.getProperty(key) instanceof Call call && call.hasStalled()) {
              stalled.add(call);
            }
            return true;
          });
    } catch (Http2Exception e) {
      throw new AssertionError("the visitor throws nothing", e);
    }
    stalled.forEach(call -> call.end(TOO_SLOW));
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
          && stream.getProperty(key) instanceof Call call) {
        call.ctx.executor().execute(() -> call.reset(Http2Error.NO_ERROR));
      }
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
      if (stream.getProperty(key) instanceof Call call) {
        call.release();
      }
      if (http2.numActiveStreams() == 0) {
        connection.setBusy(false);
      }
    }
  }

  /// One call of a client, from its headers until its stream is closed.
  final class Call {
    final ChannelHandlerContext ctx;
    final Account account = connection.account();
    final RequestMemory memory = new RequestMemory(account);

    /// Whether the call may stay open for long.
    final boolean lasts;

    @Nullable CallReplies<?, ?> replies;

    private final Http2Stream stream;
    private @Nullable Hold hold;
    private boolean isProbe;
    private boolean isPassedOn;

    /// The memory of the messages that have begun to arrive, and that are still in use.
    private final Queue<Hold> messages = new ArrayDeque<>(1);

    /// The bytes of the next prefix that have arrived, and their number.
    private long prefix;

    private int prefixBytes;

    /// The bytes of the current message that have not arrived.
    private long missing;

    /// Whether the client has begun to send something, and has not finished.
    private boolean isReceiving;

    private int receivedSecond = connection.second();
    private boolean isCompressed;
    private boolean hasDelivered;

    /// Null if gRPC serves the call. The first data decide that.
    private @Nullable DirectCall<?> direct;

    Call(ChannelHandlerContext ctx, Http2Stream stream, boolean lasts) {
      this.ctx = ctx;
      this.stream = stream;
      this.lasts = lasts;
    }

    Connection connection() {
      return connection;
    }

    /// Whether gRPC has still to write the headers of the reply.
    boolean awaitsHeaders() {
      return direct == null && !stream.isHeadersSent();
    }

    private void begin(String path, Http2Headers headers, boolean isLast) throws Http2Exception {
      Status refusal = admit(path, headers);
      if (refusal != null) {
        end(refusal);
        return;
      }
      isReceiving = !isLast && !lasts;
      ServerMethodDefinition<Object, ?> method = methods.direct().get(path);
      if (method == null || isLast) {
        passHeaders(headers, isLast);
      } else {
        direct = new DirectCall<>(method, headers, attributes, frames(ctx), stream);
      }
    }

    /// @return false if gRPC has to get the data
    private boolean beginDirectly(ByteBuf data, boolean isLast) throws Http2Exception {
      starting = this;
      boolean hasBegun = direct != null && isLast && direct.start(data);
      starting = null;
      if (!hasBegun) {
        beginInGrpc();
      }
      return hasBegun;
    }

    /// Passes the headers on, if the call has waited for its first data.
    private void beginInGrpc() throws Http2Exception {
      if (direct != null) {
        Http2Headers headers = direct.headers;
        direct = null;
        passHeaders(headers, false);
      }
    }

    private void passHeaders(Http2Headers headers, boolean isLast) throws Http2Exception {
      short weight = Http2CodecUtil.DEFAULT_PRIORITY_WEIGHT;
      starting = this;
      try {
        listener.onHeadersRead(ctx, stream.id(), headers, 0, weight, false, 0, isLast);
      } finally {
        starting = null;
      }
    }

    boolean isProbe() {
      return isProbe;
    }

    /// @return null, or the reason for a refusal
    private @Nullable Status admit(String path, Http2Headers headers) {
      if (path.equals(PROBE) && !isProbing) {
        isProbing = true;
        isProbe = true;
        return null;
      }
      if (!connection.findPlace() && lasts) {
        return NO_PLACE;
      }
      long bytes = lasts ? STREAM_BYTES : CALL_BYTES;
      for (Map.Entry<CharSequence, CharSequence> header : headers) {
        bytes += header.getValue().length();
      }
      hold = account.tryTake(lasts ? Share.STREAMS : Share.REQUESTS, bytes);
      return hold == null ? NO_MEMORY : null;
    }

    /// Takes the memory for the messages that begin in this data; false if there is none.
    private boolean receive(ByteBuf data, boolean isLast) {
      int at = data.readerIndex();
      while (at < data.writerIndex()) {
        if (missing > 0) {
          int count = (int) Math.min(missing, data.writerIndex() - at);
          missing -= count;
          at += count;
        } else {
          prefix = prefix << 8 | data.getUnsignedByte(at++);
          if (++prefixBytes == FrameWriter.PREFIX_BYTES && !beginMessage()) {
            return false;
          }
        }
      }
      receivedSecond = connection.second();
      isReceiving = !isLast && (!lasts || missing > 0);
      return true;
    }

    private boolean beginMessage() {
      missing = prefix & 0xffff_ffffL;
      isCompressed |= (prefix >> 32 & 0xff) != 0;
      prefixBytes = 0;
      if (isProbe && !hasDelivered && missing <= PROBE_BYTES_MAX) {
        return true;
      }
      // gRPC refuses a message that is too large, and says so.
      return missing > Channels.INBOUND_BYTES_MAX || take(MESSAGE_BYTES + missing);
    }

    private boolean take(long bytes) {
      Hold taken = account.tryTake(Share.REQUESTS, bytes);
      return taken != null && messages.add(taken);
    }

    /// The service has got the next message. A short call keeps its memory until the end, because
    /// the request is still in use. Services of streams limit their requests in progress.
    ///
    /// @return false if the call has ended, because its message has no memory after decompression
    boolean delivered(Object message) {
      hasDelivered = true;
      if (lasts && !messages.isEmpty()) {
        messages.remove().close();
      } else if (isCompressed && message instanceof Message it && !take(it.getSerializedSize())) {
        ctx.executor().execute(() -> end(NO_MEMORY));
        return false;
      }
      return true;
    }

    private boolean hasStalled() {
      boolean isLate = connection.second() - receivedSecond >= Connections.STALL_SECONDS_MAX;
      return (isReceiving && (isLate || connection.isInTheWay(receivedSecond)))
          || (replies != null && replies.hasStalled());
    }

    /// The bytes that the client takes now.
    int window() {
      return frames(ctx).messages.window(stream);
    }

    /// Whether the call writes its only message together with its status.
    boolean isDirect() {
      return direct != null;
    }

    /// Sends a short message, past gRPC.
    ChannelFuture write(Message message) {
      FrameWriter writer = frames(ctx).messages;
      ChannelFuture written = writer.write(stream, message);
      writer.flushSoon();
      return written;
    }

    /// Sends a part of a message, past gRPC.
    ChannelFuture write(ByteBuf piece) {
      frames(ctx).begin(stream);
      ChannelFuture written = frames(ctx).messages.writePiece(stream, piece);
      handler.flush(ctx);
      return written;
    }

    /// Ends the call at once. To its service, it looks as if the client had cancelled it.
    void end(Status status) {
      if (stream.state() == Http2Stream.State.CLOSED) {
        return;
      }
      // A status cannot overtake the rest of a reply. Clients resume a stream after this reset.
      boolean canExplain =
          stream.state().localSideOpen()
              && !stream.isTrailersSent()
              && !handler.encoder().flowController().hasFlowControlled(stream)
              && (replies == null || !replies.isInMessage());
      try {
        listener.onRstStreamRead(ctx, stream.id(), Http2Error.CANCEL.code());
      } catch (Http2Exception e) {
        handler.onError(ctx, false, e);
      }
      if (canExplain) {
        frames(ctx).writeStatus(stream, status, trailers(status));
      }
      reset(canExplain ? Http2Error.NO_ERROR : Http2Error.INTERNAL_ERROR);
    }

    private Metadata trailers(Status status) {
      Metadata trailers = new Metadata();
      if (isPassedOn && status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
        // The other node learns that nothing was done, and so repeats even a write.
        trailers.put(NodeRefusal.CODE, ErrorCode.UNAVAILABLE.text());
      }
      return trailers;
    }

    private void reset(Http2Error error) {
      if (stream.state() != Http2Stream.State.CLOSED) {
        handler.resetStream(ctx, stream.id(), error.code(), ctx.newPromise());
        stream.close(); // Netty would wait until the client has read the frame.
      }
      handler.flush(ctx);
    }

    private void release() {
      isProbing &= !isProbe;
      memory.close();
      if (hold != null) {
        hold.close();
      }
      messages.forEach(Hold::close);
      messages.clear();
      if (replies != null) {
        replies.release();
      }
      if (direct != null) {
        direct.release();
      }
    }
  }
}
