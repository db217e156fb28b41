package io.raftctl.server.etcd.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Status;
import io.raftctl.server.connection.RequestReports;
import io.raftctl.server.grpc.GrpcProblems;
import io.raftctl.server.grpc.RpcMethod;
import io.raftctl.server.http.ResponseBody;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.ReplyStream;
import io.raftctl.service.RequestStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Takes the replies of a method, and makes the HTTP response. A stream has a line for each reply.
final class JsonReplies<A> implements ReplyStream<A> {
  /// A stream pauses while this many replies wait for the client.
  private static final int WAITING_MAX = 4;

  /// A line of a stream. Its text is made right before it is sent, because it may be very long.
  private interface Line {
    /// Writes the whole line at once, so that it is one chunk of HTTP, as in etcd.
    void writeTo(OutputStream body) throws IOException;
  }

  private static final Line END = _ -> {};

  private final boolean isStream;
  private final RequestReports.Running report;
  private final Consumer<ReplyStream<A>> onEnd;
  private final CompletableFuture<RouteResponse> response = new CompletableFuture<>();

  /// The lines that are not sent yet, and [#END].
  private final BlockingQueue<Line> lines = new LinkedBlockingQueue<>();

  private volatile @Nullable RequestStream<?> requests;
  private volatile boolean hasEnded;

  /// The service also pauses while a long reply is not sent.
  private final AtomicInteger longLines = new AtomicInteger();

  /// @param isStream whether the method may send several replies
  JsonReplies(boolean isStream, RequestReports.Running report, Consumer<ReplyStream<A>> onEnd) {
    this.onEnd = onEnd;
    this.report = report;
    this.isStream = isStream;
  }

  /// Passes all requests to the method, and returns the response to them.
  <Q> CompletableFuture<RouteResponse> call(RpcMethod<Q, A> method, Caller caller, List<Q> all) {
    try {
      RequestStream<Q> opened = method.handler().open(caller, this);
      requests = opened;
      all.forEach(opened::onRequest);
      opened.onLastRequest();
    } catch (RuntimeException refusal) {
      end(refusal);
    }
    return response;
  }

  /// Tells the method that the client is gone.
  void cancel() {
    report.end(GrpcProblems.label(Status.Code.CANCELLED), null);
    hasEnded = true;
    onEnd.accept(this);
    lines.add(END);
    RequestStream<?> opened = requests;
    if (opened != null) {
      opened.onCancel();
    }
  }

  /// All requests are there from the beginning.
  @Override
  public void requestNext() {}

  @Override
  public boolean isReady() {
    return lines.size() < WAITING_MAX && longLines.get() == 0;
  }

  @Override
  public void send(A reply) {
    if (hasEnded) {
      return;
    }
    if (isStream) {
      longLines.addAndGet(JsonMessages.isShort(reply) ? 0 : 1);
      lines.add(body -> writeResult(reply, body));
      respondWithLines(200);
    } else {
      response.complete(single(reply));
    }
  }

  @Override
  public void end(@Nullable Throwable failure) {
    if (hasEnded) {
      return;
    }
    hasEnded = true;
    Status status =
        failure == null ? Status.OK : GrpcProblems.encode(failure, ClientApi.HTTP).getStatus();
    report.end(GrpcProblems.label(status.getCode()), failure);
    if (isStream) {
      if (failure != null) {
        lines.add(body -> body.write(JsonErrors.line(status).getBytes(UTF_8)));
      }
      lines.add(END);
      respondWithLines(JsonErrors.httpStatus(status.getCode()));
    } else if (failure != null) {
      response.complete(JsonErrors.response(status));
    }
  }

  /// The response to a call with one reply. The text of a long reply is printed into the
  /// connection, because its copies could fill the heap.
  private static RouteResponse single(Object reply) {
    if (JsonMessages.isShort(reply)) {
      StringBuilder text = new StringBuilder();
      try {
        JsonMessages.print(reply, text);
      } catch (IOException e) {
        throw new AssertionError("printing fails only for messages that contain an Any", e);
      }
      return RouteResponse.json(200, text.toString());
    }
    return RouteResponse.inPieces(
        "application/json",
        0,
        target -> {
          Writer body = ResponseBody.textWriter(target);
          JsonMessages.print(reply, body);
          body.append('\n').flush();
        });
  }

  /// A long line is printed twice: first for its length, then into the connection.
  private void writeResult(Object result, OutputStream body) throws IOException {
    if (JsonMessages.isShort(result)) {
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      printLine(result, line);
      line.writeTo(body);
      return;
    }
    ByteCount length = new ByteCount();
    printLine(result, length);
    ResponseBody.beginChunk(body, length.bytes);
    printLine(result, body);
    longLines.decrementAndGet();
  }

  private static void printLine(Object result, OutputStream target) throws IOException {
    Writer text = new OutputStreamWriter(target, UTF_8);
    text.write("{\"result\":");
    JsonMessages.print(result, text);
    text.append("}\n").flush();
  }

  private static final class ByteCount extends OutputStream {
    long bytes;

    @Override
    public void write(int b) {
      bytes++;
    }

    @Override
    public void write(byte[] all, int from, int length) {
      bytes += length;
    }
  }

  private void respondWithLines(int status) {
    if (!response.isDone()) {
      response.complete(RouteResponse.streamed(status, "application/json", this::writeLines));
    }
  }

  private void writeLines(OutputStream target) throws IOException, InterruptedException {
    try {
      for (Line line = lines.take(); !line.equals(END); line = lines.take()) {
        line.writeTo(target);
        RequestStream<?> opened = requests;
        if (lines.isEmpty() && opened != null) {
          opened.onReady();
        }
      }
    } finally {
      cancel();
    }
  }
}
