package io.raftctl.service.peers;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.api.Problem;
import io.raftctl.node.Node;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.Peers;
import io.raftctl.transport.Expulsion;
import io.raftctl.transport.RefusalKind;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Gets this node and its address into the cluster's log. A joining node asks to be added, and a
/// node with a new address asks for the new address to be entered. It asks any node that answers,
/// again and again until its own log has the entry; the request may be repeated safely.
///
/// Only the log shows the result. A node that is killed while it joins therefore continues after
/// its restart.
final class Registration {
  private final PeerSettings settings;
  private final Node local;
  private final KnownMembers knownMembers;
  private final MovedHost host;
  private final Peers peers;
  private final Conflicts conflicts;
  private final Consumer<Expulsion> expelled;

  /// Whether the current log has had the address of this node since its start.
  private boolean wasRecorded;

  /// The last round of requests.
  private CompletableFuture<?> asking = completedFuture(null);

  /// @param expelled receives the reason if the cluster does not accept this node
  Registration(
      PeerSettings settings,
      Node local,
      KnownMembers knownMembers,
      MovedHost host,
      Peers peers,
      Conflicts conflicts,
      Consumer<Expulsion> expelled) {
    this.settings = settings;
    this.local = local;
    this.knownMembers = knownMembers;
    this.host = host;
    this.peers = peers;
    this.conflicts = conflicts;
    this.expelled = expelled;
  }

  /// Called at intervals.
  ///
  /// @param isLeaderless whether this node has known no leader for some time. It then asks even if
  ///   its own log needs no change: the leader's log may have an old address of this node
  void check(long incarnation, boolean isLeaderless) {
    boolean isCurrent = local.hasCaughtUp();
    NodeStatus status = local.status();
    if (isLeaderless && status.members().contains(settings.id())) {
      host.look();
    }
    followLog(status);
    if (known(status, isLeaderless)) {
      wasRecorded |= isCurrent && status.members().contains(settings.id());
    } else if (!isUpdated(status) && asking.isDone()) {
      asking = ask(askable(status.members()).iterator(), status, incarnation);
    }
  }

  /// Whether an operator has entered another address while this node runs. With `raftctl etcd`,
  /// that address stays in the log, as after `etcdctl member update`.
  private boolean isUpdated(NodeStatus status) {
    String recorded = status.members().addresses().get(settings.id());
    return settings.isOfEtcdCommand()
        && wasRecorded
        && recorded != null
        && !recorded.equals(knownMembers.own().toString());
  }

  /// Uses the address of this node in the log if the node listens there. The settings may still
  /// have an old address, and joining nodes use the addresses of the log.
  private void followLog(NodeStatus status) {
    String recorded = status.members().addresses().get(settings.id());
    boolean reached = knownMembers.wasReached() || status.leader() != null;
    if (recorded != null && reached && host.listensAt(recorded)) {
      knownMembers.moveTo(Address.parse(recorded));
    }
  }

  /// Whether no request is needed, usually because the log has this node with its address. If the
  /// disk has lost an entry, or the snapshot before it, the log may be out of date, so a request is
  /// needed.
  private boolean known(NodeStatus status, boolean isLeaderless) {
    if (status.obstacles().damage().any()) {
      return false;
    }
    Configuration members = status.members();
    String recorded = members.addresses().get(settings.id());
    if (!members.contains(settings.id())) {
      // This node must run until its removal is committed. A request to join would be refused, and
      // the refusal would end the node.
      return settings.join().isEmpty() || members.removed().contains(settings.id());
    }
    if (recorded != null && host.listensAt(recorded)) {
      return !isLeaderless;
    }
    if (recorded == null) {
      return !isLeaderless && !knownMembers.hasMoved();
    }
    // The leader's log may have another address, at which the leader cannot reach this node.
    boolean mayBeMissed = isLeaderless && knownMembers.hasMoved();
    return recorded.equals(knownMembers.own().toString()) && !mayBeMissed;
  }

  private Set<Address> askable(Configuration members) {
    Set<Address> askable = new LinkedHashSet<>(settings.join());
    for (NodeId member : members.members()) {
      Address address = knownMembers.members().get(member);
      if (address != null && !member.equals(settings.id())) {
        askable.add(address);
      }
    }
    if (members.contains(settings.id())) {
      askable.add(knownMembers.own()); // This node may be the only member, and so the leader.
    }
    return askable;
  }

  /// Asks one node after another, until one of them has made the change or ended this node.
  private CompletableFuture<?> ask(Iterator<Address> nodes, NodeStatus status, long incarnation) {
    if (!nodes.hasNext()) {
      return completedFuture(null);
    }
    Address address = nodes.next();
    return peers
        .introduce(address, knownMembers.own(), incarnation)
        .handle((_, failure) ->
            failure != null && mayRetry(status, address, RequestException.of(failure)))
        .thenCompose(retries -> retries ? ask(nodes, status, incarnation) : completedFuture(null));
  }

  /// Reports a failed request, and returns whether this node runs on.
  private boolean mayRetry(NodeStatus status, Address asked, RequestException problem) {
    if (problem.refusal() == EtcdError.USER_EMPTY) {
      // The leader sends the log and the nodes' token once an operator has added this node.
      conflicts.report(
          settings.id(),
          "Auth is on, so this node waits for the log, which it gets after 'member add'",
          Conflicts.Shown.NEVER);
      return true;
    }
    RefusalKind kind = problem.kind();
    NodeIdentity self = local.identity();
    if (kind == RefusalKind.LOST_DISK && self != null && self.mayRejoin()) {
      conflicts.report(
          settings.id(),
          "waits for the leader to reach it at the member's address, so that it can rejoin",
          Conflicts.Shown.NEVER);
      return true;
    }
    boolean isRefused =
        List.of(ErrorCode.DENIED, ErrorCode.INVALID, ErrorCode.NOT_FOUND).contains(problem.code());
    // Another node may listen at a member's address, so a refusal does not stop a member.
    if (!isRefused || mayBeMember(status) || mayBeMember(local.status())) {
      complain(status, asked, problem);
      return true;
    }
    // Only the hint of an invalid request is about the settings of this node.
    String hint = problem.code() == ErrorCode.INVALID ? problem.hint() : "";
    expelled.accept(new Expulsion(new Problem(ErrorCode.DENIED, problem.message(), hint), kind));
    return false;
  }

  /// Whether this node may be a member. If its disk has lost entries, one of them may have added
  /// it.
  private boolean mayBeMember(NodeStatus status) {
    return status.members().contains(settings.id()) || status.obstacles().damage().any();
  }

  /// Logs why the request failed, unless this node only suspects that its address has changed.
  private void complain(NodeStatus status, Address asked, RequestException problem) {
    Configuration members = status.members();
    boolean isWrongJoin =
        problem.kind() == RefusalKind.OTHER_HISTORY && settings.join().contains(asked);
    boolean sure =
        isWrongJoin
            || status.obstacles().damage().any()
            || !members.contains(settings.id())
            || members.addresses().containsKey(settings.id());
    if (sure) {
      conflicts.report(
          settings.id(),
          "this node cannot join or report its address through %s, and tries again: %s; %s"
              .formatted(asked, problem.message(), problem.hint()),
          isWrongJoin ? Conflicts.Shown.WHILE_IT_RECURS : Conflicts.Shown.NEVER);
    }
  }
}
