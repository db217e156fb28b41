package io.raftctl.server.etcd;

import static io.raftctl.security.ClientRole.OPERATE;
import static io.raftctl.security.ClientRole.READ;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.grpc.Status;
import io.raftctl.api.EtcdError;
import io.raftctl.node.NodeStatus;
import io.raftctl.proto.etcd.AlarmRequest;
import io.raftctl.proto.etcd.AlarmRequest.AlarmAction;
import io.raftctl.proto.etcd.AlarmResponse;
import io.raftctl.proto.etcd.AlarmType;
import io.raftctl.proto.etcd.DefragmentResponse;
import io.raftctl.proto.etcd.DowngradeInfo;
import io.raftctl.proto.etcd.HashKVRequest;
import io.raftctl.proto.etcd.HashKVResponse;
import io.raftctl.proto.etcd.HashResponse;
import io.raftctl.proto.etcd.MaintenanceGrpc;
import io.raftctl.proto.etcd.MoveLeaderRequest;
import io.raftctl.proto.etcd.MoveLeaderResponse;
import io.raftctl.proto.etcd.StatusResponse;
import io.raftctl.raft.NodeId;
import io.raftctl.server.grpc.RpcMethod;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.AdminService;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.store.StoreService;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.ReadMemory;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The methods that show and change the state of this node.
public final class MaintenanceMethods {
  private static final Duration TRANSFER_MAX = Duration.ofSeconds(4);

  private final LocalMember served;
  private final StoreService store;
  private final AdminService admin;
  private final EtcdIds ids;
  private final EtcdSettings settings;

  public MaintenanceMethods(
      LocalMember served,
      StoreService store,
      AdminService admin,
      EtcdIds ids,
      EtcdSettings settings) {
    this.served = served;
    this.store = store;
    this.admin = admin;
    this.ids = ids;
    this.settings = settings;
  }

  public List<RpcMethod<?, ?>> all() {
    return List.of(
        RpcMethod.unary(
            MaintenanceGrpc.getStatusMethod(), READ, (_, _) -> completedFuture(status())),
        RpcMethod.blocking(MaintenanceGrpc.getAlarmMethod(), READ, this::alarm),
        RpcMethod.unary(
            MaintenanceGrpc.getDefragmentMethod(),
            READ,
            (caller, _) ->
                store.defragment(caller).thenApply(_ -> DefragmentResponse.getDefaultInstance())),
        RpcMethod.blocking(MaintenanceGrpc.getHashMethod(), READ, (caller, _) -> hash(caller)),
        RpcMethod.blocking(MaintenanceGrpc.getHashKVMethod(), READ, this::hashKeys),
        RpcMethod.unary(MaintenanceGrpc.getMoveLeaderMethod(), OPERATE, this::moveLeader),
        RpcMethod.streaming(
            MaintenanceGrpc.getSnapshotMethod(),
            OPERATE,
            (caller, _, client) -> new SnapshotCall(caller, client).send(store)));
  }

  private StatusResponse status() {
    NodeStatus now = served.node().status();
    KeySpace keys = store.localKeys();
    long bytesInUse = store.bytesInUse();
    StatusResponse.Builder reply =
        StatusResponse.newBuilder()
            .setHeader(ids.header(keys.revision()))
            .setVersion(EtcdSettings.VERSION)
            .setStorageVersion(EtcdSettings.STORAGE_VERSION)
            .setDowngradeInfo(DowngradeInfo.getDefaultInstance())
            .setDbSizeQuota(
                store.shownBytesMax(settings.quotaBytes(), Runtime.getRuntime().maxMemory()))
            .setDbSize(bytesInUse + store.unusedBytes())
            .setDbSizeInUse(bytesInUse)
            .setRaftIndex(now.log().commitIndex())
            .setRaftTerm(now.term())
            .setRaftAppliedIndex(now.log().appliedIndex())
            .setIsLearner(now.members().staysLearner(now.id()));
    if (now.leader() == null) {
      reply.addErrors("etcdserver: no leader");
    } else {
      reply.setLeader(EtcdIds.ofMember(now.leader()));
    }
    boolean isFull = now.obstacles().diskFull() || now.obstacles().memoryFull();
    for (long member : isFull ? keys.alarms().plus(EtcdIds.ofMember(now.id())) : keys.alarms()) {
      reply.addErrors("memberID:" + Long.toUnsignedString(member) + " alarm:NOSPACE ");
    }
    return reply.build();
  }

