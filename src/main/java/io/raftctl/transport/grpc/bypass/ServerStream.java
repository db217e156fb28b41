package io.raftctl.transport.grpc.bypass;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One stream of a [ServerConnection]: a call of gRPC, or a request for an HTTP route.
@SuppressWarnings("FutureReturnValueIgnored") // A write that fails ends the connection.
public final class ServerStream {
  private static final AsciiString CONTENT_TYPE = AsciiString.of("content-type");
  private static final AsciiString GRPC = AsciiString.of("application/grpc");

  /// Takes the data of a stream in place of grpc-java.
  public interface Listener {
    /// @param data valid only during this call
    /// @return the bytes that the client may send again at once. Those of [#passData] and
    ///   [#consume] come on top
    int onData(ByteBuf data, boolean isLast);

    /// The reply has ended, and the request has not.
    void onRepliedEarly();

    void onClosed();

    /// The connection has ended. [#onClosed] follows only after the tasks that are already waiting.
    default void onDisconnected() {}

    /// Whether the request is one that gets its whole reply soon, unlike a watch or a lock.
    boolean endsSoon();

    /// Called once a second. It ends the stream if its client has stopped sending or reading.
    void endIfStalled();
  }

  /// The reasons for a reset, as the client understands them.
  public enum Reset {
    /// The reply is complete, and the rest of the request is not needed (RFC 9113, §8.1).
    DONE(Http2Error.NO_ERROR),
    CANCELLED(Http2Error.CANCEL),
    /// The only code that gRPC reports as `UNAVAILABLE`. The call must have changed nothing,
    /// because clients and proxies may send it again.
    RETRYABLE(Http2Error.REFUSED_STREAM),
    /// Clients of etcd resume a stream after it.
    FAILED(Http2Error.INTERNAL_ERROR);

    private final Http2Error error;

    Reset(Http2Error error) {
      this.error = error;
    }
  }

  private final ServerConnection connection;
  private final Http2ConnectionHandler handler;
  private final Http2FrameListener grpc;
  private final ReplyFrames frames;
  private final ChannelHandlerContext ctx;
  private final Attributes attributes;
  private final Http2Stream stream;
  private final Http2Headers headers;
  private final boolean hasBody;
  private boolean isRequestComplete;
  private @Nullable Listener listener;

  ServerStream(
      ServerConnection connection,
      Http2ConnectionHandler handler,
      Http2FrameListener grpc,
      ReplyFrames frames,
      Attributes attributes,
      Http2Stream stream,
      Http2Headers headers,
      boolean isLast) {
    this.connection = connection;
    this.handler = handler;
    this.grpc = grpc;
    this.frames = frames;
    this.ctx = frames.ctx();
    this.attributes = attributes;
    this.stream = stream;
    this.headers = headers;
    this.hasBody = !isLast;
    this.isRequestComplete = isLast;
  }

  /// Without a listener, grpc-java gets all data.
  public void listen(Listener chosen) {
    listener = chosen;
  }

  @Nullable Listener listener() {
    return listener;
  }

  int receive(ByteBuf data, boolean isLast) {
    isRequestComplete = isLast;
    if (listener != null) {
      return listener.onData(data, isLast);
    }
    passData(data, isLast);
    return 0;
  }

  /// Processes the frames that have arrived on the connection, ahead of its turn. Never call it
  /// while a frame is being processed.
  public void readConnection() {
    if (!isClosed()) {
      connection.readAgain();
    }
  }

  public Channel channel() {
    return ctx.channel();
  }

  public EventExecutor executor() {
    return ctx.executor();
  }

  public String path() {
    return String.valueOf(headers.path());
  }

  public boolean isGrpc() {
    CharSequence type = headers.get(CONTENT_TYPE);
    return type != null && AsciiString.regionMatches(type, true, 0, GRPC, 0, GRPC.length());
  }

  public boolean hasHeader(AsciiString name) {
    return headers.contains(name);
  }

  /// Removes a header, so that grpc-java does not see it.
  public @Nullable String takeHeader(AsciiString name) {
    CharSequence value = headers.get(name);
    return value != null && headers.remove(name) ? value.toString() : null;
  }

  /// The length of the values of all headers.
  public long headerBytes() {
    long bytes = 0;
    for (Map.Entry<CharSequence, CharSequence> header : headers) {
      bytes += header.getValue().length();
    }
    return bytes;
  }

