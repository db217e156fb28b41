package io.raftctl.server.etcd.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.raftctl.node.NodeStatus;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.proto.v1.StatusReply;
import io.raftctl.raft.NodeId;
import io.raftctl.server.grpc.CallAccess;
import io.raftctl.server.http.JsonText;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.server.http.Routes;
import io.raftctl.service.PeerAdmin;
import io.raftctl.service.RequestException;
import io.raftctl.service.ServedNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The routes of etcd's JSON gateway, and etcd's routes `/version` and `/health`. All others go to
/// the routes of raftctl.
public final class JsonGateway implements Routes {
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
          Map.entry("/v3/lock/lock", "v3lockpb.Lock/Lock"),
          Map.entry("/v3/lock/unlock", "v3lockpb.Lock/Unlock"),
          Map.entry("/v3/election/campaign", "v3electionpb.Election/Campaign"),
          Map.entry("/v3/election/proclaim", "v3electionpb.Election/Proclaim"),
          Map.entry("/v3/election/leader", "v3electionpb.Election/Leader"),
          Map.entry("/v3/election/observe", "v3electionpb.Election/Observe"),
          Map.entry("/v3/election/resign", "v3electionpb.Election/Resign"));

  private static final String VERSION = "{\"etcdserver\":\"3.4.23\",\"etcdcluster\":\"3.4.0\"}";

  private static final Status NO_USERS =
      Status.UNIMPLEMENTED.withDescription(
          "users and roles of etcd are not served; use certificates and tokens of raftctl");

  /// A read that needs the leader.
  private static final RangeRequest PROBE =
      RangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[1])).setCountOnly(true).build();

  /// The time limit of a probe of health, as in etcd.
  private static final Duration PROBE_MAX = Duration.ofSeconds(1);

  private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
  private final KVGrpc.AsyncService kv;
  private final ServedNode served;
  private final PeerAdmin peers;
  private final CallAccess access;
  private final Routes others;

  /// @param kv answers the probes of health
  /// @param services the services of etcd
  /// @param access decides whether a client may send a call, and checks long calls again
  /// @param others answers requests for all other routes
  public JsonGateway(
      KVGrpc.AsyncService kv,
      List<BindableService> services,
      ServedNode served,
      PeerAdmin peers,
      CallAccess access,
      Routes others) {
    this.access = access;
    this.kv = kv;
    this.served = served;
    this.peers = peers;
    this.others = others;
    for (BindableService service : services) {
      for (ServerMethodDefinition<?, ?> method : service.bindService().getMethods()) {
        methods.put(method.getMethodDescriptor().getFullMethodName(), method);
      }
    }
  }

  @Override
  public RouteResponse refusal(Refusal refusal) {
    return others.refusal(refusal);
  }

  @Override
  public void handle(RouteRequest request, Consumer<RouteResponse> done) {
    // The routes of the version before, which etcd 3.4 serves too.
    String path = request.path().replaceFirst("^/v3beta/", "/v3/");
    String method = METHODS.get(path);
    if (request.route().equals("GET /version")) {
      done.accept(RouteResponse.json(200, VERSION));
    } else if (request.route().equals("GET /health")) {
      String excluded = request.query().getOrDefault("exclude", "");
      probe(List.of(excluded.split(",", -1)).contains("NOSPACE"), done);
    } else if (path.startsWith("/v3/auth/")) {
      done.accept(JsonErrors.response(NO_USERS));
    } else if (method == null) {
      others.handle(request, done);
    } else if (!request.method().equals("POST")) {
      done.accept(new RouteResponse(405, "text/plain", "send a POST\n".getBytes(UTF_8)));
    } else {
      try {
        served.requireNoForeignPage(request.provenance()::foreign);
        // The body may be large, and the thread that serves all connections must not wait.
        Thread.ofVirtual().name(request.path()).start(() -> call(method, request, done));
      } catch (RequestException foreign) {
        done.accept(JsonText.problem(foreign));
      }
    }
  }

  private void call(String name, RouteRequest request, Consumer<RouteResponse> done) {
    ServerMethodDefinition<?, ?> method = methods.get(name);
    try {
      Context client = access.admit(request.client(), request.permissions(), name);
      if (method == null) {
        done.accept(JsonErrors.response(Status.UNIMPLEMENTED));
      } else {
        client.run(() -> start(method, request, done));
      }
    } catch (RequestException refusal) {
      Status denied = Status.PERMISSION_DENIED.withDescription(refusal.message());
      done.accept(JsonErrors.response(denied));
    }
  }

  @SuppressWarnings("unchecked") // All requests and replies of these services are messages.
  private <Q extends Message, A extends Message> void start(
      ServerMethodDefinition<?, ?> untyped, RouteRequest request, Consumer<RouteResponse> done) {
    ServerMethodDefinition<Q, A> method = (ServerMethodDefinition<Q, A>) untyped;
    MethodDescriptor<Q, A> description = method.getMethodDescriptor();
    Q empty = ((PrototypeMarshaller<Q>) description.getRequestMarshaller()).getMessagePrototype();
    List<Q> messages;
    try {
      messages = JsonMessages.parse(request.body(), Objects.requireNonNull(empty));
    } catch (StatusRuntimeException refusal) {
      done.accept(JsonErrors.response(refusal.getStatus()));
      return;
    }
    if (description.getType().clientSendsOneMessage()) {
      messages = List.of(messages.isEmpty() ? empty : messages.getFirst());
      String name = description.getFullMethodName();
      access.log(request.client(), request.permissions(), name, messages.getFirst());
    }
    JsonCall<Q, A> call = new JsonCall<>(method, done);
    request.onDisconnect().accept(() -> Thread.ofVirtual().name("cancel").start(call::cancel));
    call.start(messages);
  }

  /// Checks whether a leader answers, whether this node has caught up since its start, and whether
  /// both have room.
  ///
  /// @param mayBeFull whether a node without room is healthy too. Probes that restart an unhealthy
  ///   node ask for that, because a restart makes no room
  private void probe(boolean mayBeFull, Consumer<RouteResponse> done) {
    NodeStatus now = served.node().status();
    boolean hasRoom = mayBeFull || !(now.diskFull() || now.memoryFull());
    NodeId leader = now.leader();
    if (!hasRoom || leader == null || !served.node().hasCaughtUpOnce()) {
      done.accept(health(false));
      return;
    }
    CompletableFuture<Boolean> answered = new CompletableFuture<>();
    CompletableFuture<Boolean> leaderIsFull =
        mayBeFull || leader.equals(served.id())
            ? CompletableFuture.completedFuture(false)
            : CompletableFuture.supplyAsync(
                () -> isFull(leader), task -> Thread.ofVirtual().name("health").start(task));
    var _ =
        answered
            .thenCombine(leaderIsFull, (answers, isFull) -> answers && !isFull)
            .completeOnTimeout(false, PROBE_MAX.toMillis(), TimeUnit.MILLISECONDS)
            .thenAccept(healthy -> done.accept(health(healthy)));
    kv.range(
        PROBE,
        new StreamObserver<>() {
          @Override
          public void onNext(RangeResponse reply) {
            answered.complete(true);
          }

          @Override
          public void onError(Throwable error) {
            answered.complete(false);
          }

          @Override
          public void onCompleted() {}
        });
  }

  private boolean isFull(NodeId node) {
    StatusReply status = peers.status(node).status();
    return status != null && (status.getDiskFull() || status.getMemoryFull());
  }

  private static RouteResponse health(boolean healthy) {
    return RouteResponse.json(healthy ? 200 : 503, "{\"health\":\"" + healthy + "\"}");
  }
}
