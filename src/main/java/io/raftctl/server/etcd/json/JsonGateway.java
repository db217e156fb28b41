package io.raftctl.server.etcd.json;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftctl.api.ErrorCode;
import io.raftctl.node.Cancellation;
import io.raftctl.server.connection.GrpcMethods;
import io.raftctl.server.connection.GrpcTimeout;
import io.raftctl.server.connection.GuardedCall;
import io.raftctl.server.connection.RequestReports;
import io.raftctl.server.grpc.GrpcProblems;
import io.raftctl.server.grpc.LeaderRequirement;
import io.raftctl.server.grpc.RpcMethod;
import io.raftctl.server.http.HttpProblems;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.AccessControl;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.RequestException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Answers the routes below `/v3`, and those below `/v3beta`, which etcd 3.4 serves too.
public final class JsonGateway {
  private static final Map<String, String> METHODS =
      Map.ofEntries(
          Map.entry("/v3/kv/range", "etcdserverpb.KV/Range"),
          Map.entry("/v3/kv/put", "etcdserverpb.KV/Put"),
          Map.entry("/v3/kv/deleterange", "etcdserverpb.KV/DeleteRange"),
          Map.entry("/v3/kv/txn", "etcdserverpb.KV/Txn"),
          Map.entry("/v3/kv/compaction", "etcdserverpb.KV/Compact"),
          Map.entry("/v3/watch", "etcdserverpb.Watch/Watch"),
          Map.entry("/v3/lease/grant", "etcdserverpb.Lease/LeaseGrant"),
          Map.entry("/v3/lease/revoke", "etcdserverpb.Lease/LeaseRevoke"),
          Map.entry("/v3/kv/lease/revoke", "etcdserverpb.Lease/LeaseRevoke"),
          Map.entry("/v3/lease/keepalive", "etcdserverpb.Lease/LeaseKeepAlive"),
          Map.entry("/v3/lease/timetolive", "etcdserverpb.Lease/LeaseTimeToLive"),
          Map.entry("/v3/kv/lease/timetolive", "etcdserverpb.Lease/LeaseTimeToLive"),
          Map.entry("/v3/lease/leases", "etcdserverpb.Lease/LeaseLeases"),
          Map.entry("/v3/kv/lease/leases", "etcdserverpb.Lease/LeaseLeases"),
          Map.entry("/v3/cluster/member/add", "etcdserverpb.Cluster/MemberAdd"),
          Map.entry("/v3/cluster/member/remove", "etcdserverpb.Cluster/MemberRemove"),
          Map.entry("/v3/cluster/member/update", "etcdserverpb.Cluster/MemberUpdate"),
          Map.entry("/v3/cluster/member/list", "etcdserverpb.Cluster/MemberList"),
          Map.entry("/v3/cluster/member/promote", "etcdserverpb.Cluster/MemberPromote"),
          Map.entry("/v3/maintenance/alarm", "etcdserverpb.Maintenance/Alarm"),
          Map.entry("/v3/maintenance/status", "etcdserverpb.Maintenance/Status"),
          Map.entry("/v3/maintenance/defragment", "etcdserverpb.Maintenance/Defragment"),
          Map.entry("/v3/maintenance/hash", "etcdserverpb.Maintenance/Hash"),
          Map.entry("/v3/maintenance/snapshot", "etcdserverpb.Maintenance/Snapshot"),
          Map.entry("/v3/maintenance/transfer-leadership", "etcdserverpb.Maintenance/MoveLeader"),
          Map.entry("/v3/auth/status", "etcdserverpb.Auth/AuthStatus"),
          Map.entry("/v3/auth/authenticate", "etcdserverpb.Auth/Authenticate"),
          Map.entry("/v3/auth/enable", "etcdserverpb.Auth/AuthEnable"),
          Map.entry("/v3/auth/disable", "etcdserverpb.Auth/AuthDisable"),
          Map.entry("/v3/auth/user/add", "etcdserverpb.Auth/UserAdd"),
          Map.entry("/v3/auth/user/get", "etcdserverpb.Auth/UserGet"),
          Map.entry("/v3/auth/user/list", "etcdserverpb.Auth/UserList"),
          Map.entry("/v3/auth/user/delete", "etcdserverpb.Auth/UserDelete"),
          Map.entry("/v3/auth/user/changepw", "etcdserverpb.Auth/UserChangePassword"),
          Map.entry("/v3/auth/user/grant", "etcdserverpb.Auth/UserGrantRole"),
          Map.entry("/v3/auth/user/revoke", "etcdserverpb.Auth/UserRevokeRole"),
          Map.entry("/v3/auth/role/add", "etcdserverpb.Auth/RoleAdd"),
          Map.entry("/v3/auth/role/get", "etcdserverpb.Auth/RoleGet"),
          Map.entry("/v3/auth/role/list", "etcdserverpb.Auth/RoleList"),
          Map.entry("/v3/auth/role/delete", "etcdserverpb.Auth/RoleDelete"),
          Map.entry("/v3/auth/role/grant", "etcdserverpb.Auth/RoleGrantPermission"),
          Map.entry("/v3/auth/role/revoke", "etcdserverpb.Auth/RoleRevokePermission"),
          Map.entry("/v3/lock/lock", "v3lockpb.Lock/Lock"),
          Map.entry("/v3/lock/unlock", "v3lockpb.Lock/Unlock"),
          Map.entry("/v3/election/campaign", "v3electionpb.Election/Campaign"),
          Map.entry("/v3/election/proclaim", "v3electionpb.Election/Proclaim"),
          Map.entry("/v3/election/leader", "v3electionpb.Election/Leader"),
          Map.entry("/v3/election/observe", "v3electionpb.Election/Observe"),
          Map.entry("/v3/election/resign", "v3electionpb.Election/Resign"));

