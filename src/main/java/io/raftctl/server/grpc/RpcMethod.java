package io.raftctl.server.grpc;

import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.TextFormat;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.raftctl.security.ClientRole;
import io.raftctl.server.connection.RequestReports;
import io.raftctl.service.AccessControl;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.Credentials;
import io.raftctl.service.ReplyStream;
import io.raftctl.service.RequestStream;
import io.raftctl.store.request.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A method of gRPC with the role that its clients need, and the code that answers it. etcd's JSON
/// gateway calls the same methods.
///
/// @param role null if the method needs no user
public record RpcMethod<Q, A>(
    MethodDescriptor<Q, A> descriptor, @Nullable ClientRole role, Handler<Q, A> handler) {
  /// Begins a call. An exception from it or from its stream ends the call.
  @FunctionalInterface
  public interface Handler<Q, A> {
    RequestStream<Q> open(Caller caller, ReplyStream<A> client);
  }

  /// Steps that answer a request, and may wait. They are interrupted if the client is gone.
  @FunctionalInterface
  public interface Steps<Q, A> {
    A answer(Caller caller, Q request) throws InterruptedException, StoreException;
  }

  /// Steps that send several replies to one request. They are interrupted if the client is gone.
  @FunctionalInterface
  public interface StreamSteps<Q, A> {
    /// @return the last reply
    A answer(Caller caller, Q request, Sender<A> earlier) throws InterruptedException;
  }

  @FunctionalInterface
  public interface Sender<A> {
    /// Waits until the client has read enough of the earlier replies, and sends this one.
    void send(A reply) throws InterruptedException;
  }

  /// A method with one request and one reply, whose code never waits.
  public static <Q, A> RpcMethod<Q, A> unary(
      MethodDescriptor<Q, A> descriptor,
      @Nullable ClientRole role,
      BiFunction<Caller, Q, CompletableFuture<A>> answer) {
    return new RpcMethod<>(
        descriptor,
        role,
        (caller, client) -> single(client, request -> answer.apply(caller, request), () -> {}));
  }

  /// A method with one request and one reply, whose code runs on a thread of its own.
  public static <Q, A> RpcMethod<Q, A> blocking(
      MethodDescriptor<Q, A> descriptor, @Nullable ClientRole role, Steps<Q, A> steps) {
    return unary(
        descriptor, role, (caller, request) -> Blocking.start(() -> steps.answer(caller, request)));
  }

  /// A method with one request and many replies, whose code runs on a thread of its own.
  public static <Q, A> RpcMethod<Q, A> streaming(
      MethodDescriptor<Q, A> descriptor, ClientRole role, StreamSteps<Q, A> steps) {
    return new RpcMethod<>(
        descriptor,
        role,
        (caller, client) -> {
          Semaphore ready = new Semaphore(0);
          Sender<A> sender =
              reply -> {
                while (!client.isReady()) {
                  ready.acquire();
                }
                client.send(reply);
              };
          return single(
              client,
              request -> Blocking.start(() -> steps.answer(caller, request, sender)),
              ready::release);
        });
  }

  /// The requests of a call that has exactly one.
  ///
  /// @param answer gives the last reply. Its result is cancelled if the client is gone
  public static <Q, A> RequestStream<Q> single(
      ReplyStream<A> client, Function<Q, CompletableFuture<A>> answer, Runnable onReady) {
    return new RequestStream<>() {
      private @Nullable Q request;
      private volatile @Nullable CompletableFuture<A> reply;

      @Override
      public void onRequest(Q next) {
        if (request != null) {
          throw Status.INTERNAL.withDescription("Too many requests").asRuntimeException();
        }
        request = next;
        client.requestNext();
      }

      @Override
      public void onLastRequest() {
        if (request == null) {
          throw Status.INTERNAL
              .withDescription("Half-closed without a request")
              .asRuntimeException();
        }
        CompletableFuture<A> pending = answer.apply(request);
        request = null;
        reply = pending;
        var _ =
            pending.whenComplete((message, failure) -> {
              if (failure == null) {
                client.send(message);
              }
              client.end(failure);
            });
      }

      @Override
      public void onReady() {
        onReady.run();
      }

      @Override
      public void onCancel() {
        CompletableFuture<A> pending = reply;
        if (pending != null) {
          pending.cancel(true);
        }
      }
    };
  }

  /// The same method, for code that may send a [io.raftctl.server.connection.MessageView] in place
  /// of a reply.
  @SuppressWarnings("unchecked") // The APIs encode views themselves.
  public static <Q> MethodDescriptor<Q, Object> withViews(MethodDescriptor<Q, ?> descriptor) {
    return (MethodDescriptor<Q, Object>) descriptor;
  }

  public String name() {
    return descriptor.getFullMethodName();
  }

  /// @throws io.raftctl.service.RequestException if the client may not call this method
  public Caller admit(AccessControl access, Credentials client, ClientApi api) {
    if (role == null) {
      return access.admitWithoutUser(client, api);
    }
    return api != ClientApi.RAFTCTL && !descriptor.getType().clientSendsOneMessage()
        ? access.admitStream(client, role, api)
        : access.admit(client, role, api);
  }

  public RequestReports.Running begin(RequestReports reports, Credentials client) {
    String type =
        switch (descriptor.getType()) {
          case UNARY, UNKNOWN -> "unary";
          case CLIENT_STREAMING -> "client_stream";
          case SERVER_STREAMING -> "server_stream";
          case BIDI_STREAMING -> "bidi_stream";
        };
    return reports.begin(name(), type, client);
  }

  /// Logs a call if it is an act of an operator.
  public void logAct(RequestReports.Running report, Q request) {
    if (role != null && role.isAct() && request instanceof MessageOrBuilder message) {
      // The printer escapes line breaks and other control characters.
      String details = TextFormat.printer().emittingSingleLine(true).printToString(message);
      report.logAct(name(), details.strip());
    }
  }
}
