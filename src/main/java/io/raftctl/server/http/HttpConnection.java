package io.raftctl.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import io.raftctl.api.Problem;
import io.raftctl.server.connection.Connection;
import io.raftctl.server.connection.PieceSender;
import io.raftctl.service.RequestException;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.budget.Budget.Hold;
import io.raftctl.service.budget.RequestMemory;
import io.raftctl.service.budget.Share;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One connection of HTTP/1.1. It reads a request, waits for the answer, writes it, and reads the
/// next request. Only the thread that serves the connection uses the fields.
///
/// Reading a request has deadlines, so a slow or silent client occupies a connection only for a
/// limited time. Each piece of an answer has a deadline too: a slow client gets the whole answer,
/// but a client that does not read loses its connection.
///
/// A request may be refused before its end. The rest of it is then read and dropped for a limited
/// time, because the client would lose the answer if the connection closed while it sends.
@SuppressWarnings("FutureReturnValueIgnored") // A write or close that fails ends the connection.
final class HttpConnection extends ChannelDuplexHandler {
  private static final int LINE_BYTES_MAX = 4096;
  private static final int HEAD_BYTES_MAX = 16_384;
  private static final int CHUNK_BYTES_MAX = 8192;

  private static final Duration HEAD_MAX = Duration.ofSeconds(10);
  private static final Duration BODY_MAX = Duration.ofSeconds(30);
  private static final Duration IDLE_MAX = Duration.ofSeconds(60);
  private static final Duration WRITE_MAX = Duration.ofSeconds(30);
  private static final Duration DISCARD_MAX = Duration.ofSeconds(5);

  private static final byte[] NO_BYTES = {};

  private final Routes routes;
  private final Connection connection;
  private final PieceSender sender;

  @SuppressWarnings("NullAway.Init") // Netty calls `handlerAdded` before all other methods.
  private ChannelHandlerContext ctx;

  private Step step = Step.READING;

  /// The data that the client sent before it had its answer.
  private final Queue<Object> early = new ArrayDeque<>();

  private @Nullable HttpRequest head;
  private @Nullable RouteRequest decoded;
  private @Nullable RequestMemory memory;
  private byte[] body = NO_BYTES;
  private int bodyBytes;
  private int receivedSecond;
  private boolean hasPlace;

  /// Whether the connection takes another request after the current one.
  private boolean keepAlive;

  /// The memory of the current request, or of its answer.
  private final List<Hold> holds = new ArrayList<>(1);

  private @Nullable Future<?> deadline;

  /// Runs if the client closes the connection before it has the answer.
  private Runnable disconnected = () -> {};

  private enum Step {
    READING,
    ANSWERING,
    DISCARDING
  }

  private HttpConnection(Routes routes, Connection connection) {
    this.routes = routes;
    this.connection = connection;
    this.sender = new PieceSender(connection);
  }

  /// Adds the handlers for HTTP/1.1 at the end of a connection's pipeline.
  static void addTo(ChannelPipeline pipeline, Routes routes, Connection connection) {
    pipeline.addLast(
        new HttpServerCodec(LINE_BYTES_MAX, HEAD_BYTES_MAX, CHUNK_BYTES_MAX),
        new HttpConnection(routes, connection));
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    this.ctx = ctx;
    closeAfter(HEAD_MAX);
    connection.speak(this::endStalled);
  }