  private final Map<String, RpcMethod<?, ?>> methods;
  private final AccessControl access;
  private final LeaderRequirement requirement;
  private final RequestReports reports;

  /// @param methods by their full names
  public JsonGateway(
      Map<String, RpcMethod<?, ?>> methods,
      AccessControl access,
      LeaderRequirement requirement,
      RequestReports reports) {
    this.methods = methods;
    this.access = access;
    this.requirement = requirement;
    this.reports = reports;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The inner future is the result.
  public CompletableFuture<RouteResponse> answer(RouteRequest request, Caller anybody) {
    String path = request.path().replaceFirst("^/v3beta/", "/v3/");
    String name = METHODS.get(path);
    if (name == null) {
      throw RequestException.noRoute(request.route());
    }
    if (!request.method().equals("POST")) {
      return CompletableFuture.completedFuture(HttpProblems.line(405, "send a POST"));
    }
    RpcMethod<?, ?> method = Objects.requireNonNull(methods.get(name));
    // The body may be large, and the thread that serves all connections must not wait.
    return Blocking.start(() -> call(method, request)).thenCompose(response -> response);
  }

  @SuppressWarnings("unchecked") // All requests of these methods are messages.
  private <Q extends Message, A> CompletableFuture<RouteResponse> call(
      RpcMethod<?, ?> untyped, RouteRequest request) {
    RpcMethod<Q, A> method = (RpcMethod<Q, A>) untyped;
    MethodDescriptor<Q, A> description = method.descriptor();
    Q empty = ((PrototypeMarshaller<Q>) description.getRequestMarshaller()).getMessagePrototype();
    RequestReports.Running report = method.begin(reports, request.client());
    boolean needsLeader = "true".equals(request.headers().get("Grpc-Metadata-Hasleader"));
    Duration timeout = GrpcTimeout.parse(request.headers().get("Grpc-Timeout"));
    Cancellation cancellation = request.cancellation();
    Caller caller;
    List<Q> messages;
    try {
      caller =
          report
              .admitted(method.admit(access, request.client(), ClientApi.HTTP))
              .withMemory(request.memory())
              .withCancellation(cancellation);
      if (needsLeader) {
        requirement.check();
      }
      messages = JsonMessages.parse(request.body(), Objects.requireNonNull(empty));
    } catch (RequestException refusal) {
      Status denied =
          refusal.code() == ErrorCode.DENIED && refusal.refusal() == null
              ? Status.PERMISSION_DENIED.withDescription(refusal.message())
              : GrpcProblems.encode(refusal, ClientApi.HTTP).getStatus();
      report.end(GrpcProblems.label(denied.getCode()), refusal);
      return CompletableFuture.completedFuture(JsonErrors.response(denied));
    } catch (StatusRuntimeException unreadable) {
      report.end(GrpcProblems.label(unreadable.getStatus().getCode()), null);
      return CompletableFuture.completedFuture(JsonErrors.response(unreadable.getStatus()));
    }
    if (description.getType().clientSendsOneMessage()) {
      messages = List.of(messages.isEmpty() ? empty : messages.getFirst());
      method.logAct(report, messages.getFirst());
    }
    boolean isStream = !description.getType().serverSendsOneMessage();
    JsonReplies<A> replies = new JsonReplies<>(isStream, report, requirement::remove);
    if (needsLeader && isStream) {
      requirement.add(replies);
    }
    CompletableFuture<RouteResponse> response = replies.call(method, caller, messages);
    request.onDisconnect().watch(replies::cancel, GrpcMethods.endsSoon(description));
    if (timeout != null) {
      endAfter(timeout, replies, cancellation);
    }
    return response;
  }

  /// Ends a call at the deadline of its client.
  private static void endAfter(
      Duration timeout, JsonReplies<?> replies, Cancellation cancellation) {
    CompletableFuture<@Nullable Void> deadline = new CompletableFuture<>();
    cancellation.attach(deadline);
    var _ =
        deadline
            .completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS)
            .thenRun(() -> {
              replies.end(GuardedCall.PAST_DEADLINE.asRuntimeException());
              cancellation.cancel();
            });
  }
}
