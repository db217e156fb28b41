package io.raftctl.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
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
import io.raftctl.api.Problem;
import io.raftctl.node.Cancellation;
import io.raftctl.server.connection.Connection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One connection of HTTP/1.1. It runs one [RouteExchange] after the other. Only the thread that
/// serves the connection uses the fields.
@SuppressWarnings("FutureReturnValueIgnored") // A write or close that fails ends the connection.
final class HttpConnection extends ChannelDuplexHandler
    implements RouteExchange.Wire, Connection.Protocol {
  private static final int LINE_BYTES_MAX = 4096;
  private static final int CHUNK_BYTES_MAX = 8192;

  private static final Duration HEAD_MAX = Duration.ofSeconds(10);
  private static final Duration IDLE_MAX = Duration.ofSeconds(60);

  /// A client such as `nc` closes its sending side within this time after its request, and still
  /// reads. Nothing tells it from a client that has left.
  private static final Duration HALF_CLOSE_MAX = Duration.ofMillis(100);

  /// The time in which the first attempt of such a request may still leave the node.
  private static final Duration FIRST_ATTEMPT_MAX = Duration.ofSeconds(1);

  private final Routes routes;
  private final Connection connection;

  @SuppressWarnings("NullAway.Init") // Netty calls `handlerAdded` before all other methods.
  private ChannelHandlerContext ctx;

  private Step step = Step.READING;

  /// The data that the client sent before it had its answer.
  private final Queue<Object> early = new ArrayDeque<>();

  /// Both are null between two requests.
  private @Nullable HttpRequest head;

  private @Nullable RouteExchange exchange;

  /// Whether the client sends more of the current request, up to a known end.
  private boolean restFollows;

  /// Whether the connection takes another request after the current one.
  private boolean keepAlive;

  /// The time at which the node had begun to work on the request.
  private long dispatchedNanos;

  private boolean isStreamed;
  private boolean hasInputEnded;
  private @Nullable Future<?> deadline;

  private enum Step {
    READING,
    ANSWERING,
    DISCARDING
  }

  private HttpConnection(Routes routes, Connection connection) {
    this.routes = routes;
    this.connection = connection;
  }

  /// Adds the handlers for HTTP/1.1 at the end of a connection's pipeline.
  static void addTo(ChannelPipeline pipeline, Routes routes, Connection connection) {
    pipeline.addLast(
        new HttpServerCodec(LINE_BYTES_MAX, RouteExchange.HEAD_BYTES_MAX, CHUNK_BYTES_MAX),
        new HttpConnection(routes, connection));
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    this.ctx = ctx;
    closeAfter(HEAD_MAX);
    connection.speak(this);
  }

  @Override
  public void endStalled() {
    if (exchange != null) {
      exchange.endIfStalled();
    }
  }

  @Override
  public void refuseNewRequests() {
    keepAlive = false;
    if (exchange == null) {
      ctx.close();
    }
  }

  @Override
  public boolean hasShortRequest() {
    return exchange != null && exchange.endsSoon();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    cancelDeadline();
    early.forEach(ReferenceCountUtil::release);
    early.clear();
    if (exchange != null) {
      exchange.close();
    }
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
        refuseUnreadable(encoded ? HttpProblems.ENCODED : HttpProblems.MALFORMED);
      } else if (message instanceof HttpRequest request) {
        begin(request);
      } else if (message instanceof HttpContent content && exchange != null) {
        restFollows = !(content instanceof LastHttpContent);
        exchange.take(content.content(), !restFollows);
        dispatchedNanos = System.nanoTime();
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private void begin(HttpRequest request) {
    head = request;
    cancelDeadline();
    if (request.protocolVersion().majorVersion() != 1) {
      refuseUnreadable(HttpProblems.MALFORMED);
    } else if (isEncoded(request)) {
      refuseUnreadable(HttpProblems.ENCODED);
    } else {
      restFollows = !HttpUtil.is100ContinueExpected(request);
      keepAlive = HttpUtil.isKeepAlive(request);
      exchange = new RouteExchange(routes, connection, this);
      exchange.begin(
          request,
          HttpUtil.getContentLength(request, 0L) > 0
              || HttpUtil.isTransferEncodingChunked(request));
      connection.setBusy(true);
    }
  }

  private static boolean isEncoded(HttpRequest request) {
    List<String> encodings = request.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING);
    return !encodings.isEmpty()
        && !(encodings.size() == 1 && encodings.getFirst().equalsIgnoreCase("chunked"));
  }

  /// The end of such a request is unknown.
  private void refuseUnreadable(Problem reason) {
    restFollows = false;
    exchange = exchange == null ? new RouteExchange(routes, connection, this) : exchange;
    exchange.refuse(reason);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
    if (event instanceof ChannelInputShutdownEvent) {
      endInput();
    } else {
      super.userEventTriggered(ctx, event);
    }
  }

  /// The client has left, or has closed only its sending side. It gets the response in any case.
  private void endInput() {
    hasInputEnded = true;
    if (step != Step.ANSWERING || exchange == null || exchange.isLongAnswer() || head == null) {
      ctx.close();
    } else if (!head.method().equals(HttpMethod.GET)) {
      Cancellation cancellation = exchange.cancellation();
      if (System.nanoTime() - dispatchedNanos > HALF_CLOSE_MAX.toNanos()) {
        cancellation.cancel();
      } else {
        cancellation.forbidRetries();
        ctx.executor()
            .schedule(cancellation::cancel, FIRST_ATTEMPT_MAX.toNanos(), TimeUnit.NANOSECONDS);
      }
    }
  }

  @Override
  public Channel channel() {
    return ctx.channel();
  }

  @Override
  public boolean isOpen() {
    return ctx.channel().isActive();
  }

  @Override
  public void setPaused(boolean isPaused) {
    ctx.channel().config().setAutoRead(!isPaused);
  }

  @Override
  public void sendContinue() {
    if (head != null && HttpUtil.is100ContinueExpected(head)) {
      restFollows = true;
      ctx.writeAndFlush(
          new DefaultFullHttpResponse(
              HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
    }
  }

  /// Reading goes on, because Netty notices only then that the client has left.
  @Override
  public void onDispatch() {
    step = Step.ANSWERING;
    ctx.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
  }

  @Override
  public void onLongAnswer() {

    if (hasInputEnded) {
      ctx.close();
    }
  }

  /// No more requests are read from this connection.
  @Override
  public void refuse(HttpResponse response, byte[] body) {
    step = Step.DISCARDING;
    keepAlive = false;
    setPaused(false);
    closeAfter(RouteExchange.DISCARD_MAX);
    var _ = writeHead(response, false);
    ChannelFuture written = writeLast(Unpooled.wrappedBuffer(body));
    if (!restFollows) {
      written.addListener(ChannelFutureListener.CLOSE);
    }
  }

  @Override
  public boolean writeHead(HttpResponse response, boolean streams) {
    isStreamed = streams;
    boolean isChunked =
        streams && head != null && head.protocolVersion().equals(HttpVersion.HTTP_1_1);
    // HTTP/1.0 has no chunks, so there the end of the connection marks the end of the body.
    keepAlive &= isChunked || !streams;
    response.headers().set(HttpHeaderNames.CONNECTION, keepAlive ? "keep-alive" : "close");
    HttpUtil.setTransferEncodingChunked(response, isChunked);
    ctx.write(response);
    if (streams) {
      ctx.flush();
    }
    return isChunked;
  }

  /// The codec would make a chunk of each piece, so the pieces of a [StreamedBody] bypass it.
  @Override
  public ChannelFuture writeBody(ByteBuf piece) {
    ChannelHandlerContext codec = isStreamed ? ctx.pipeline().context(HttpServerCodec.class) : null;
    return codec == null
        ? ctx.writeAndFlush(new DefaultHttpContent(piece))
        : codec.writeAndFlush(piece);
  }

  @Override
  public ChannelFuture writeLast(ByteBuf rest) {
    return ctx.writeAndFlush(new DefaultLastHttpContent(rest));
  }

  /// Reads the next request, or closes the connection.
  @Override
  public void onAnswered() {
    if (!keepAlive) {
      ctx.close();
      return;
    }
    step = Step.READING;
    head = null;
    exchange = null;

    connection.setBusy(false);
    closeAfter(IDLE_MAX);
    ctx.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
    setPaused(false);
    while (step != Step.ANSWERING && !early.isEmpty()) {
      accept(early.remove());
    }
    if (!early.isEmpty()) {
      setPaused(true);
    } else if (hasInputEnded) {
      endInput();
    }
  }

  @Override
  public void abort() {
    ctx.close();
  }

  private void closeAfter(Duration time) {
    cancelDeadline();
    deadline = ctx.executor().schedule(this::abort, time.toNanos(), TimeUnit.NANOSECONDS);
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