  /// A full node raises and ends its alarm itself. An operator's alarm stays until it is disarmed.
  private AlarmResponse alarm(Caller caller, AlarmRequest request) throws InterruptedException {
    if (request.getAction() == AlarmAction.ACTIVATE && request.getAlarm() != AlarmType.NOSPACE) {
      throw Status.UNIMPLEMENTED.withDescription("only NOSPACE can be raised").asRuntimeException();
    }
    var reply = AlarmResponse.newBuilder().setHeader(ids.header(store.localKeys().revision()));
    if (request.getAlarm() == AlarmType.CORRUPT) {
      return reply.build();
    }
    Iterable<Long> members =
        switch (request.getAction()) {
          case GET, UNRECOGNIZED -> store.localKeys().alarms().plusAll(fullMembers());
          case ACTIVATE -> change(caller, request.getMemberID(), true);
          case DEACTIVATE -> disarm(caller, request.getMemberID());
        };

    members.forEach(id -> reply.addAlarmsBuilder().setMemberID(id).setAlarm(AlarmType.NOSPACE));
    return reply.build();
  }

  private List<Long> disarm(Caller caller, long member) throws InterruptedException {
    // A client that disarms an alarm must not believe that writes are taken again.
    if (fullMembers().contains(member)) {
      throw Status.FAILED_PRECONDITION
          .withDescription(
              "the node is still full, and its alarm ends by itself once it has room; "
                  + EtcdError.NO_SPACE.problem().hint())
          .asRuntimeException();
    }
    return change(caller, member, false);
  }

  /// Returns the member once this node has applied the change. The list is empty if there was no
  /// alarm to disarm.
  private List<Long> change(Caller caller, long id, boolean raises) throws InterruptedException {
    boolean wasRaised = Blocking.await(store.currentKeys(caller)).alarms().contains(id);
    if (!raises && !wasRaised) {
      return List.of();
    }
    Request alarm = new Request.Alarm(id, raises);
    var _ = Blocking.await(store.execute(caller.withWriteId(null), alarm, Result.class));
    var _ = Blocking.await(store.currentKeys(caller));
    return List.of(id);
  }

  private List<Long> fullMembers() {
    return admin.cluster().join().reports().stream()
        .filter(
            node -> node.details().storage().diskFull() || node.details().storage().memoryFull())
        .map(node -> EtcdIds.ofMember(new NodeId(node.id())))
        .toList();
  }

  private HashResponse hash(Caller caller) throws StoreException {
    KeySpace keys = store.keysToHash(caller);
    return HashResponse.newBuilder()
        .setHeader(ids.header(keys.revision()))
        .setHash(keys.hash(0))
        .build();
  }

  private HashKVResponse hashKeys(Caller caller, HashKVRequest request)
      throws StoreException, InterruptedException {
    KeySpace keys = store.keysToHash(caller);
    Blocking.await(caller.memory().awaitRead(ReadMemory.ofScan(keys, request.getRevision())));
    return HashKVResponse.newBuilder()
        .setHeader(ids.header(keys.revision()))
        .setHash(keys.hash(request.getRevision()))
        .setHashRevision(request.getRevision() > 0 ? request.getRevision() : keys.revision())
        .setCompactRevision(keys.compactedRevision())
        .build();
  }

  private CompletableFuture<MoveLeaderResponse> moveLeader(
      Caller caller, MoveLeaderRequest request) {
    NodeStatus now = served.node().status();
    if (!now.leads()) {
      throw new RequestException(EtcdError.NOT_LEADER);
    }
    NodeId target =
        now.members().members().stream()
            .filter(node -> EtcdIds.ofMember(node) == request.getTargetID())
            .filter(node -> !now.members().learners().contains(node))
            .findAny()
            .orElseThrow(() -> new RequestException(EtcdError.BAD_TRANSFEREE));
    if (target.equals(now.id())) {
      return completedFuture(MoveLeaderResponse.getDefaultInstance());
    }
    return admin
        .transfer(target, TRANSFER_MAX, caller.cancellation())
        .handle((_, failure) -> {
          if (failure != null) {
            throw new RequestException(EtcdError.TIMED_OUT);
          }
          return MoveLeaderResponse.getDefaultInstance();
        });
  }
}
