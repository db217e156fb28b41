package io.raftctl.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.raftctl.api.Problem;
import io.raftctl.node.Cancellation;
import io.raftctl.server.connection.Connection;
import io.raftctl.server.connection.Connections;
import io.raftctl.server.connection.PieceSender;
import io.raftctl.service.RequestException;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.budget.Budget.Hold;
import io.raftctl.service.budget.RequestMemory;
import io.raftctl.service.budget.Share;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One HTTP request with its response, over HTTP/1.1 or HTTP/2. Only the thread that serves the
/// connection uses the fields.
///
/// The body of the request has a deadline, and so has each piece of the response: a slow client
/// gets the whole response, but a client that does not read loses it.
@SuppressWarnings("FutureReturnValueIgnored") // A write that fails ends the exchange.
final class RouteExchange {
  /// The limit for all headers of a request. Proxies add many, such as those for tracing.
  static final int HEAD_BYTES_MAX = 64 << 10;

  /// The time for which the rest of a refused request is read and dropped. The client would lose
  /// the response if the node stopped reading while it sends.
  static final Duration DISCARD_MAX = Duration.ofSeconds(5);

  private static final Duration BODY_MAX = Duration.ofSeconds(30);
  private static final Duration WRITE_MAX = Duration.ofSeconds(30);
  private static final byte[] NO_BYTES = {};

  /// The part of an exchange that depends on the version of HTTP.
  interface Wire {
    Channel channel();

    boolean isOpen();

    /// Holds back the rest of the body, or lets it come again.
    void setPaused(boolean isPaused);

    /// The body has its memory, so a client that has asked may send it.
    void sendContinue();

    /// The request is complete, and goes to its route.
    void onDispatch();

    /// The response may take very long, so a client that only may have left counts as gone.
    void onLongAnswer();

    /// Sends a whole response, and drops the rest of the request.
    void refuse(HttpResponse head, byte[] body);

    /// @return whether the body is to be written in the chunks of HTTP/1.1
    boolean writeHead(HttpResponse head, boolean isStreamed);

    ChannelFuture writeBody(ByteBuf piece);

    ChannelFuture writeLast(ByteBuf rest);

    void onAnswered();

    /// Ends the exchange so that the client sees that the response is incomplete.
    void abort();
  }

  private enum Step {
    READING,
    ANSWERING,
    ENDED
  }

  private final Routes routes;
  private final Connection connection;
  private final Wire wire;
  private final PieceSender sender;
  private final Cancellation cancellation = new Cancellation();
  private final RequestMemory memory;
  private final RequestBody body;

  private Step step = Step.READING;
  private @Nullable RouteRequest request;
  private boolean isComplete;
  private boolean hasPlace;
  private boolean isLongAnswer;

  /// Whether the response may go on without end, or may wait for other clients.
  private boolean isEndless;

  /// The second of the last data, or of the beginning or the end of a wait for memory.
  private int receivedSecond;

  private @Nullable Hold streamMemory;
  private @Nullable Future<?> deadline;
  private Runnable disconnected = () -> {};

  RouteExchange(Routes routes, Connection connection, Wire wire) {
    this.routes = routes;
    this.connection = connection;
    this.wire = wire;
    this.sender = new PieceSender(connection);
    this.memory = new RequestMemory(connection.account());
    this.body = new RequestBody(connection.account(), routes.commandBytesMax());
  }

  Cancellation cancellation() {
    return cancellation;
  }

  boolean isLongAnswer() {
    return isLongAnswer;
  }

  /// Whether the request is in progress, and gets its whole response soon.
  boolean endsSoon() {
    return step != Step.ENDED && !isEndless;
  }

  /// Checks the client and the budget before any of the body is kept.
  void begin(HttpRequest head, boolean hasBody) {
    receivedSecond = connection.second();
    abortAfter(BODY_MAX);
    hasPlace = connection.findPlace();
    long length;
    try {
      length = HttpUtil.getContentLength(head, 0L);
      request =
          RouteRequest.of(
              head,
              PortTls.session(wire.channel().pipeline()) != null,
              RequestClient.of(wire.channel(), head.headers()),
              (action, endsSoon) -> connection.execute(() -> watch(action, endsSoon)));
    } catch (IllegalArgumentException malformed) {
      refuse(HttpProblems.MALFORMED);
      return;
    }
    if (!body.allows(length)) {
      refuse(Problem.tooLarge(routes.commandBytesMax()));
      return;
    }
    RouteResponse denied = hasBody ? routes.refuseHead(request) : null;
    if (denied != null) {
      refuse(denied);
    } else if (!body.reserve(length, () -> connection.execute(this::granted))) {
      refuse(HttpProblems.BUSY);
    } else if (body.isWaiting()) {
      wire.setPaused(true);
    } else {
      wire.sendContinue();
    }
  }

  private void granted() {
    if (step == Step.READING) {
      body.endWait();
      receivedSecond = connection.second();
      wire.sendContinue();
      wire.setPaused(false);
      dispatchIfReady();
    }
  }

  /// Takes the next part of the body.
  void take(ByteBuf data, boolean isLast) {
    if (step != Step.READING) {
      return;
    }
    if (!body.allows(data.readableBytes())) {
      refuse(Problem.tooLarge(routes.commandBytesMax()));
    } else if (!body.add(data)) {
      refuse(HttpProblems.BUSY);
    } else {
      receivedSecond = body.isWaiting() ? receivedSecond : connection.second();
      isComplete = isLast;
      dispatchIfReady();
    }
  }

