package io.raftctl.server.etcd.members;

import static io.raftctl.security.ClientRole.OPERATE;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.node.Answer;
import io.raftctl.proto.etcd.ClusterGrpc;
import io.raftctl.proto.etcd.Member;
import io.raftctl.proto.etcd.MemberAddResponse;
import io.raftctl.proto.etcd.MemberListRequest;
import io.raftctl.proto.etcd.MemberListResponse;
import io.raftctl.proto.etcd.MemberPromoteResponse;
import io.raftctl.proto.etcd.MemberRemoveResponse;
import io.raftctl.proto.etcd.MemberUpdateResponse;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.security.ClientRole;
import io.raftctl.server.etcd.EtcdIds;
import io.raftctl.server.etcd.EtcdLink;
import io.raftctl.server.grpc.RpcMethod;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.LeaderForwarder;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.admin.MemberAttributes;
import io.raftctl.service.admin.MemberRequest;
import io.raftctl.service.admin.MemberService;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/// The methods that list and change the members. Clients use the list to find the nodes.
///
/// Replies have the header of the node that was asked: `etcdctl` waits until that node lists a new
/// member.
public final class ClusterMethods {
  /// Shorter than the time limit of `etcdctl`, so that it shows why a change has failed.
  private static final Duration CHANGE_MAX = Duration.ofSeconds(4);

  private final LocalMember served;
  private final MemberService service;
  private final LeaderForwarder leader;
  private final EtcdLink link;
  private final KnownAttributes attributes;
  private final EtcdIds ids;
  private final String scheme;
  private final int learnersMax;

  /// @param scheme the scheme of the nodes' addresses, `http` or `https`
  /// @param learnersMax as in [io.raftctl.server.etcd.EtcdSettings]
  public ClusterMethods(
      LocalMember served,
      MemberService service,
      LeaderForwarder leader,
      EtcdLink link,
      KnownAttributes attributes,
      EtcdIds ids,
      String scheme,
      int learnersMax) {
    this.served = served;
    this.service = service;
    this.leader = leader;
    this.link = link;
    this.attributes = attributes;
    this.ids = ids;
    this.scheme = scheme;
    this.learnersMax = learnersMax;
  }

  public List<RpcMethod<?, ?>> all() {
    return List.of(
        RpcMethod.blocking(ClusterGrpc.getMemberListMethod(), ClientRole.READ, this::list),
        change(
            ClusterGrpc.getMemberAddMethod(),
            (add, now) ->
                now.add(now.nextId(), add.getPeerURLsList(), add.getIsLearner(), learnersMax),
            done ->
                MemberAddResponse.newBuilder()
                    .setMember(member(done.add().firstKey(), !done.vote()))
                    .addAllMembers(members())
                    .build()),
        change(
            ClusterGrpc.getMemberRemoveMethod(),
            (remove, now) -> now.remove(remove.getID()),
            _ -> MemberRemoveResponse.newBuilder().addAllMembers(members()).build()),
        change(
            ClusterGrpc.getMemberUpdateMethod(),
            (update, now) -> lasting(now.move(update.getID(), update.getPeerURLsList())),
            _ -> MemberUpdateResponse.newBuilder().addAllMembers(members()).build()),
        change(
            ClusterGrpc.getMemberPromoteMethod(),
            (promote, now) -> now.promote(promote.getID()),
            _ -> MemberPromoteResponse.newBuilder().addAllMembers(members()).build()));
  }

  private MemberListResponse list(Caller caller, MemberListRequest request)
      throws InterruptedException {
    if (request.getLinearizable()) {
      LeaderForwarder.Local<Boolean> confirmation =
          (timeout, done, failed) ->
              served.node().confirm(timeout, () -> done.complete(true), failed);
      var _ = Blocking.await(leader.read(caller, confirmation, null));
    }
    attributes.refresh(true);
    return MemberListResponse.newBuilder()
        .setHeader(ids.header(0))
        .addAllMembers(members())
        .build();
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
    // After an update, the log has the new address of this node before the node uses it.
    String recorded = served.node().status().members().addresses().get(node);
    Address address = recorded == null ? served.addressOf(node) : Address.parse(recorded);
    if (address != null) {
      member.addPeerURLs(scheme + "://" + address);
    }
    return member.build();
  }

  /// A method whose message travels to the leader, because only the leader knows the newest
  /// members.
  ///
  /// @param decode makes the change on the leader; may wait
  /// @param encode makes the reply after the change, without its header
  private <Q, A extends Message> RpcMethod<Q, A> change(
      MethodDescriptor<Q, A> method,
      BiFunction<Q, MemberChange, MemberRequest> decode,
      Function<MemberRequest, A> encode) {
    return RpcMethod.unary(
        method,
        OPERATE,
        (caller, message) ->
            leader
                .<A>write(
                    caller.withWriteId(null),
                    onLeader(caller, now -> decode.apply(message, now), encode),
                    to -> link.send(to, method, message))
                .thenApply(reply -> ids.withHeader(reply, 0)));
  }

  private <A> LeaderForwarder.Local<A> onLeader(
      Caller caller,
      Function<MemberChange, MemberRequest> decode,
      Function<MemberRequest, A> encode) {
    return (timeout, reply, failed) ->
        Thread.ofVirtual()
            .name("members")
            .start(() -> {
              try {
                MemberRequest request = decode.apply(new MemberChange(served));
                // Before the change, because a leader that has removed itself has no time to
                // ask. A promotion waits for no silent learner, because kubeadm allows it 2 s.
                attributes.refresh(request.promote().isEmpty());
                Duration limit = timeout.compareTo(CHANGE_MAX) < 0 ? timeout : CHANGE_MAX;
                switch (Blocking.await(service.attempt(request, limit, caller.cancellation()))) {
                  case Answer.Done _ -> reply.complete(encode.apply(request));
                  case Answer.Denied _ -> throw new RequestException(EtcdError.MEMBERS_NOT_READY);
                  case Answer.Unavailable _ when !request.promote().isEmpty() ->
                      throw new RequestException(EtcdError.LEARNER_NOT_READY);
                  case Answer other -> failed.accept(other);
                }
              } catch (RequestException problem) {
                reply.completeExceptionally(asInEtcd(problem));
              } catch (InterruptedException | RuntimeException failure) {
                reply.completeExceptionally(failure);
              }
            });
  }

  private static RequestException asInEtcd(RequestException problem) {
    if (problem.refusal() != null) {
      return problem;
    }
    EtcdError error = EtcdError.MEMBERS_NOT_READY;
    return new RequestException(
        problem.code() == ErrorCode.DENIED ? error.problem() : error.problem(problem.message()));
  }

  /// @throws RequestException if the member runs as `raftctl node`, which would enter its old
  ///   address again
  private MemberRequest lasting(MemberRequest move) {
    try {
      if (attributes.hasOneAddress()) {
        service.requireNoMove(move);
      }
      return move;
    } catch (RequestException refusal) {
      throw new RequestException(
          EtcdError.MEMBER_RUNS.problem(
              refusal.message() + "; stop it, update it, and start it with the new URL"));
    }
  }
}
