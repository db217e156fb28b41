package io.raftctl.server.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftctl.node.Cancellation;
import io.raftctl.node.Node;
import io.raftctl.server.connection.GuardedCall;
import io.raftctl.server.connection.RequestReports;
import io.raftctl.service.AccessControl;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.Credentials;
import io.raftctl.service.ReplyStream;
import io.raftctl.service.RequestException;
import io.raftctl.service.RequestStream;
import io.raftctl.service.budget.RequestMemory;
import io.raftctl.service.peers.PeerAdmission;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves [RpcMethod]s on one port: it makes a [Caller] from the headers of each call, and a status
/// from each problem.
public final class GrpcApi {
  private final Node node;
  private final AccessControl access;
  private final boolean onlyMembers;
  private final LeaderRequirement requirement;
  private final RequestReports reports;

  /// @param onlyMembers whether to refuse calls that no node has sent
  public GrpcApi(
      Node node,
      AccessControl access,
      boolean onlyMembers,
      LeaderRequirement requirement,
      RequestReports reports) {
    this.node = node;
    this.access = access;
    this.onlyMembers = onlyMembers;
    this.requirement = requirement;
    this.reports = reports;
  }

  /// The services of the methods. gRPC answers their other methods with `UNIMPLEMENTED`.
  public List<ServerServiceDefinition> bind(List<RpcMethod<?, ?>> methods, ClientApi api) {
    Map<String, List<RpcMethod<?, ?>>> services = new LinkedHashMap<>();
    for (RpcMethod<?, ?> method : methods) {
      services
          .computeIfAbsent(method.descriptor().getServiceName(), _ -> new ArrayList<>())
          .add(method);
    }
    List<ServerServiceDefinition> bound = new ArrayList<>();
    services.forEach((name, own) -> {
      ServiceDescriptor.Builder described =
          ServiceDescriptor.newBuilder(name)
              .setSchemaDescriptor(own.getFirst().descriptor().getSchemaDescriptor());
      own.forEach(method -> described.addMethod(method.descriptor()));
      ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(described.build());
      own.forEach(method -> service.addMethod(definition(method, api)));
      bound.add(service.build());
    });
    return bound;
  }

  /// A service with handlers of its own, for all clients that the port admits.
  ///
  /// @param isForNodes whether only nodes call it. They have certificates, so tokens are ignored
  public ServerServiceDefinition guard(ServerServiceDefinition service, boolean isForNodes) {
    return ServerInterceptors.intercept(
        service,
        new ServerInterceptor() {
          @Override
          public <Q, A> ServerCall.Listener<Q> interceptCall(
              ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            try {
              Credentials client = CallHeaders.credentials(call, headers);
              if (isForNodes) {
                access.requireCertificate(client);
              } else {
                var _ = access.admitWithoutUser(client, ClientApi.RAFTCTL);
              }
            } catch (RequestException refusal) {
              close(call, GrpcProblems.encode(refusal, ClientApi.RAFTCTL));
              return new ServerCall.Listener<>() {};
            }
            return next.startCall(call, headers);
          }
        });
  }

  private <Q, A> ServerMethodDefinition<Q, A> definition(RpcMethod<Q, A> method, ClientApi api) {
    return ServerMethodDefinition.create(
        method.descriptor(), (call, headers) -> start(method, api, call, headers));
  }

