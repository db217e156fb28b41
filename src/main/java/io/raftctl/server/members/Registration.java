package io.raftctl.server.members;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.api.Problem;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.server.NodeSettings;
import io.raftctl.server.grpc.PeerAdmin;
import io.raftctl.service.Blocking;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.ServedNode;
import io.raftctl.transport.Expulsion;
import io.raftctl.transport.RefusalKind;
import io.raftctl.transport.grpc.RateLimitedLog;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Gets this node and its address into the cluster's log. A joining node asks to be added, and a
/// node with a new address asks for the new address to be entered. It asks any node that answers,
/// again and again until its own log has the entry; the request may be repeated safely.
///
/// Only the log shows the result. A node that is killed while it joins therefore continues after
/// its restart.
public final class Registration {
  private static final long PAUSE_MILLIS = 250;

  /// After this many pauses without a known leader, this node may ask even if its own log needs no
  /// change: the leader's log may have an old address of this node.
  private static final int LEADERLESS_PAUSES = 8;

  private final NodeSettings settings;
  private final ServedNode served;
  private final KnownMembers knownMembers;
  private final MovedHost host;
  private final LongSupplier incarnation;
  private final PeerAdmin peers;
  private final Consumer<Expulsion> expelled;
  private final RateLimitedLog limitedLog;

  /// Whether the current log has had the address of this node since its start.
  private boolean wasRecorded;

  /// The pauses in a row without a known leader.
  private int leaderless;

  /// @param knownMembers the addresses of the cluster's nodes, this one included
  /// @param listening the address on which this node listens
  /// @param incarnation the incarnation of the data directory
  /// @param expelled receives the reason if the cluster does not accept this node
  public Registration(
      NodeSettings settings,
      ServedNode served,
      KnownMembers knownMembers,
      Address listening,
      LongSupplier incarnation,
      PeerAdmin peers,
      Consumer<String> log,
      Consumer<Expulsion> expelled) {
    this.settings = settings;
    this.served = served;
    this.knownMembers = knownMembers;
    this.host = new MovedHost(served, peers, knownMembers, listening, log);
    this.incarnation = incarnation;
    this.peers = peers;
    this.expelled = expelled;
    this.limitedLog = new RateLimitedLog(log);
  }

  /// @return the action that stops the requests
  public Runnable start() {
    return Blocking.repeat("introduction", PAUSE_MILLIS, this::check);
  }

  private void check() {
    boolean isCurrent = served.node().hasCaughtUp();
    NodeStatus status = served.node().status();
    if (status.removed().contains(served.id())) {
      expel(RequestException.excluded(MembershipChange.refusalOfRemoved(served.id()), ""));
      return;
    }
    leaderless = status.leader() == null ? leaderless + 1 : 0;
    if (leaderless >= LEADERLESS_PAUSES && status.members().contains(served.id())) {
      host.look();
    }
    followLog(status);
    if (known(status)) {
      wasRecorded |= isCurrent && status.members().contains(served.id());
    } else if (!isUpdated(status)) {
      ask(status);
    }
  }

  /// Whether an operator has entered another address while this node runs. With `raftctl etcd`,
  /// that address stays in the log, as after `etcdctl member update`.
  private boolean isUpdated(NodeStatus status) {
    String recorded = status.members().addresses().get(served.id());
    return settings.etcd().isOfEtcdCommand()
        && wasRecorded
        && recorded != null
        && !recorded.equals(knownMembers.own().toString());
  }

  /// Uses the address of this node in the log if the node listens there. The settings may still
  /// have an old address, and joining nodes use the addresses of the log.
  private void followLog(NodeStatus status) {
    String recorded = status.members().addresses().get(served.id());
    boolean reached = knownMembers.wasReached() || status.leader() != null;
    if (recorded != null && reached && host.listensAt(recorded)) {
      knownMembers.moveTo(Address.parse(recorded));
    }
  }

  /// Whether no request is needed, usually because the log has this node with its address. If the
  /// disk has lost an entry, or the snapshot before it, the log may be out of date, so a request is
  /// needed.
  private boolean known(NodeStatus status) {
    if (status.damage().any()) {
      return false;
    }
    Configuration members = status.members();
    String recorded = members.addresses().get(served.id());
    if (!members.contains(served.id())) {
      // This node must run until its removal is committed. A request to join would be refused, and
      // the refusal would end the node.
      return settings.join().isEmpty() || members.removed().contains(served.id());
    }
    if (recorded != null && host.listensAt(recorded)) {
      return leaderless < LEADERLESS_PAUSES;
    }
    if (recorded == null) {
      return leaderless < LEADERLESS_PAUSES && !knownMembers.hasMoved();
    }
    // The leader's log may have another address, at which the leader cannot reach this node.
    boolean mayBeMissed = leaderless >= LEADERLESS_PAUSES && knownMembers.hasMoved();
    return recorded.equals(knownMembers.own().toString()) && !mayBeMissed;
  }

  private void ask(NodeStatus status) {
    Configuration members = status.members();
    Address own = knownMembers.own();
    Set<Address> askable = new LinkedHashSet<>(settings.join());
    for (NodeId member : members.members()) {
      Address address = served.addressOf(member);
      if (address != null && !member.equals(served.id())) {
        askable.add(address);
      }
    }
    if (members.contains(served.id())) {
      askable.add(own); // This node may be the only member, and so the leader.
    }
    for (Address address : askable) {
      try {
        peers.introduce(address, own, incarnation.getAsLong());
        return;
      } catch (RequestException problem) {
        switch (problem.code()) {
          case DENIED, INVALID, NOT_FOUND -> {
            // Another node may listen at a member's address, so a refusal does not stop a member.
            // With Auth on, the leader sends the log and the nodes' token once an operator has
            // added this node.
            if (problem.refusal() == EtcdError.USER_EMPTY) {
              limitedLog.log(
                  "Auth is on, so this node waits for the log, which it gets after 'member add'");
            } else if (mayBeMember(status) || mayBeMember(served.node().status())) {
              complain(status, address, problem);
            } else {
              expel(problem);
              return;
            }
          }
          default -> complain(status, address, problem);
        }
      }
    }
  }

  /// Only the hint of an invalid request is about the settings of this node.
  private void expel(RequestException refusal) {
    String hint = refusal.code() == ErrorCode.INVALID ? refusal.hint() : "";
    RefusalKind kind = refusal.kind().orOfEarlierRelease(refusal.message(), served.id());
    expelled.accept(new Expulsion(new Problem(ErrorCode.DENIED, refusal.message(), hint), kind));
  }

  /// Whether this node may be a member. If its disk has lost entries, one of them may have added
  /// it.
  private boolean mayBeMember(NodeStatus status) {
    return status.members().contains(served.id()) || status.damage().any();
  }

  /// Logs why the request failed, unless this node only suspects that its address has changed.
  private void complain(NodeStatus status, Address asked, RequestException problem) {
    Configuration members = status.members();
    boolean sure =
        status.damage().any()
            || !members.contains(served.id())
            || members.addresses().containsKey(served.id());
    if (sure) {
      limitedLog.log(
          "this node cannot join or report its address through %s, and tries again: %s; %s"
              .formatted(asked, problem.message(), problem.hint()));
    }
  }
}
