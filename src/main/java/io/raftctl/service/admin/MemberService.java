package io.raftctl.service.admin;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Members;
import io.raftctl.node.Answer;
import io.raftctl.node.Node;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.service.Blocking;
import io.raftctl.service.Limits;
import io.raftctl.service.RequestException;
import io.raftctl.statemachine.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/// Lists and changes the members. Any thread may call. A change waits for its outcome.
///
/// @param introduced receives the addresses of nodes that ask to be entered in the cluster's log
public record MemberService(
    ServedNode served, Peers peers, BiConsumer<NodeId, Address> introduced) {
  /// The members by the last configuration in this node's log.
  public Members list() {
    Configuration members = served.node().status().members();
    List<Members.Member> all = new ArrayList<>();
    for (NodeId node : members.members()) {
      Address address = served.addressOf(node);
      all.add(
          new Members.Member(
              node.value(), address == null ? null : address.toString(), kind(members, node)));
    }
    return new Members(served.cluster(), all, ServedNode.texts(members.removed()));
  }

  private static Members.Kind kind(Configuration members, NodeId node) {
    if (members.learners().contains(node)) {
      return members.joining().contains(node) ? Members.Kind.JOINING : Members.Kind.LEARNER;
    }
    return members.voters().contains(node) ? Members.Kind.VOTER : Members.Kind.LEAVING;
  }

  /// Changes the members, if this node leads.
  public void change(MemberRequest requested, Duration timeout) throws InterruptedException {
    if (!requested.present()) {
      requireNoMove(requested);
    }
    switch (attempt(requested, timeout)) {
      case Answer.Done _ -> {}
      case Answer.Indeterminate(String reason) ->
          throw new RequestException(
              ErrorCode.INDETERMINATE,
              reason,
              "check 'raftctl member ls', or repeat the change, which is safe");
      case Answer failed -> throw RequestException.of(failed, served.members());
    }
  }

  /// Changes the members for a node that joins or has moved, which may ask any member.
  ///
  /// @param cluster the name of the sender's cluster
  /// @param incarnation that of the sender's data directory; 0 if an operator sends the request
  /// @param isPassedOn whether another node has passed the request on
  public void changeThroughAnyNode(
      String cluster, MemberRequest change, long incarnation, boolean isPassedOn)
      throws InterruptedException {
    if (!cluster.equals(served.cluster())) {
      throw new RequestException(
          ErrorCode.DENIED,
          "node %s belongs to cluster '%s', not to '%s'"
              .formatted(served.id(), served.cluster(), cluster),
          "use --cluster " + served.cluster() + " to join it");
    }
    NodeStatus now = served.node().status();
    for (Map.Entry<NodeId, Address> added : change.add().entrySet()) {
      NodeId node = added.getKey();
      // A node with a member's id and another data directory cannot change the member's address,
      // because the member itself may still run.
      if (incarnation != 0 && now.committedMembers().hasOtherIncarnation(node, incarnation)) {
        throw new RequestException(
            ErrorCode.DENIED,
            MembershipChange.refusalAfterLostDisk(node),
            "remove it, and add it with a new id");
      }
      if (change.vote()
          && (incarnation == 0 || !now.members().hasOtherIncarnation(node, incarnation))) {
        introduced.accept(node, added.getValue());
      }
    }
    NodeId leader = now.leader();
    // This node has no address of a leader that is being removed. It then answers "not leader",
    // and the sender tries again.
    if (leader != null && !now.leads() && !isPassedOn && served.addressOf(leader) != null) {
      peers.changeMembers(leader, change, incarnation);
    } else {
      change(incarnation == 0 ? change : change.sentByTheNodes(), Limits.TIMEOUT_DEFAULT);
    }
  }

  /// Refuses new addresses for members that run. A running node enters its own address in the log
  /// again, so the change would not last. Only the leader checks it, because any other node refuses
  /// the change anyway.
  public void requireNoMove(MemberRequest request) {
    if (!served.node().status().leads()) {
      return;
    }
    request
        .add()
        .forEach(
            (node, wanted) -> {
              // A node without a host in its address takes the address that the log gets.
              Address known = served.addressOf(node);
              if (known != null && !known.isAnyHost() && isNew(wanted) && isRunning(node)) {
                throw new RequestException(
                    ErrorCode.DENIED,
                    "node %s runs at %s, and a running node keeps its address"
                        .formatted(node, known),
                    "to move it, restart it with --listen " + wanted);
              }
            });
  }

  /// Whether no member has the address. If one has it, the request changes nothing or is refused.
  private boolean isNew(Address wanted) {
    return !wanted.isAnyHost() && served.members().values().stream().noneMatch(wanted::isSameAs);
  }

  private boolean isRunning(NodeId node) {
    return node.equals(served.id()) || peers.status(node).report() != null;
  }

  /// Proposes a change without [#requireNoMove], and returns the node's answer.
  public Answer attempt(MemberRequest requested, Duration timeout) throws InterruptedException {
    Node node = served.node();
    NodeStatus now = node.status();
    if (!now.leads()) {
      return new Answer.NotLeader(now.leader());
    }
    MembershipChange change = requested.from(now.members(), served.members());
    if (change == null) {
      // The log already has the requested members. An entry that is not committed may still go.
      return isSettled(now)
          ? new Answer.Done(new EntryId(now.term(), now.commitIndex()), Reply.ok(""))
          : new Answer.Unavailable("another change of the members is in progress");
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    CompletableFuture<Answer> first = new CompletableFuture<>();
    node.change(now.members(), change, timeout, first::complete);
    Answer outcome = Blocking.await(first);
    NodeStatus after = node.status();
    if (!(outcome instanceof Answer.Done)
        || !(after.members().joint() || after.committedMembers().joint())) {
      return outcome;
    }
    // A change of several voters takes two entries. The first one decides the change, and the
    // second one, which the leader adds, ends it. A former leader cannot know the outcome.
    served.watch().await(() -> isSettled(node.status()) || !node.status().leads(), deadline);
    return isSettled(node.status())
        ? outcome
        : new Answer.Indeterminate(
            "the change of the voters is committed, but its last step did not end in time");
  }

  private static boolean isSettled(NodeStatus now) {
    return now.members().equals(now.committedMembers()) && !now.members().joint();
  }
}
