package io.raftctl.server.etcd.json;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.RequestException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/// A call of a service, with an HTTP response for its replies. A stream has a line for each reply.
///
/// The service calls the methods of [ServerCall] on any thread, as it does for gRPC.
final class JsonCall<Q extends Message, A extends Message> extends ServerCall<Q, A> {
  /// The service pauses a stream while this many replies wait for the client.
  private static final int WAITING_MAX = 8;

  /// A line of a stream. Its text is made right before it is sent, because it may be very long.
  private interface Line {
    /// Writes the whole line at once, so that it is one chunk of HTTP, as in etcd.
    void writeTo(OutputStream body) throws IOException;
  }

  private static final Line END = _ -> {};

  private final ServerMethodDefinition<Q, A> method;
  private final Consumer<RouteResponse> response;

  /// The lines that are not sent yet, and [#END].
  private final BlockingQueue<Line> lines = new LinkedBlockingQueue<>();

  /// Guards the calls of the listener, because they must not overlap. The service may hold locks of
  /// its own when it calls this object. To avoid a deadlock, the listener is never called while the
  /// monitor of this object is held, and [#close] does not wait for `turn`.
  private final Object turn = new Object();

  private Listener<Q> service = new Listener<>() {};

  // The fields below are guarded by this object.

  private RouteResponse reply = RouteResponse.json(200, "{}");
  private boolean responded;
  private boolean closed;

  /// @param response takes the response, once
  JsonCall(ServerMethodDefinition<Q, A> method, Consumer<RouteResponse> response) {
    this.method = method;
    this.response = response;
  }

  void start(List<Q> requests) {
    synchronized (turn) {
      try {
        service = method.getServerCallHandler().startCall(this, new Metadata());
        requests.forEach(service::onMessage);
        service.onHalfClose();
      } catch (RuntimeException e) {
        close(RequestException.failed(e).toException().getStatus(), new Metadata());
        throw e; // The thread prints it.
      }
    }
  }

  /// Tells the service that the client is gone.
  void cancel() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    lines.add(END);
    synchronized (turn) {
      service.onCancel();
    }
  }

  private boolean isStream() {
    return !method.getMethodDescriptor().getType().serverSendsOneMessage();
  }

  /// All requests are there from the beginning.
  @Override
  public void request(int messages) {}

  @Override
  public void sendHeaders(Metadata headers) {}

  /// @throws StatusRuntimeException if the reply is too long
  @Override
  public synchronized void sendMessage(A message) {
    if (closed) {
      return;
    }
    if (isStream()) {
      lines.add(body -> writeResult(message, body));
      respondWithLines(200);
    } else {
      reply = JsonReply.of(message);
    }
  }

  private static void writeResult(Message result, OutputStream body) throws IOException {
    // Base64 makes values a third longer.
    ByteArrayOutputStream line = new ByteArrayOutputStream(result.getSerializedSize() / 2 * 3);
    Writer text = JsonReply.writer(line);
    text.write("{\"result\":");
    JsonMessages.print(result, text);
    text.append("}\n").flush();
    line.writeTo(body);
  }

  private void respondWithLines(int status) {
    if (!responded) {
      responded = true;
      response.accept(RouteResponse.streamed(status, "application/json", this::writeLines));
    }
  }

  private void writeLines(OutputStream target) throws IOException {
    try {
      for (Line line = lines.take(); !line.equals(END); line = lines.take()) {
        line.writeTo(target);
        if (lines.isEmpty()) {
          continueService();
        }
      }
    } catch (InterruptedException e) {
      throw new IOException("interrupted", e);
    } finally {
      cancel();
    }
  }

  private void continueService() {
    synchronized (turn) {
      if (!isCancelled()) {
        service.onReady();
      }
    }
  }

  @Override
  public boolean isReady() {
    return lines.size() < WAITING_MAX;
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    if (closed) {
      return;
    }
    closed = true;
    if (!isStream()) {
      response.accept(status.isOk() ? reply : JsonErrors.response(status));
    } else {
      if (!status.isOk()) {
        lines.add(body -> body.write(JsonErrors.line(status).getBytes(StandardCharsets.UTF_8)));
      }
      lines.add(END);
      respondWithLines(JsonErrors.httpStatus(status.getCode()));
    }
    Thread.ofVirtual().name("complete").start(this::complete);
  }

  private void complete() {
    synchronized (turn) {
      service.onComplete();
    }
  }

  @Override
  public synchronized boolean isCancelled() {
    return closed;
  }

  @Override
  public MethodDescriptor<Q, A> getMethodDescriptor() {
    return method.getMethodDescriptor();
  }
}
