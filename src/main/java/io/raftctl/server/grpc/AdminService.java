package io.raftctl.server.grpc;

import io.grpc.stub.StreamObserver;
import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.node.Answer;
import io.raftctl.proto.v1.AdminGrpc;
import io.raftctl.proto.v1.BlockRequest;
import io.raftctl.proto.v1.ChangeMembersReply;
import io.raftctl.proto.v1.ChangeMembersRequest;
import io.raftctl.proto.v1.FaultsReply;
import io.raftctl.proto.v1.RepliesReply;
import io.raftctl.proto.v1.RepliesRequest;
import io.raftctl.proto.v1.StatusReply;
import io.raftctl.proto.v1.StatusRequest;
import io.raftctl.proto.v1.UnblockRequest;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.service.Limits;
import io.raftctl.service.MemberRequest;
import io.raftctl.service.PeerAdmin;
import io.raftctl.service.RequestException;
import io.raftctl.service.RunningMembers;
import io.raftctl.service.ServedNode;
import io.raftctl.transport.Link;
import java.util.function.BiConsumer;

/// Answers requests of operators and of other nodes. A blocked node still answers operators,
/// because only its links to peers are cut.
public final class AdminService extends AdminGrpc.AdminImplBase {
  private final ServedNode served;

  private final PeerAdmin peers;

  private final BiConsumer<NodeId, Address> introduced;

  /// @param introduced receives the addresses of nodes that ask to be entered in the cluster's log
  public AdminService(ServedNode served, PeerAdmin peers, BiConsumer<NodeId, Address> introduced) {
    this.served = served;
    this.peers = peers;
    this.introduced = introduced;
  }

  @Override
  public void changeMembers(
      ChangeMembersRequest request, StreamObserver<ChangeMembersReply> answer) {
    NodeId leader = served.node().status().leader();
    try {
      requireOurs(request.getCluster());
      MemberRequest change = memberRequest(request);
      requireSameDirectory(change, request.getIncarnation());
      if (request.getVote()) {
        introduce(change, request.getIncarnation());
      }
      if (leader != null && !leader.equals(served.id()) && !request.getPassedOn()) {
        Thread.ofVirtual().name("members").start(() -> passOn(leader, request, answer));
      } else if (change.present()) {
        served.change(change, Limits.TIMEOUT_DEFAULT, outcome -> answerChange(outcome, answer));
      } else {
        Thread.ofVirtual().name("members").start(() -> changeForOperator(change, answer));
      }
    } catch (RequestException problem) {
      answer.onError(problem.toException());
    }
  }

  private void changeForOperator(MemberRequest change, StreamObserver<ChangeMembersReply> answer) {
    try {
      new RunningMembers(served, peers).requireNoMove(change);
      served.change(change, Limits.TIMEOUT_DEFAULT, outcome -> answerChange(outcome, answer));
    } catch (RequestException problem) {
      answer.onError(problem.toException());
    }
  }

  private void requireOurs(String cluster) throws RequestException {
    if (!cluster.equals(served.cluster())) {
      throw new RequestException(
          ErrorCode.DENIED,
          "node %s belongs to cluster '%s', not to '%s'"
              .formatted(served.id(), served.cluster(), cluster),
          "use --cluster " + served.cluster() + " to join it");
    }
  }

  /// A node that has the id of a member but another data directory cannot change the member's
  /// address, because the member itself may still run.
  private void requireSameDirectory(MemberRequest change, long incarnation)
      throws RequestException {
    Configuration members = served.node().status().committedMembers();
    for (NodeId node : change.add().keySet()) {
      if (incarnation != 0 && members.hasOtherIncarnation(node, incarnation)) {
        throw new RequestException(
            ErrorCode.DENIED,
            MembershipChange.refusalAfterLostDisk(node),
            "remove it, and add it with a new id");
      }
    }
  }

  /// Reports the new addresses of members, except those whose data directory differs from the one
  /// in the log. The log's last configuration counts, even if it is not committed yet.
  private void introduce(MemberRequest change, long incarnation) {
    Configuration members = served.node().status().members();
    change
        .add()
        .forEach(
            (node, address) -> {
              if (incarnation == 0 || !members.hasOtherIncarnation(node, incarnation)) {
                introduced.accept(node, address);
              }
            });
  }

  private static MemberRequest memberRequest(ChangeMembersRequest request) throws RequestException {
    MemberRequest change =
        MemberRequest.of(
            request.getAddMap(),
            request.getPromoteList(),
            request.getRemoveList(),
            request.getVote());
    return request.getIncarnation() == 0 ? change : change.sentByTheNodes();
  }

  private void passOn(
      NodeId leader, ChangeMembersRequest request, StreamObserver<ChangeMembersReply> answer) {
    try {
      peers.change(leader, request);
      answer.onNext(ChangeMembersReply.getDefaultInstance());
      answer.onCompleted();
    } catch (RequestException problem) {
      answer.onError(problem.toException());
    }
  }

  private void answerChange(Answer outcome, StreamObserver<ChangeMembersReply> answer) {
    if (outcome instanceof Answer.Done) {
      answer.onNext(ChangeMembersReply.getDefaultInstance());
      answer.onCompleted();
    } else {
      answer.onError(served.problemOfChange(outcome).toException());
    }
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusReply> answer) {
    answer.onNext(served.status());
    answer.onCompleted();
  }

  @Override
  public void replies(RepliesRequest request, StreamObserver<RepliesReply> answer) {
    answer.onNext(served.replies(request.getFirstIndex(), Math.max(0, request.getCountMax())));
    answer.onCompleted();
  }

  @Override
  public void block(BlockRequest request, StreamObserver<FaultsReply> answer) {
    change(
        answer,
        () -> {
          if (request.getFrom().isEmpty() && request.getTo().isEmpty()) {
            served.faults().block();
          } else {
            served.faults().block(link(request.getFrom(), request.getTo()));
          }
        });
  }

  @Override
  public void unblock(UnblockRequest request, StreamObserver<FaultsReply> answer) {
    change(
        answer,
        () -> {
          if (request.getFrom().isEmpty() && request.getTo().isEmpty()) {
            served.faults().unblock();
          } else {
            served.faults().unblock(link(request.getFrom(), request.getTo()));
          }
        });
  }

  /// A change of this node's faults.
  private interface FaultsChange {
    void make() throws RequestException;
  }

  /// Runs on a thread of its own, because a change of the packet filter waits for another program.
  private void change(StreamObserver<FaultsReply> answer, FaultsChange change) {
    Thread.ofVirtual()
        .name("faults")
        .start(
            () -> {
              try {
                change.make();
                answer.onNext(served.faultsReply());
                answer.onCompleted();
              } catch (RequestException problem) {
                answer.onError(problem.toException());
              }
            });
  }

  private static Link link(String from, String to) throws RequestException {
    try {
      return new Link(new NodeId(from), new NodeId(to));
    } catch (IllegalArgumentException e) {
      throw RequestException.invalid(String.valueOf(e.getMessage()));
    }
  }
}
