package io.raftctl.service.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.api.status.Members;
import io.raftctl.node.Answer;
import io.raftctl.node.Cancellation;
import io.raftctl.node.Node;
import io.raftctl.node.NodeRequest;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.service.Background;
import io.raftctl.service.Limits;
import io.raftctl.service.RequestException;
import io.raftctl.statemachine.Reply;
import io.raftctl.transport.RefusalKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/// Lists and changes the members. Any thread may call. Only [#requireNoMove] waits, and the methods
/// that call it for an operator.
public final class MemberService {
  private final String cluster;
  private final Node local;
  private final Map<NodeId, Address> addresses;
  private final Map<NodeId, Address> clientAddresses;
  private final Peers peers;
  private final BiConsumer<NodeId, Address> introduced;
  private final BooleanSupplier hasMoved;
  private final Background background;

  /// @param addresses the known addresses
  /// @param introduced receives the addresses of nodes that ask to be entered in the cluster's log,
  ///   and may refuse them
  /// @param hasMoved whether this node's address differs from that in the options of the others
  public MemberService(
      String cluster,
      Node local,
      Map<NodeId, Address> addresses,
      Map<NodeId, Address> clientAddresses,
      Peers peers,
      BiConsumer<NodeId, Address> introduced,
      BooleanSupplier hasMoved,
      Background background) {
    this.cluster = cluster;
    this.local = local;
    this.addresses = addresses;
    this.clientAddresses = clientAddresses;
    this.peers = peers;
    this.introduced = introduced;
    this.hasMoved = hasMoved;
    this.background = background;
  }

  /// The members by the last configuration in this node's log.
  public Members list() {
    Configuration members = local.status().members();
    List<Members.Member> all = new ArrayList<>();
    for (NodeId node : members.members()) {
      Address address = addresses.get(node);
      all.add(
          new Members.Member(
              node.value(), address == null ? null : address.toString(), kind(members, node)));
    }
    return new Members(cluster, all, LocalMember.texts(members.removed()));
  }

  private static Members.Kind kind(Configuration members, NodeId node) {
    if (members.learners().contains(node)) {
      return members.joining().contains(node) ? Members.Kind.JOINING : Members.Kind.LEARNER;
    }
    return members.voters().contains(node) ? Members.Kind.VOTER : Members.Kind.LEAVING;
  }

  /// Changes the members, if this node leads.
  public CompletableFuture<Void> change(
      MemberRequest requested, Duration timeout, Cancellation cancellation) {
    if (!requested.present()) {
      requireNoMove(requested);
    }
    return attempt(requested, timeout, cancellation)
        .thenAccept(outcome -> {
          if (outcome instanceof Answer.Indeterminate(String reason)) {
            String hint = "check 'raftctl member ls', or repeat the change, which is safe";
            throw new RequestException(ErrorCode.INDETERMINATE, reason, hint);
          }
          if (!(outcome instanceof Answer.Done)) {
            throw RequestException.of(outcome, clientAddresses);
          }
        });
  }

  /// Changes the members for a node that joins or has moved, which may ask any member.
  ///
  /// @param named the name of the sender's cluster
  /// @param incarnation that of the sender's data directory; 0 if an operator sends the request
  /// @param isPassedOn whether another node has passed the request on
  public CompletableFuture<?> changeThroughAnyNode(
      String named,
      MemberRequest change,
      long incarnation,
      boolean isPassedOn,
      Cancellation cancellation) {
    NodeStatus now = local.status();
    if (!named.equals(cluster)) {
      throw new RequestException(
          ErrorCode.DENIED,
          "node %s belongs to cluster '%s', not to '%s'".formatted(now.id(), cluster, named),
          "use --cluster " + cluster + " to join it");
    }
    for (Map.Entry<NodeId, Address> added : change.add().entrySet()) {
      NodeId node = added.getKey();
      // A node with a member's id and another data directory cannot change the member's address,
      // because the member itself may still run.
      if (incarnation != 0
          && now.committedMembers().hasOtherIncarnation(node, incarnation)
          && !now.members().isRecorded(node, incarnation)) {
        throw new RequestException(
            new Problem(
                ErrorCode.DENIED,
                MembershipChange.refusalAfterLostDisk(node),
                "start it with its own directory, or with --rejoin"),
            RefusalKind.LOST_DISK);
      }
      if (change.vote()
          && (incarnation == 0 || !now.members().hasOtherIncarnation(node, incarnation))) {
        introduced.accept(node, added.getValue());
      }
    }
    NodeId leader = now.leader();
    // This node has no address of a leader that is being removed. It then answers "not leader",
    // and the sender tries again.
    if (leader != null && !now.leads() && !isPassedOn && addresses.get(leader) != null) {
      if (!local.lifecycle().knowsUsers()) {
        throw RequestException.notCaughtUp(); // The leader would take it for this node's request.
      }
      CompletableFuture<?> forwarded = peers.changeMembers(leader, change, incarnation);
      cancellation.attach(forwarded);
      return forwarded;
    }
    return change(
        incarnation == 0 ? change : change.sentByTheNodes(), Limits.TIMEOUT_DEFAULT, cancellation);
  }

