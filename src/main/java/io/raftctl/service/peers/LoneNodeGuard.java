package io.raftctl.service.peers;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.node.Node;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.service.Background;
import io.raftctl.transport.Expulsion;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.PeerRefusal;
import io.raftctl.transport.RefusalKind;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Keeps a member whose options name no peer from serving as a cluster of its own after it has lost
/// its disk. The first node of a cluster that has grown from one node is such a member. Any thread
/// may call.
///
/// It knows no address to ask. But the other members keep calling its address, and their greetings
/// record its id with another directory. Each such greeting is a claim:
/// - **An empty node** ends after one claim, because it has nothing to lose. With `--rejoin`, it
///   listens for claims before it bootstraps a cluster.
/// - **A node that has founded a cluster** because nobody called in time ends once a majority of
///   the other members claim it. One stranger must not end a healthy cluster.
/// - **A cluster that was restored, or has ever had another member**, was started on purpose, and
///   never ends this way.
final class LoneNodeGuard {
  /// A member greets at least every five seconds.
  private static final long CLAIM_NANOS = Duration.ofSeconds(10).toNanos();

  /// Other machines cause the greetings, so their number is limited.
  private static final int CALLS_MAX = 32;

  private record Call(Greeting greeting, NodeIdentity identity, Address address, long nanos) {}

  private final PeerSettings settings;
  private final Node local;
  private final Background clock;
  private final SortedMap<NodeId, Call> calls = new TreeMap<>();

  private boolean beganEmpty;
  private boolean isListening;
  private boolean wasCalledByOldRelease;

  LoneNodeGuard(PeerSettings settings, Node local, Background clock) {
    this.settings = settings;
    this.local = local;
    this.clock = clock;
  }

  /// The node has loaded its data, and has not taken a turn yet.
  synchronized void begin() {
    NodeIdentity self = local.identity();
    if (self != null && isAlone(self) && self.cluster().isEmpty()) {
      beganEmpty = true;
      isListening = self.mayRejoin();
      if (isListening || !claims(self).isEmpty()) {
        local.blockFounding(true);
      }
    }
  }

  /// Called for each batch of messages whose sender is who it says, and that is meant for this id.
  void greeted(Greeting sender) {
    NodeIdentity identity = sender.identity();
    Address address = sender.address();
    if (sender.isBelowFloor()) {
      calledByOldRelease();
      return;
    }
    if (identity == null || address == null || !settings.namesNoPeer()) {
      return;
    }
    NodeIdentity self = local.identity();
    if (self == null || (isAlone(self) && identity.recordsOther(self.id(), self.incarnation()))) {
      note(new Call(sender, identity, address, clock.nanos()), self);
    }
  }

  private synchronized void note(Call call, @Nullable NodeIdentity self) {
    if (calls.size() < CALLS_MAX || calls.containsKey(call.identity.id())) {
      calls.put(call.identity.id(), call);
    }
    if (self != null && isClaim(call, self)) {
      local.blockFounding(true);
    }
  }

  /// The greeting of an old release is no claim. But it may become one with the upgrade of its
  /// sender, so a node that listens for claims keeps listening.
  private synchronized void calledByOldRelease() {
    wasCalledByOldRelease = true;
  }

  /// The reason to end; null if the node runs on. Called at intervals.
  ///
  /// @param hasListened whether the node has run long enough for each member to call it
  synchronized @Nullable Expulsion check(boolean hasListened) {
    calls.values().removeIf(call -> clock.nanos() - call.nanos > CLAIM_NANOS);
    NodeIdentity self = local.identity();
    if (self == null || !isAlone(self)) {
      return null;
    }
    List<Call> claims = claims(self);
    if (!self.cluster().isEmpty()) {
      return claims.stream()
          .map(claim -> ofSameCluster(claims, claim))
          .filter(LoneNodeGuard::isMajority)
          .findFirst()
          .map(majority -> secondCluster(formerCluster(majority)))
          .orElse(null);
    }
    if (!claims.isEmpty()) {
      return lostDisk(formerCluster(ofSameCluster(claims, claims.getFirst())));
    }
    if (isListening && hasListened && !wasCalledByOldRelease) {
      isListening = false;
      local.blockFounding(false);
    }
    return null;
  }

  /// Whether this node is, or would become, the only member of a cluster that began empty.
  private boolean isAlone(NodeIdentity self) {
    ClusterIdentity own = self.cluster();
    Configuration members = local.status().members();
    return settings.namesNoPeer()
        && (own.isEmpty() || (beganEmptyAlone(own) && self.isRecorded()))
        && members.voters().size() == 1
        && members.learners().isEmpty()
        && members.removed().isEmpty();
  }

  private boolean beganEmptyAlone(ClusterIdentity cluster) {
    return cluster.kind() == ClusterIdentity.Kind.FOUNDED
        && cluster.origin() == 0
        && cluster.founders().size() == 1;
  }

  private List<Call> claims(NodeIdentity self) {
    return calls.values().stream().filter(call -> isClaim(call, self)).toList();
  }

  private boolean isClaim(Call call, NodeIdentity self) {
    ClusterIdentity cluster = call.identity.cluster();
    String name = call.greeting.cluster();
    // A restore gives a cluster a new name, which may be only in the data directories.
    boolean mayBeRenamed = cluster.origin() != 0 || name.startsWith(settings.cluster() + "-");
    // The first members of a larger cluster have options that name peers.
    boolean mayHaveGrown =
        cluster.kind() != ClusterIdentity.Kind.FOUNDED || cluster.founders().size() == 1;
    return call.identity.recordsOther(self.id(), self.incarnation())
        && (name.equals(settings.cluster()) || mayBeRenamed)
        && (beganEmpty || mayHaveGrown);
  }

  private static List<Call> ofSameCluster(List<Call> claims, Call one) {
    return claims.stream()
        .filter(other -> other.greeting.cluster().equals(one.greeting.cluster()))
        .filter(other -> !other.identity.cluster().conflictsWith(one.identity.cluster()))
        .toList();
  }

  private static boolean isMajority(List<Call> claims) {
    int otherMembers = claims.getFirst().identity.records().size() - 1;
    return 2 * claims.size() > otherMembers;
  }

  private static Expulsion.FormerCluster formerCluster(List<Call> claims) {
    return new Expulsion.FormerCluster(
        claims.getFirst().greeting.cluster(), claims.stream().map(Call::address).toList());
  }

  private Expulsion lostDisk(Expulsion.FormerCluster former) {
    return expulsion(
        MembershipChange.refusalAfterLostDisk(settings.id()), RefusalKind.LOST_DISK, former);
  }

  private Expulsion secondCluster(Expulsion.FormerCluster former) {
    String finding =
        "node %s has lost its data directory, and has bootstrapped a second cluster"
            .formatted(settings.id());
    return expulsion(finding, RefusalKind.OUTDATED, former);
  }

  private Expulsion expulsion(String finding, RefusalKind kind, Expulsion.FormerCluster former) {
    String name = PeerRefusal.shown(former.name());
    String message =
        "%s, as the member at %s of cluster '%s' reports"
            .formatted(finding, former.members().getFirst(), name);
    String hint =
        settings.returningTo(former) == null
            ? "start it with its own directory, or with --cluster %s --rejoin".formatted(name)
            : "";
    return new Expulsion(new Problem(ErrorCode.DENIED, message, hint), kind, former);
  }
}
