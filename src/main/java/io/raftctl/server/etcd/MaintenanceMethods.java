package io.raftctl.server.etcd;

import static io.raftctl.security.ClientRole.OPERATE;
import static io.raftctl.security.ClientRole.READ;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.grpc.Status;
import io.raftctl.api.NodeReport;
import io.raftctl.node.NodeStatus;
import io.raftctl.proto.etcd.AlarmMember;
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
import io.raftctl.service.Admission;
import io.raftctl.service.Caller;
import io.raftctl.service.Refusal;
import io.raftctl.service.admin.AdminService;
import io.raftctl.service.admin.ServedNode;
import io.raftctl.service.store.StoreService;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The methods that show and change the state of this node.
///
/// @param sizeBytesMax as in [EtcdSettings]
public record MaintenanceMethods(
    ServedNode served, StoreService store, AdminService admin, EtcdIds ids, long sizeBytesMax) {
  private static final Duration TRANSFER_MAX = Duration.ofSeconds(4);

  /// A defragmentation has nothing to do: a node needs no more room than its keys and its log take.
  public List<RpcMethod<?, ?>> all() {
    return List.of(
        RpcMethod.unary(
            MaintenanceGrpc.getStatusMethod(), READ, (_, _) -> completedFuture(status())),
        RpcMethod.blocking(MaintenanceGrpc.getAlarmMethod(), READ, this::alarm),
        RpcMethod.unary(
            MaintenanceGrpc.getDefragmentMethod(),
            READ,
            (caller, _) -> {
              Admission.checkRootIfUser(caller);
              return completedFuture(DefragmentResponse.getDefaultInstance());
            }),
        RpcMethod.blocking(MaintenanceGrpc.getHashMethod(), READ, (caller, _) -> hash(caller)),
        RpcMethod.blocking(MaintenanceGrpc.getHashKVMethod(), READ, this::hashKeys),
        RpcMethod.unary(MaintenanceGrpc.getMoveLeaderMethod(), OPERATE, this::moveLeader),
        new RpcMethod<>(
            MaintenanceGrpc.getSnapshotMethod(),
            OPERATE,
            (caller, client) -> SnapshotCall.open(store, caller, client)));
  }

  private StatusResponse status() {
    NodeStatus now = served.node().status();
    KeySpace keys = store.localKeys();
    StatusResponse.Builder reply =
        StatusResponse.newBuilder()
            .setHeader(ids.header(keys.revision()))
            .setVersion(EtcdSettings.VERSION)
            .setStorageVersion(EtcdSettings.CLUSTER_VERSION)
            .setDowngradeInfo(DowngradeInfo.getDefaultInstance())
            .setDbSizeQuota(sizeBytesMax)
            .setDbSize(store.shownBytes())
            .setDbSizeInUse(store.shownBytes())
            .setRaftIndex(now.commitIndex())
            .setRaftTerm(now.term())
            .setRaftAppliedIndex(now.appliedIndex())
            .setIsLearner(now.members().staysLearner(now.id()));
    if (now.leader() == null) {
      reply.addErrors("etcdserver: no leader");
    } else {
      reply.setLeader(EtcdIds.ofMember(now.leader()));
    }
    if (now.diskFull() || now.memoryFull()) {
      String self = Long.toUnsignedString(EtcdIds.ofMember(now.id()));
      reply.addErrors("memberID:" + self + " alarm:NOSPACE ");
    }
    return reply.build();
  }

  /// Nodes raise and end their alarms themselves.
  private AlarmResponse alarm(Caller caller, AlarmRequest request) {
    if (request.getAction() == AlarmAction.ACTIVATE) {
      throw Status.UNIMPLEMENTED
          .withDescription("alarms cannot be set; a node without room raises its own")
          .asRuntimeException();
    }
    AlarmResponse none = AlarmResponse.getDefaultInstance();
    AlarmResponse raised = request.getAlarm() == AlarmType.CORRUPT ? none : alarms();
    if (request.getAction() == AlarmAction.GET) {
      return raised;
    }
    // A client that disarms an alarm must not believe that writes are taken again.
    if (raised.getAlarmsList().stream().anyMatch(it -> it.getMemberID() == request.getMemberID())) {
      throw Status.FAILED_PRECONDITION
          .withDescription(
              "the node is still full, and its alarm ends by itself once it has room; "
                  + Refusal.NO_SPACE.hint())
          .asRuntimeException();
    }
    return none;
  }

  private AlarmResponse alarms() {
    AlarmResponse.Builder reply = AlarmResponse.newBuilder();
    for (NodeReport node : admin.cluster().reports()) {
      if (node.details().diskFull() || node.details().memoryFull()) {
        long member = EtcdIds.ofMember(new NodeId(node.id()));
        reply.addAlarms(AlarmMember.newBuilder().setMemberID(member).setAlarm(AlarmType.NOSPACE));
      }
    }
    return reply.build();
  }

  private HashResponse hash(Caller caller) throws StoreException {
    Admission.checkRootIfUser(caller);
    KeySpace keys = store.localKeys();
    return HashResponse.newBuilder()
        .setHeader(ids.header(keys.revision()))
        .setHash(keys.hash(0))
        .build();
  }

  private HashKVResponse hashKeys(Caller caller, HashKVRequest request) throws StoreException {
    Admission.checkRootIfUser(caller);
    KeySpace keys = store.localKeys();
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
      throw EtcdError.NOT_LEADER.toException();
    }
    NodeId target =
        now.members().members().stream()
            .filter(node -> EtcdIds.ofMember(node) == request.getTargetID())
            .filter(node -> !now.members().learners().contains(node))
            .findAny()
            .orElseThrow(EtcdError.BAD_TRANSFEREE::toException);
    if (target.equals(now.id())) {
      return completedFuture(MoveLeaderResponse.getDefaultInstance());
    }
    return admin
        .transfer(target, TRANSFER_MAX)
        .handle(
            (_, failure) -> {
              if (failure != null) {
                throw Refusal.TIMED_OUT.exception();
              }
              return MoveLeaderResponse.getDefaultInstance();
            });
  }
}
