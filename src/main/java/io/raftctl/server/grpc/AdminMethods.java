package io.raftctl.server.grpc;

import static io.raftctl.security.ClientRole.BREAK;
import static io.raftctl.security.ClientRole.OPERATE;
import static io.raftctl.security.ClientRole.READ;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftctl.api.BlockedLinks;
import io.raftctl.node.program.StateDigests;
import io.raftctl.proto.v1.AdminGrpc;
import io.raftctl.proto.v1.ChangeMembersReply;
import io.raftctl.proto.v1.ChangeMembersRequest;
import io.raftctl.proto.v1.FaultsReply;
import io.raftctl.proto.v1.RepliesReply;
import io.raftctl.proto.v1.RepliesRequest;
import io.raftctl.raft.NodeId;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.HealthService;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.admin.MemberRequest;
import io.raftctl.service.admin.MemberService;
import io.raftctl.statemachine.exec.Replies;
import io.raftctl.transport.Link;
import java.util.Arrays;
import java.util.List;

/// The methods for operators and for other nodes ([PeerAdmin]).
public final class AdminMethods {

  private final LocalMember served;
  private final MemberService members;
  private final HealthService health;

  public AdminMethods(LocalMember served, MemberService members, HealthService health) {
    WireStatus.load();
    this.served = served;
    this.members = members;
    this.health = health;
  }

  public List<RpcMethod<?, ?>> all() {
    return List.of(
        RpcMethod.unary(
            AdminGrpc.getStatusMethod(),
            READ,
            (_, request) ->
                request.getWithMeasurements()
                    ? Blocking.start(() -> WireStatus.encode(health.own()))
                    : completedFuture(WireStatus.encode(served.report()))),
        RpcMethod.unary(
            AdminGrpc.getRepliesMethod(), READ, (_, request) -> completedFuture(replies(request))),
        RpcMethod.blocking(AdminGrpc.getChangeMembersMethod(), OPERATE, this::changeMembers),
        RpcMethod.blocking(
            AdminGrpc.getBlockMethod(),
            BREAK,
            (_, request) -> changeLinks(request.getFrom(), request.getTo(), true)),
        RpcMethod.blocking(
            AdminGrpc.getUnblockMethod(),
            BREAK,
            (_, request) -> changeLinks(request.getFrom(), request.getTo(), false)));
  }

  private ChangeMembersReply changeMembers(Caller caller, ChangeMembersRequest request)
      throws InterruptedException {
    MemberRequest change =
        MemberRequest.of(
            request.getAddMap(),
            request.getPromoteList(),
            request.getRemoveList(),
            request.getVote());
    var _ =
        Blocking.await(
            members.changeThroughAnyNode(
                request.getCluster(),
                change,
                request.getIncarnation(),
                request.getPassedOn(),
                caller.cancellation()));
    return ChangeMembersReply.getDefaultInstance();
  }

  /// The replies of the program that is the state machine; empty for the built-in one.
  private RepliesReply replies(RepliesRequest request) {
    RepliesReply.Builder reply = RepliesReply.newBuilder();
    if (served.program() != null) {
      Replies.Slice slice =
          served
              .program()
              .replies()
              .from(request.getFirstIndex(), Math.max(0, request.getCountMax()));
      reply.setFirstIndex(slice.first()).setFirstReply(slice.firstReply());
      Arrays.stream(slice.hashes()).forEach(reply::addHashes);
    }
    StateDigests digests = served.node().stateDigests();
    if (digests != null) {
      reply.putAllStates(digests.recent());
    }
    return reply.build();
  }

  private FaultsReply changeLinks(String from, String to, boolean cuts) {
    Link link =
        from.isEmpty() && to.isEmpty()
            ? null
            : RequestException.parse(() -> new Link(new NodeId(from), new NodeId(to)));
    BlockedLinks now = served.faults().change(link, cuts);
    return FaultsReply.newBuilder()
        .setBlocked(now.blocked())
        .addAllBlockedLinks(now.blockedLinks())
        .addAllUndropped(now.undropped())
        .build();
  }
}