  private void endStalled() {
    if (sender.hasStalled(false)) {
      ctx.close();
    } else if (step == Step.READING && connection.isInTheWay(receivedSecond)) {
      refuse(HttpProblems.BUSY, true);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    releaseMemory();
    sender.abort();
    cancelDeadline();
    early.forEach(ReferenceCountUtil::release);
    early.clear();
    disconnected.run();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (step == Step.ANSWERING) {
      early.add(message); // At most the data of one read, because reading stops.
      ctx.channel().config().setAutoRead(false);
    } else {
      accept(message);
    }
  }

  private void accept(Object message) {
    try {
      if (step == Step.DISCARDING) {
        if (message instanceof LastHttpContent) {
          ctx.close();
        }
      } else if (((HttpObject) message).decoderResult().isFailure()) {
        // Netty refuses some encodings by itself.
        boolean encoded = message instanceof HttpRequest request && isEncoded(request);
        refuse(encoded ? HttpProblems.ENCODED : HttpProblems.MALFORMED, false);
      } else if (message instanceof HttpRequest request) {
        begin(request);
      } else if (message instanceof HttpContent content) {
        take(content);
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private void begin(HttpRequest request) {
    head = request;
    receivedSecond = connection.second();
    closeAfter(BODY_MAX);
    hasPlace = connection.findPlace();
    connection.setBusy(true);
    boolean restFollows = !HttpUtil.is100ContinueExpected(request);
    if (request.protocolVersion().majorVersion() != 1) {
      refuse(HttpProblems.MALFORMED, false);
    } else if (isEncoded(request)) {
      refuse(HttpProblems.ENCODED, false);
    } else if (HttpUtil.getContentLength(request, 0L) > bodyBytesMax(routes.commandBytesMax())) {
      refuse(Problem.tooLarge(routes.commandBytesMax()), restFollows);
    } else {
      admit(request, restFollows);
    }
  }

  /// Checks the client and the budget before any of the body is kept.
  private void admit(HttpRequest request, boolean restFollows) {
    try {
      decoded =
          RouteRequest.of(
              request,
              PortTls.session(ctx.pipeline()) != null,
              RequestClient.of(ctx.channel(), request.headers()),
              action -> ctx.executor().execute(() -> watch(action)));
    } catch (IllegalArgumentException badEscapes) {
      refuse(HttpProblems.MALFORMED, restFollows);
      return;
    }
    long length = HttpUtil.getContentLength(request, 0L);
    boolean hasBody = length > 0 || HttpUtil.isTransferEncodingChunked(request);
    RouteResponse denied = hasBody ? routes.refuseHead(decoded) : null;
    if (denied != null) {
      refuse(denied, restFollows);
    } else if (!makeRoom(length)) {
      refuse(HttpProblems.BUSY, restFollows);
    } else if (!restFollows) {
      ctx.writeAndFlush(
          new DefaultFullHttpResponse(
              HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
    }
  }

  /// Enough for the largest legal command with its escapes in JSON, and some reserve.
  static int bodyBytesMax(int commandBytesMax) {
    return 4 * commandBytesMax + (64 << 10);
  }

  /// Lets the body have this many bytes, if the budget has room. A body that announces its length
  /// gets all its memory at once, so that uploads do not each hold a part and all fail.
  private boolean makeRoom(long bytes) {
    if (bytes <= body.length) {
      return true;
    }
    int size =
        (int)
            Math.min(
                Math.max(bytes, 2L * body.length),
                Math.max(bytes, bodyBytesMax(routes.commandBytesMax())));
    boolean hasRoom = tryTake(Share.REQUESTS, size - body.length);
    if (hasRoom) {
      body = Arrays.copyOf(body, size);
    }
    return hasRoom;
  }

  private boolean tryTake(Share share, long bytes) {
    Hold hold = connection.account().tryTake(share, bytes);
    return hold != null && holds.add(hold);
  }

  private static boolean isEncoded(HttpRequest request) {
    List<String> encodings = request.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING);
    return !encodings.isEmpty()
        && !(encodings.size() == 1 && encodings.getFirst().equalsIgnoreCase("chunked"));
  }

  private void take(HttpContent content) {
    ByteBuf bytes = content.content();
    int count = bytes.readableBytes();
    boolean isLast = content instanceof LastHttpContent;
    if (bodyBytes + count > bodyBytesMax(routes.commandBytesMax())) {
      refuse(Problem.tooLarge(routes.commandBytesMax()), !isLast);
    } else if (!makeRoom(bodyBytes + count)) {
      refuse(HttpProblems.BUSY, !isLast);
    } else {
      bytes.readBytes(body, bodyBytes, count);
      bodyBytes += count;
      receivedSecond = connection.second();
      if (isLast) {
        dispatch();
      }
    }
  }

  private void dispatch() {
    HttpRequest request = head;
    if (request == null || decoded == null) {
      return;
    }
    step = Step.ANSWERING;
    cancelDeadline();
    ctx.channel().config().setAutoRead(false); // The next request waits until this one is answered.
    byte[] bytes = bodyBytes == body.length ? body : Arrays.copyOf(body, bodyBytes);
    body = NO_BYTES;
    keepAlive = HttpUtil.isKeepAlive(request);
    memory = new RequestMemory(connection.account());
    routes.handle(
        decoded.with(bytes, memory), response -> ctx.executor().execute(() -> answer(response)));
  }

  /// Runs the action when the client closes the connection. Netty notices this only while it reads
  /// from the connection, so reading continues.
  private void watch(Runnable onDisconnect) {
    if (step == Step.ANSWERING) {
      disconnected = onDisconnect;
      ctx.channel().config().setAutoRead(early.isEmpty());
    }
  }

  private void answer(RouteResponse response) {
    releaseBody();
    RouteResponse.Stream stream = response.stream();
    if (stream != null) {
      awaitMemory(response, stream);
    } else if (ctx.channel().isActive()) {
      disconnected = () -> {};
      ctx.write(head(response, keepAlive));
      finish(response.body());
    }
  }

  private void awaitMemory(RouteResponse response, RouteResponse.Stream stream) {
    Runnable start = () -> startStream(response, stream);
    RouteResponse.Memory needed = response.memory();
    if (needed == null || memory == null || memory.hasRead()) {
      start.run();
    } else if (needed.share() == Share.READS) {
      var _ = memory.awaitRead(needed.bytes()).thenRunAsync(start, ctx.executor());
    } else if (hasPlace && tryTake(needed.share(), needed.bytes())) {
      start.run();
    } else {
      stream.close();
      disconnected.run();
      answer(routes.refusal(new RequestException(HttpProblems.BUSY)));
    }
  }

  private void startStream(RouteResponse response, RouteResponse.Stream stream) {
    boolean isHead = head != null && head.method().equals(HttpMethod.HEAD);
    if (isHead || !ctx.channel().isActive()) {
      stream.close();
    }
    if (ctx.channel().isActive()) {
      // HTTP/1.0 has no chunks, so there the end of the connection marks the end of the body.
      boolean chunked = head == null || head.protocolVersion().equals(HttpVersion.HTTP_1_1);
      keepAlive &= chunked;
      HttpResponse first = statusLine(response);
      first.headers().set(HttpHeaderNames.CONTENT_TYPE, response.contentType());
      first.headers().set(HttpHeaderNames.CONNECTION, keepAlive ? "keep-alive" : "close");
      HttpUtil.setTransferEncodingChunked(first, chunked);
      Thread.ofVirtual()
          .name("stream")
          .start(() -> stream(first, isHead ? _ -> {} : stream, chunked));
    }
  }

  /// Writes the rest of a body. A short one needs no memory of the budget, so that probes are
  /// always answered.
  private void finish(byte[] rest) {
    ByteBuf data = Unpooled.wrappedBuffer(rest);
    if (rest.length > Budget.SMALL_BYTES) {
      sender.send(
          new BodyPieces(
              data,
              piece -> ctx.writeAndFlush(new DefaultHttpContent(piece)),
              isSent -> closeUnless(isSent, () -> finish(NO_BYTES))));
      return;
    }
    ChannelFuture written = ctx.writeAndFlush(new DefaultLastHttpContent(data));
    if (!written.isDone()) {
      closeAfter(WRITE_MAX);
    }
    written.addListener(_ -> closeUnless(written.isSuccess(), this::answered));
  }

  private void closeUnless(boolean isSent, Runnable next) {
    if (isSent) {
      next.run();
    } else {
      ctx.close();
    }
  }

  /// Called once the answer is sent. Reads the next request, or closes the connection.
  private void answered() {
    disconnected = () -> {};
    releaseMemory();
    if (!keepAlive) {
      ctx.close();
      return;
    }
    step = Step.READING;
    head = null;
    decoded = null;
    connection.setBusy(false);
    closeAfter(IDLE_MAX);
    while (step != Step.ANSWERING && !early.isEmpty()) {
      accept(early.remove());
    }
    ctx.channel().config().setAutoRead(step != Step.ANSWERING);
  }

  /// Writes a body piece by piece, on a thread of its own.
  private void stream(HttpResponse first, RouteResponse.Stream stream, boolean chunked) {
    ChannelHandlerContext codec = ctx.pipeline().context(HttpServerCodec.class);
    if (codec == null) { // The connection is closed.
      stream.close();
      return;
    }
    ctx.writeAndFlush(first);
    try {
      stream.writeTo(new StreamedBody(codec, sender, chunked));
      ctx.executor().execute(() -> finish(NO_BYTES));
    } catch (IOException | InterruptedException | RuntimeException e) {
      ctx.close(); // The last chunk is missing, so the client sees that the body is incomplete.
    }
  }

  /// Answers without handling the request, and reads no more requests from this connection.
  ///
  /// @param restFollows whether the client still sends the rest of the request, up to a known end
  private void refuse(Problem refusal, boolean restFollows) {
    refuse(routes.refusal(new RequestException(refusal)), restFollows);
  }

  private void refuse(RouteResponse response, boolean restFollows) {
    step = Step.DISCARDING;
    releaseMemory();
    closeAfter(DISCARD_MAX);
    ctx.write(head(response, false));
    ByteBuf reason = Unpooled.wrappedBuffer(response.body());
    ChannelFuture written = ctx.writeAndFlush(new DefaultLastHttpContent(reason));
    if (!restFollows) {
      written.addListener(ChannelFutureListener.CLOSE);
    }
  }

  /// The head of a response whose length is known.
  private static HttpResponse head(RouteResponse response, boolean keepAlive) {
    HttpResponse head = statusLine(response);
    if (response.status() != HttpResponseStatus.NO_CONTENT.code()) {
      head.headers().set(HttpHeaderNames.CONTENT_TYPE, response.contentType());
      head.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, response.body().length);
    }
    response.headers().forEach((name, value) -> head.headers().set(name, value));
    if (response.contentType().equals(RouteResponse.HTML)) {
      // A site that shows the page inside its own could make a visitor click on buttons in it.
      head.headers().set(HttpHeaderNames.CONTENT_SECURITY_POLICY, "frame-ancestors 'none'");
    }
    head.headers().set(HttpHeaderNames.CONNECTION, keepAlive ? "keep-alive" : "close");
    return head;
  }

  private static HttpResponse statusLine(RouteResponse response) {
    return new DefaultHttpResponse(
        HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()));
  }

  private void releaseMemory() {
    releaseBody();
    if (memory != null) {
      memory.close();
      memory = null;
    }
  }

  private void releaseBody() {
    holds.forEach(Hold::close);
    holds.clear();
    body = NO_BYTES;
    bodyBytes = 0;
  }

  private void closeAfter(Duration time) {
    cancelDeadline();
    deadline = ctx.executor().schedule((Runnable) ctx::close, time.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void cancelDeadline() {
    if (deadline != null) {
      deadline.cancel(false);
      deadline = null;
    }
  }

  /// Drops the data of gRPC's own handlers, which a client of HTTP/1.1 cannot read.
  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    ReferenceCountUtil.release(message);
    promise.setSuccess();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.close();
  }
}