  private void dispatchIfReady() {
    if (isComplete && !body.isWaiting() && request != null) {
      step = Step.ANSWERING;
      cancelDeadline();
      wire.onDispatch();
      routes.handle(
          request.with(body.takeBytes(), memory, cancellation),
          response -> connection.execute(() -> answer(response)));
    }
  }

  void endIfStalled() {
    if (sender.hasStalled(false)) {
      wire.abort();
    } else if (step == Step.READING
        && (body.isWaiting()
            ? connection.second() - receivedSecond > Connections.QUEUE_SECONDS_MAX
            : connection.isInTheWay(receivedSecond))) {
      refuse(HttpProblems.BUSY);
    }
  }

  private void watch(Runnable onDisconnect, boolean endsSoon) {
    if (step == Step.ANSWERING) {
      disconnected = onDisconnect;
      isLongAnswer = true;
      isEndless = !endsSoon;
      wire.onLongAnswer();
    } else {
      onDisconnect.run();
    }
  }

  private void answer(RouteResponse response) {
    body.close();
    RouteResponse.Stream stream = response.stream();
    if (stream != null) {
      isEndless |= !isLongAnswer && response.mayBeEndless(); // A long answer has said it itself.
      awaitMemory(response, stream);
    } else if (wire.isOpen()) {
      disconnected = () -> {};
      var _ = wire.writeHead(head(response), false);
      finish(isHead() ? NO_BYTES : response.body());
    }
  }

  private boolean isHead() {
    return request != null && request.method().equals("HEAD");
  }

  private void awaitMemory(RouteResponse response, RouteResponse.Stream stream) {
    Runnable start = () -> startStream(response, stream);
    RouteResponse.Memory needed = response.memory();
    if (needed == null || !wire.isOpen() || memory.hasRead()) {
      start.run();
    } else if (needed.share() == Share.READS) {
      var _ = memory.awaitRead(needed.bytes()).thenRunAsync(start, connection::execute);
    } else {
      streamMemory = hasPlace ? connection.account().tryTake(needed.share(), needed.bytes()) : null;
      if (streamMemory != null) {
        start.run();
      } else {
        stream.close();
        disconnected.run();
        answer(routes.refusal(new RequestException(HttpProblems.BUSY)));
      }
    }
  }

  private void startStream(RouteResponse response, RouteResponse.Stream stream) {
    if (!wire.isOpen()) {
      stream.close();
      return;
    }
    boolean isChunked = wire.writeHead(head(response), true);
    if (isHead()) {
      stream.close();
      finish(NO_BYTES);
    } else {
      StreamedBody target = new StreamedBody(wire, sender, isChunked);
      Thread.ofVirtual().name("stream").start(() -> stream(stream, target));
    }
  }

  /// Writes a body piece by piece, on a thread of its own.
  private void stream(RouteResponse.Stream stream, StreamedBody target) {
    Runnable end;
    try {
      stream.writeTo(target);
      end = () -> finish(NO_BYTES);
    } catch (IOException | InterruptedException | RuntimeException e) {
      end = wire::abort;
    }
    connection.execute(end);
  }

  /// Writes the rest of a body. A short one needs no memory of the budget, so that probes are
  /// always answered.
  private void finish(byte[] rest) {
    if (!wire.isOpen()) {
      return;
    }
    ByteBuf data = Unpooled.wrappedBuffer(rest);
    if (rest.length > Budget.SMALL_BYTES) {
      sender.send(
          new BodyPieces(
              data, wire::writeBody, isSent -> abortUnless(isSent, () -> finish(NO_BYTES))));
      return;
    }
    abortAfter(WRITE_MAX);
    wire.writeLast(data).addListener(written -> abortUnless(written.isSuccess(), this::answered));
  }

  private void abortUnless(boolean isSent, Runnable next) {
    if (isSent) {
      next.run();
    } else {
      wire.abort();
    }
  }

  private void answered() {
    disconnected = () -> {};
    close();
    wire.onAnswered();
  }

  /// Answers without handling the request.
  void refuse(Problem reason) {
    RequestException refusal = new RequestException(reason);
    refuse(request == null ? routes.refusal(refusal) : routes.refusal(request, refusal));
  }

  private void refuse(RouteResponse response) {
    close();
    wire.refuse(head(response), isHead() ? NO_BYTES : response.body());
  }

  private static HttpResponse head(RouteResponse response) {
    HttpResponse head =
        new DefaultHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()));
    if (response.status() != HttpResponseStatus.NO_CONTENT.code()) {
      head.headers().set(HttpHeaderNames.CONTENT_TYPE, response.contentType());
      if (response.stream() == null
          && response.status() != HttpResponseStatus.NOT_MODIFIED.code()) {
        head.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, response.body().length);
      }
    }
    response.headers().forEach((name, value) -> head.headers().set(name, value));
    if (response.contentType().equals(RouteResponse.HTML)) {
      // A site that shows the page inside its own could make a visitor click on buttons in it.
      head.headers().set(HttpHeaderNames.CONTENT_SECURITY_POLICY, "frame-ancestors 'none'");
    }
    return head;
  }

  /// Returns all memory, and cancels a request that is still in progress. Repeating it is safe.
  void close() {
    step = Step.ENDED;
    cancellation.cancel();
    cancelDeadline();
    body.close();
    memory.close();
    if (streamMemory != null) {
      streamMemory.close();
    }
    Runnable gone = disconnected;
    disconnected = () -> {};
    gone.run();
    sender.abort();
  }

  private void abortAfter(Duration time) {
    cancelDeadline();
    deadline =
        wire.channel().eventLoop().schedule(wire::abort, time.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void cancelDeadline() {
    if (deadline != null) {
      deadline.cancel(false);
      deadline = null;
    }
  }
}