  /// Refuses new addresses for members that run. A running node enters its own address in the log
  /// again, so the change would not last. Only the leader checks it, because any other node refuses
  /// the change anyway.
  public void requireNoMove(MemberRequest request) {
    if (!local.status().leads()) {
      return;
    }
    for (Map.Entry<NodeId, Address> added : request.add().entrySet()) {
      NodeId node = added.getKey();
      Address wanted = added.getValue();
      // A node without a host in its address takes the address that the log gets.
      Address known = addresses.get(node);
      if (known != null && !known.isAnyHost() && isNew(wanted) && isRunning(node)) {
        throw new RequestException(
            ErrorCode.DENIED,
            "node %s runs at %s, and a running node keeps its address".formatted(node, known),
            "to move it, restart it with --listen " + wanted);
      }
    }
  }

  /// Whether no member has the address. If one has it, the request changes nothing or is refused.
  private boolean isNew(Address wanted) {
    return !wanted.isAnyHost() && addresses.values().stream().noneMatch(wanted::isSameAs);
  }

  private boolean isRunning(NodeId node) {
    return node.equals(local.status().id()) || peers.status(node).join().report() != null;
  }

  /// Proposes a change without [#requireNoMove], and returns the node's answer.
  public CompletableFuture<Answer> attempt(
      MemberRequest requested, Duration timeout, Cancellation cancellation) {
    NodeStatus now = local.status();
    if (!now.leads()) {
      return completedFuture(new Answer.NotLeader(now.leader()));
    }
    SortedMap<NodeId, Address> known = new TreeMap<>(addresses);
    if (requested.add().containsKey(now.id()) && hasMoved.getAsBoolean()) {
      known.remove(now.id()); // Only this node knows its address, so the log must get it.
    }
    MembershipChange change = requested.from(now.members(), known);
    if (change == null) {
      // The log already has the requested members. An entry that is not committed may still go.
      return completedFuture(
          isSettled(now)
              ? new Answer.Done(new EntryId(now.term(), now.log().commitIndex()), Reply.ok(""))
              : new Answer.Unavailable("another change of the members is in progress"));
    }
    long deadline = background.nanos() + timeout.toNanos();

    return local
        .request(new NodeRequest.ChangeMembers(now.members(), change), timeout, cancellation)
        .thenComposeAsync(
            outcome ->
                outcome instanceof Answer.Done
                    ? ended(outcome, deadline)
                    : completedFuture(outcome),
            background::soon);
  }

  /// A change of several voters takes two entries. The first one decides the change, and the second
  /// one, which the leader adds, ends it. A former leader cannot know the outcome.
  private CompletableFuture<Answer> ended(Answer done, long deadlineNanos) {
    NodeStatus after = local.status();
    if (!after.members().joint() && !after.committedMembers().joint()) {
      return completedFuture(done);
    }
    CompletableFuture<NodeStatus> end = local.when(now -> isSettled(now) || !now.leads());
    Duration left = Duration.ofNanos(Math.max(0, deadlineNanos - background.nanos()));
    background.brieflyAfter(left, () -> end.complete(local.status()));
    String late = "the change of the voters is committed, but its last step did not end in time";
    return end.thenApply(now -> isSettled(now) ? done : new Answer.Indeterminate(late));
  }

  private static boolean isSettled(NodeStatus now) {
    return now.members().equals(now.committedMembers()) && !now.members().joint();
  }
}