  /// The headers in the form of HTTP/1.1.
  ///
  /// @throws IllegalArgumentException if they are not valid there
  public HttpRequest httpHead() {
    HttpMethod method = HttpMethod.valueOf(String.valueOf(headers.method()));
    HttpRequest head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, method, path());
    for (Map.Entry<CharSequence, CharSequence> header : headers) {
      if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(header.getKey())) {
        head.headers().add(header.getKey(), header.getValue());
      }
    }
    if (headers.authority() != null) {
      head.headers().set(HttpHeaderNames.HOST, headers.authority());
    }
    List<String> cookies = head.headers().getAll(HttpHeaderNames.COOKIE);
    if (cookies.size() > 1) {
      head.headers().set(HttpHeaderNames.COOKIE, String.join("; ", cookies)); // RFC 9113, §8.2.3.
    }
    return head;
  }

  /// Whether data may follow the headers.
  public boolean hasBody() {
    return hasBody;
  }

  public boolean isRequestComplete() {
    return isRequestComplete;
  }

  public boolean isClosed() {
    return stream.state() == Http2Stream.State.CLOSED;
  }

  /// The most bytes that the client may send before the node has taken any.
  public int receiveWindow() {
    return handler.decoder().flowController().initialWindowSize(stream);
  }

  /// Raises [#receiveWindow] to this size. The client learns of it with the next flush.
  public void widenWindow(int bytes) {
    frames.widen(stream, bytes);
  }

  /// Lets the client send again the bytes that the listener has held back.
  public void consume(int bytes) {
    try {
      handler.decoder().flowController().consumeBytes(stream, bytes);
    } catch (Http2Exception e) {
      handler.onError(ctx, false, e);
    }
    flushSoon();
  }

  /// Begins the call in grpc-java.
  public void passHeaders() {
    short weight = Http2CodecUtil.DEFAULT_PRIORITY_WEIGHT;
    try {
      grpc.onHeadersRead(ctx, stream.id(), headers, 0, weight, false, 0, !hasBody);
    } catch (Http2Exception e) {
      handler.onError(ctx, false, e);
    }
  }

  /// grpc-java consumes the data once it has read them.
  public void passData(ByteBuf data, boolean isLast) {
    try {
      grpc.onDataRead(ctx, stream.id(), data, 0, isLast);
    } catch (Http2Exception e) {
      handler.onError(ctx, false, e);
    }
  }

  /// Ends the call in grpc-java, as if the client had cancelled it. The stream stays open.
  public void cancelInGrpc() {
    try {
      grpc.onRstStreamRead(ctx, stream.id(), Http2Error.CANCEL.code());
    } catch (Http2Exception e) {
      handler.onError(ctx, false, e);
    }
  }

  /// Serves the call without grpc-java, if this is the usual case.
  ///
  /// @param data the only data of the call
  /// @return null if grpc-java has to serve the call
  public @Nullable DirectCall<?> startDirectly(
      ServerMethodDefinition<Object, ?> method, ByteBuf data) {
    DirectCall<?> call = new DirectCall<>(method, headers, attributes, frames, stream);
    return call.start(data) ? call : null;
  }

  public boolean isReplyBegun() {
    return stream.isHeadersSent();
  }

  /// The bytes that the client takes now.
  public int sendWindow() {
    return frames.messages().window(stream);
  }

  /// Sends a short message of gRPC. The headers of the reply must be written.
  public ChannelFuture writeMessage(Message message) {
    return frames.write(stream, message);
  }

  /// Sends a part of a message of gRPC.
  public ChannelFuture writeMessagePiece(ByteBuf piece) {
    return frames.write(stream, piece);
  }

  /// Whether [#writeStatus] would reach the client at once.
  public boolean takesStatus() {
    return stream.state().localSideOpen()
        && !stream.isTrailersSent()
        && !handler.encoder().flowController().hasFlowControlled(stream);
  }

  /// Writes the last frame of a call of gRPC.
  public void writeStatus(Status status, Metadata trailers) {
    frames.writeStatus(stream, status, trailers);
  }

  /// Writes the head of an HTTP response, without a flush.
  public void writeHttpHead(HttpResponse head) {
    Http2Headers converted = HttpConversionUtil.toHttp2Headers(head, false);
    handler.encoder().writeHeaders(ctx, stream.id(), converted, 0, false, ctx.newPromise());
  }

  /// Sends a part of the body of an HTTP response.
  public ChannelFuture writeHttpBody(ByteBuf data, boolean isLast) {
    ChannelFuture written =
        handler.encoder().writeData(ctx, stream.id(), data, 0, isLast, ctx.newPromise());
    flushSoon();
    return written;
  }

  public void flushSoon() {
    frames.messages().flushSoon();
  }

  /// Closes the stream at once. Netty would wait until the client has read its last frame.
  public void close(Reset reason) {
    if (!isClosed()) {
      // A proxy may take a reset for a failure, so a stream that both sides have ended gets none.
      if (reason != Reset.DONE || !isRequestComplete) {
        handler.resetStream(ctx, stream.id(), reason.error.code(), ctx.newPromise());
      }
      stream.close();
    }
    flushSoon();
  }
}