  private <Q, A> ServerCall.Listener<Q> start(
      RpcMethod<Q, A> method, ClientApi api, ServerCall<Q, A> call, Metadata headers) {
    Credentials client = CallHeaders.credentials(call, headers);
    RequestReports.Running report = method.begin(reports, client);
    GuardedCall<?, ?> guarded = call instanceof GuardedCall<?, ?> it ? it : null;
    Cancellation cancellation = guarded == null ? new Cancellation() : guarded.cancellation();
    Replies<A> replies = new Replies<>(call, api, headers, report, cancellation);
    try {
      if (onlyMembers && !CallHeaders.isFromMember(headers)) {
        throw RequestException.onlyMembers();
      }
      PeerAdmission.requireSameHistory(node, CallHeaders.history(headers));
      Caller caller =
          CallHeaders.read(report.admitted(method.admit(access, client, api)), headers)
              .withMemory(guarded == null ? RequestMemory.UNLIMITED : guarded.memory())
              .withCancellation(cancellation);
      boolean needsLeader = CallHeaders.requiresLeader(headers);
      if (needsLeader) {
        requirement.check();
      }
      RequestStream<Q> requests = method.handler().open(caller, replies);
      if (needsLeader && !method.descriptor().getType().serverSendsOneMessage()) {
        requirement.add(replies);
      }
      call.request(1);
      return listener(requests, replies, request -> method.logAct(report, request));
    } catch (RuntimeException refusal) {
      replies.end(refusal);
      return new ServerCall.Listener<>() {};
    }
  }

  /// Passes the events of a call on. Only the thread that serves the sockets calls it.
  private <Q> ServerCall.Listener<Q> listener(
      RequestStream<Q> requests, Replies<?> replies, Consumer<Q> log) {
    return new ServerCall.Listener<>() {

      @Override
      public void onMessage(Q request) {
        try {
          log.accept(request);
          requests.onRequest(request);
        } catch (RuntimeException refusal) {
          replies.end(refusal);
        }
      }

      @Override
      public void onHalfClose() {
        try {
          if (!replies.hasEnded) {
            requests.onLastRequest();
          }
        } catch (RuntimeException refusal) {
          replies.end(refusal);
        }
      }

      @Override
      public void onReady() {
        requests.onReady();
      }

      @Override
      public void onCancel() {
        replies.abandon();
        onComplete();
      }

      // The stream may not know of the end, if an exception or the LeaderRequirement caused it.
      @Override
      public void onComplete() {
        requirement.remove(replies);
        requests.onCancel();
      }
    };
  }

  private static void close(ServerCall<?, ?> call, StatusRuntimeException error) {
    Metadata trailers = Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new);
    call.close(error.getStatus(), trailers);
  }

  private static final class Replies<A> implements ReplyStream<A> {
    private final ServerCall<?, A> call;
    private final ClientApi api;
    private final Metadata headers;
    private final RequestReports.Running report;
    private final Cancellation cancellation;
    private boolean hasHeaders;
    private volatile boolean hasEnded;

    Replies(
        ServerCall<?, A> call,
        ClientApi api,
        Metadata headers,
        RequestReports.Running report,
        Cancellation cancellation) {
      this.cancellation = cancellation;
      this.report = report;
      this.call = call;
      this.headers = headers;
      this.api = api;
    }

    @Override
    public boolean isReady() {
      return call.isReady();
    }

    @Override
    public void requestNext() {
      call.request(1);
    }

    @Override
    public synchronized void send(A reply) {
      if (hasEnded) {
        return;
      }
      if (!hasHeaders) {
        hasHeaders = true;
        call.sendHeaders(new Metadata());
      }
      call.sendMessage(reply);
    }

    @Override
    public synchronized void end(@Nullable Throwable failure) {
      if (hasEnded) {
        return;
      }
      hasEnded = true;
      if (failure == null) {
        report(Status.Code.OK, null);
        call.close(Status.OK, new Metadata());
      } else {
        StatusRuntimeException error =
            cancellation.isPastDeadline()
                ? GuardedCall.PAST_DEADLINE.asRuntimeException()
                : GrpcProblems.encode(failure, api, CallHeaders.isRecentEtcd(headers));
        report(error.getStatus().getCode(), failure);
        close(call, error);
      }
    }

    private void report(Status.Code code, @Nullable Throwable failure) {
      report.end(GrpcProblems.label(code), failure);
    }

    void abandon() {
      synchronized (this) {
        hasEnded = true;
        report(call instanceof GuardedCall<?, ?> it ? it.abortCode() : Status.Code.CANCELLED, null);
      }
      cancellation.cancel();
    }
  }
}
