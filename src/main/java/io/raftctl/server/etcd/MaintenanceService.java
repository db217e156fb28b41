package io.raftctl.server.etcd;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.raftctl.node.Answer;
import io.raftctl.node.NodeStatus;
import io.raftctl.proto.etcd.AlarmMember;
import io.raftctl.proto.etcd.AlarmRequest;
import io.raftctl.proto.etcd.AlarmRequest.AlarmAction;
import io.raftctl.proto.etcd.AlarmResponse;
import io.raftctl.proto.etcd.AlarmType;
import io.raftctl.proto.etcd.DefragmentRequest;
import io.raftctl.proto.etcd.DefragmentResponse;
import io.raftctl.proto.etcd.HashKVRequest;
import io.raftctl.proto.etcd.HashKVResponse;
import io.raftctl.proto.etcd.HashRequest;
import io.raftctl.proto.etcd.HashResponse;
import io.raftctl.proto.etcd.MaintenanceGrpc;
import io.raftctl.proto.etcd.MoveLeaderRequest;
import io.raftctl.proto.etcd.MoveLeaderResponse;
import io.raftctl.proto.etcd.StatusRequest;
import io.raftctl.proto.etcd.StatusResponse;
import io.raftctl.raft.NodeId;
import io.raftctl.service.ClusterStatus;
import io.raftctl.service.PeerAdmin;
import io.raftctl.service.ServedNode;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.StoreException;
import java.time.Duration;

/// Shows and changes the state of this node.
final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
  private static final Duration TRANSFER_MAX = Duration.ofSeconds(4);

  private final ServedNode served;
  private final ReplicatedStore store;
  private final PeerAdmin peers;

  MaintenanceService(ServedNode served, ReplicatedStore store, PeerAdmin peers) {
    this.served = served;
    this.store = store;
    this.peers = peers;
  }

  private static <A> void reply(A reply, StreamObserver<A> client) {
    client.onNext(reply);
    client.onCompleted();
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusResponse> client) {
    NodeStatus now = served.node().status();
    KeySpace keys = store.keySpace();
    long bytes = store.keysOrNone().bytes();
    StatusResponse.Builder reply =
        StatusResponse.newBuilder()
            .setHeader(keys == null ? store.headerWithoutRevision() : store.header(keys.revision()))
            .setVersion(EtcdSettings.VERSION)
            .setDbSize(bytes)
            .setDbSizeInUse(bytes)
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
    reply(reply.build(), client);
  }

  /// Nodes raise and end their alarms themselves.
  @Override
  public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> client) {
    if (request.getAction() == AlarmAction.ACTIVATE) {
      client.onError(
          Status.UNIMPLEMENTED
              .withDescription("alarms cannot be set; a node without room raises its own")
              .asException());
      return;
    }
    LocalClient.answer(
        client,
        () -> {
          AlarmResponse none = AlarmResponse.getDefaultInstance();
          AlarmResponse raised = request.getAlarm() == AlarmType.CORRUPT ? none : alarms();
          if (request.getAction() == AlarmAction.GET) {
            client.onNext(raised);
          } else {
            requireEnded(request.getMemberID(), raised);
            client.onNext(none);
          }
        });
  }

  /// A client that disarms an alarm must not believe that writes are taken again.
  private static void requireEnded(long member, AlarmResponse raised) {
    if (raised.getAlarmsList().stream().anyMatch(alarm -> alarm.getMemberID() == member)) {
      throw Status.FAILED_PRECONDITION
          .withDescription(
              "the node is still full, and its alarm ends by itself once it has room; "
                  + EtcdError.NO_SPACE_ADVICE)
          .asRuntimeException();
    }
  }

  private AlarmResponse alarms() {
    AlarmResponse.Builder reply = AlarmResponse.newBuilder();
    for (ClusterStatus.Row row : ClusterStatus.ask(served, peers).rows()) {
      if (row.status() != null && (row.status().getDiskFull() || row.status().getMemoryFull())) {
        reply.addAlarms(
            AlarmMember.newBuilder()
                .setMemberID(EtcdIds.ofMember(row.id()))
                .setAlarm(AlarmType.NOSPACE));
      }
    }
    return reply.build();
  }

  /// There is nothing to do: a node needs no more room than its keys and its log take.
  @Override
  public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> client) {
    reply(DefragmentResponse.getDefaultInstance(), client);
  }

  @Override
  public void hash(HashRequest request, StreamObserver<HashResponse> client) {
    LocalClient.answer(
        client,
        () -> {
          KeySpace keys = store.keysOrNone();
          client.onNext(
              HashResponse.newBuilder()
                  .setHeader(store.header(keys.revision()))
                  .setHash(hash(keys, 0))
                  .build());
        });
  }

  @Override
  public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> client) {
    LocalClient.answer(
        client,
        () -> {
          KeySpace keys = store.keysOrNone();
          client.onNext(
              HashKVResponse.newBuilder()
                  .setHeader(store.header(keys.revision()))
                  .setHash(hash(keys, request.getRevision()))
                  .setCompactRevision(keys.compactedRevision())
                  .build());
        });
  }

  private static int hash(KeySpace keys, long revision) {
    try {
      return keys.hash(revision);
    } catch (StoreException refusal) {
      throw EtcdError.of(refusal.code()).toException();
    }
  }

  @Override
  public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> client) {
    NodeStatus now = served.node().status();
    NodeId target;
    try {
      target = new MemberChange(served).member(request.getTargetID());
    } catch (StatusRuntimeException unknown) {
      target = null;
    }
    if (!now.leads()) {
      client.onError(EtcdError.NOT_LEADER.toException());
    } else if (target == null || now.members().learners().contains(target)) {
      client.onError(EtcdError.BAD_TRANSFEREE.toException());
    } else if (target.equals(now.id())) {
      reply(MoveLeaderResponse.getDefaultInstance(), client);
    } else {
      served
          .node()
          .transfer(
              target,
              TRANSFER_MAX,
              outcome -> {
                if (outcome instanceof Answer.Done) {
                  reply(MoveLeaderResponse.getDefaultInstance(), client);
                } else {
                  client.onError(EtcdError.TIMED_OUT.toException());
                }
              });
    }
  }
}
