package io.raftctl.server.etcd;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.node.Answer;
import io.raftctl.proto.etcd.ClusterGrpc;
import io.raftctl.proto.etcd.ClusterGrpc.ClusterBlockingStub;
import io.raftctl.proto.etcd.Member;
import io.raftctl.proto.etcd.MemberAddRequest;
import io.raftctl.proto.etcd.MemberAddResponse;
import io.raftctl.proto.etcd.MemberListRequest;
import io.raftctl.proto.etcd.MemberListResponse;
import io.raftctl.proto.etcd.MemberPromoteRequest;
import io.raftctl.proto.etcd.MemberPromoteResponse;
import io.raftctl.proto.etcd.MemberRemoveRequest;
import io.raftctl.proto.etcd.MemberRemoveResponse;
import io.raftctl.proto.etcd.MemberUpdateRequest;
import io.raftctl.proto.etcd.MemberUpdateResponse;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.service.MemberAttributes;
import io.raftctl.service.MemberRequest;
import io.raftctl.service.RequestException;
import io.raftctl.service.RunningMembers;
import io.raftctl.service.ServedNode;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/// Lists and changes the members. Clients use it to find the addresses of the nodes.
///
/// Replies have the header of the node that was asked: `etcdctl` waits until that node lists a new
/// member.
final class ClusterService extends ClusterGrpc.ClusterImplBase {
  /// Shorter than the time limit of `etcdctl`, so that it shows why a learner is not promoted.
  private static final Duration CHANGE_MAX = Duration.ofSeconds(4);

  private final ServedNode served;
  private final ReplicatedStore store;
  private final LeaderCalls leader;
  private final KnownAttributes attributes;
  private final RunningMembers running;
  private final String scheme;

  /// @param scheme the scheme of the nodes' addresses, `http` or `https`
  ClusterService(
      ServedNode served,
      ReplicatedStore store,
      LeaderCalls leader,
      KnownAttributes attributes,
      RunningMembers running,
      String scheme) {
    this.served = served;
    this.store = store;
    this.leader = leader;
    this.attributes = attributes;
    this.running = running;
    this.scheme = scheme;
  }

  @Override
  public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> client) {
    LocalClient.answer(
        client,
        () -> {
          attributes.refresh();
          client.onNext(
              MemberListResponse.newBuilder()
                  .setHeader(store.headerWithoutRevision())
                  .addAllMembers(members())
                  .build());
        });
  }

  private List<Member> members() {
    Configuration members = served.node().status().members();
    return members.members().stream()
        .map(node -> member(node, members.staysLearner(node)))
        .toList();
  }

  private Member member(NodeId node, boolean isLearner) {
    MemberAttributes known = attributes.of(node);
    Member.Builder member =
        Member.newBuilder()
            .setID(EtcdIds.ofMember(node))
            .setName(known.name())
            .addAllClientURLs(known.clientUrls())
            .setIsLearner(isLearner);
    Address address = served.addressOf(node);
    if (address != null) {
      member.addPeerURLs(scheme + "://" + address);
    }
    return member.build();
  }

  /// Creates the change on the leader, which knows the newest members. May block.
  private interface Change {
    /// @throws StatusRuntimeException if etcd would refuse it
    MemberRequest from(MemberChange members) throws RequestException;
  }

  /// @param reply creates the reply from the request and the members after the change
  /// @param there sends the request to the leader
  private <A> void change(
      Change change,
      BiFunction<MemberRequest, List<Member>, A> reply,
      Function<ClusterBlockingStub, A> there,
      StreamObserver<A> client) {
    LeaderCalls.LocalAnswer<A> here =
        (timeout, done, failed) -> {
          try {
            // Before the change, because a leader that has removed itself has no time to ask.
            attributes.refresh();
            MemberRequest request = change.from(new MemberChange(served));
            served.change(
                request,
                timeout.compareTo(CHANGE_MAX) < 0 ? timeout : CHANGE_MAX,
                outcome -> {
                  if (outcome instanceof Answer.Done) {
                    done.accept(() -> reply.apply(request, members()));
                  } else if (outcome instanceof Answer.Denied) {
                    refuse(EtcdError.MEMBERS_NOT_READY.toException(), done);
                  } else if (outcome instanceof Answer.Unavailable
                      && !request.promote().isEmpty()) {
                    refuse(EtcdError.LEARNER_NOT_READY.toException(), done);
                  } else {
                    failed.accept(outcome);
                  }
                });
          } catch (RequestException problem) {
            EtcdError error = EtcdError.MEMBERS_NOT_READY;
            boolean asEtcd = problem.code() == ErrorCode.DENIED;
            refuse(asEtcd ? error.toException() : error.toException(problem.message()), done);
          } catch (StatusRuntimeException invalid) {
            refuse(invalid, done);
          }
        };
    LeaderCalls.LocalAnswer<A> waiting =
        (timeout, done, failed) ->
            Thread.ofVirtual().name("members").start(() -> here.run(timeout, done, failed));
    leader.answer(
        new LeaderCalls.Request<>(false, false, waiting, ClusterGrpc::newBlockingStub, there),
        client);
  }

  private static <A> void refuse(
      StatusRuntimeException refusal, Consumer<LeaderCalls.ReplyMaker<A>> done) {
    done.accept(
        () -> {
          throw refusal;
        });
  }

  @Override
  public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> client) {
    change(
        members -> members.add(members.nextId(), request.getPeerURLsList(), request.getIsLearner()),
        (added, members) ->
            MemberAddResponse.newBuilder()
                .setHeader(store.headerWithoutRevision())
                .setMember(member(added.add().firstKey(), request.getIsLearner()))
                .addAllMembers(members)
                .build(),
        there ->
            there.memberAdd(request).toBuilder().setHeader(store.headerWithoutRevision()).build(),
        client);
  }

  @Override
  public void memberRemove(
      MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> client) {
    change(
        members -> members.remove(request.getID()),
        (_, members) ->
            MemberRemoveResponse.newBuilder()
                .setHeader(store.headerWithoutRevision())
                .addAllMembers(members)
                .build(),
        there -> there.memberRemove(request),
        client);
  }

  @Override
  public void memberUpdate(
      MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> client) {
    change(
        members -> notRunning(members.move(request.getID(), request.getPeerURLsList())),
        (_, members) ->
            MemberUpdateResponse.newBuilder()
                .setHeader(store.headerWithoutRevision())
                .addAllMembers(members)
                .build(),
        there -> there.memberUpdate(request),
        client);
  }

  /// @throws StatusRuntimeException if the member runs, and would keep its old address
  private MemberRequest notRunning(MemberRequest move) {
    try {
      running.requireNoMove(move);
      return move;
    } catch (RequestException refusal) {
      throw EtcdError.MEMBER_RUNS.toException(
          refusal.message() + "; stop it, update it, and start it with the new URL");
    }
  }

  @Override
  public void memberPromote(
      MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> client) {
    change(
        members -> members.promote(request.getID()),
        (_, members) ->
            MemberPromoteResponse.newBuilder()
                .setHeader(store.headerWithoutRevision())
                .addAllMembers(members)
                .build(),
        there -> there.memberPromote(request),
        client);
  }
}
