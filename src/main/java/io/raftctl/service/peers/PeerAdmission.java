package io.raftctl.service.peers;

import io.raftctl.api.Address;
import io.raftctl.api.Build;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.node.Node;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.security.CertifiedName;
import io.raftctl.service.RequestException;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.PeerCheck;
import io.raftctl.transport.PeerRefusal;
import io.raftctl.transport.RefusalKind;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides whose messages this node takes, and at which address it answers them.
///
/// An unknown node may be a member by log entries that this node lacks. It may be the leader that
/// will send them, or a candidate that needs this node's vote. Its messages are therefore accepted,
/// unless it belongs to another history. It cannot disturb the cluster, because no node votes for
/// it while there is a leader (PreVote, CheckQuorum). A leader knows all members, so it tells other
/// nodes that they are not members.
///
/// With Auth on, each sender needs a certificate or a [proof][PeerProofs].
public final class PeerAdmission implements PeerCheck {
  private static final PeerRefusal UNDECIDED = new PeerRefusal(RefusalKind.UNDECIDED, "");

  static final PeerRefusal OLD_RELEASE =
      new PeerRefusal(
          RefusalKind.OLD_RELEASE,
          ("%2$s cannot work with releases before %1$s; upgrade all nodes to %1$s first, or stop"
                  + " all nodes and start them with %2$s")
              .formatted(FormatVersion.FLOOR_RELEASE, Build.version()));

  private static final PeerRefusal OTHER_HISTORY =
      new PeerRefusal(
          RefusalKind.OTHER_HISTORY,
          "the two nodes have the data of different clusters with the same name; either may be the"
              + " right one, so keep both directories, and compare 'raftctl status' at each"
              + " address");

  private static final PeerRefusal DIVERGED =
      new PeerRefusal(
          RefusalKind.DIVERGED,
          "the logs of the two nodes have diverged, as after a rollback of a majority; each may"
              + " have writes that the other lacks, so keep both directories");

  private final PeerSettings settings;
  private final Node local;
  private final Supplier<Greeting> own;
  private final KnownMembers known;
  private final PeerResponses responses;
  private final Conflicts conflicts;
  private final LoneNodeGuard lone;
  private final PeerProofs proofs;

  PeerAdmission(
      PeerSettings settings,
      Node local,
      Supplier<Greeting> own,
      KnownMembers known,
      PeerResponses responses,
      Conflicts conflicts,
      LoneNodeGuard lone,
      PeerProofs proofs) {
    this.settings = settings;
    this.local = local;
    this.own = own;
    this.known = known;
    this.responses = responses;
    this.conflicts = conflicts;
    this.lone = lone;
    this.proofs = proofs;
  }

  /// Refuses a request that a node of another history sends or forwards.
  ///
  /// @throws RequestException that lets the sender retry elsewhere
  public static void requireSameHistory(Node local, ClusterIdentity sender) {
    if (local.cluster().conflictsWith(sender)) {
      Problem problem =
          new Problem(
              ErrorCode.UNAVAILABLE,
              "node %s has the data of another cluster".formatted(local.status().id()),
              "check the addresses and data directories");
      throw new RequestException(problem, RefusalKind.OTHER_HISTORY);
    }
  }

  static String rolledBack(NodeId node) {
    return "node %s was rolled back: its data directory lacks entries that it has acknowledged"
        .formatted(node);
  }

  @Override
  public @Nullable PeerRefusal refusal(Greeting sender, String to, @Nullable CertifiedName caller) {
    PeerRefusal refusal = wrongName(sender, to, caller);
    boolean isProven = caller != null || proofs.accepts(sender);
    if (isProven && wrongId(sender, to, caller) == null) {
      lone.greeted(sender);
    }
    if (refusal == null && sender.isBelowFloor()) {
      refusal = OLD_RELEASE;
    }
    if (refusal == null) {
      known.noteReached();
      refusal = wrongNode(sender, own.get(), isProven);
    }
    if (refusal == null) {
      known.answerAt(sender.id(), sender.address());
    } else if (refusal.kind() != RefusalKind.UNDECIDED) {
      conflicts.report(sender.id(), "refused node '" + sender.id() + "': ", refusal);
    }
    return refusal;
  }

  private @Nullable PeerRefusal wrongName(
      Greeting sender, String to, @Nullable CertifiedName caller) {
    if (!sender.cluster().equals(settings.cluster())) {
      String why =
          "its cluster is '%s', not '%s'"
              .formatted(PeerRefusal.shown(sender.cluster()), settings.cluster());
      return new PeerRefusal(RefusalKind.OTHER_CLUSTER, why);
    }
    return wrongId(sender, to, caller);
  }

  private @Nullable PeerRefusal wrongId(
      Greeting sender, String to, @Nullable CertifiedName caller) {
    if (!to.equals(settings.id().value())) {
      return other(
          "its messages are for node '%s', but the receiver is node '%s'"
              .formatted(PeerRefusal.shown(to), settings.id()));
    }
    if (sender.id().equals(settings.id())) {
      return other("its id '%s' is that of the receiver".formatted(sender.id()));
    }
    return caller == null || isCertified(caller, sender)
        ? null
        : other(PeerRefusal.OTHER_CERTIFICATE + caller);
  }

  /// Whether the certificate is that of the node. A certificate without the name of a node or
  /// client must name the node's host: the one that is known here, or else the reported one.
  private boolean isCertified(CertifiedName caller, Greeting sender) {
    Address address = known.members().getOrDefault(sender.id(), sender.address());
    return caller.isNode(sender.id().value(), address == null ? "" : address.host());
  }

  /// The history comes first, because an id means nothing in another cluster.
  private @Nullable PeerRefusal wrongNode(Greeting sender, Greeting self, boolean isProven) {
    if (self.isStarting()) {
      return UNDECIDED;
    }
    if (sender.identity() != null
        && self.identity() != null
        && self.identity().cluster().conflictsWith(sender.identity().cluster())) {
      return OTHER_HISTORY;
    }
    NodeStatus status = local.status();
    // Only a committed entry excludes a node, because an uncommitted one may be replaced.
    if (status.isRemoved(sender.id())
        && (sender.identity() == null || !sender.identity().hasReturnedAfter(status.members()))) {
      return new PeerRefusal(RefusalKind.EXCLUDED, MembershipChange.refusalOfRemoved(sender.id()));
    }
    PeerRefusal refusal = isProven ? duplicate(sender) : unproven(sender);
    if (refusal == null) {
      refusal = wrongDirectory(sender, status);
    }
    if (refusal == null
        && sender.identity() != null
        && status.divergence().hasDiverged(sender.identity().openings())) {
      refusal = DIVERGED;
    }
    if (refusal == null && self.identity() != null) {
      refusal = wrongOwnDirectory(sender, self.identity(), status);
    }
    return refusal == null ? noMember(sender, status) : refusal;
  }

  /// A member that has just started can prove itself only once it has answered this node.
  private PeerRefusal unproven(Greeting sender) {
    Address address = known.members().get(sender.id());
    Address reported = sender.address();
    if (address != null && reported != null && (reported.equals(address) || reported.isAnyHost())) {
      known.probe(sender.id());
      return UNDECIDED;
    }
    return other(
        ("Auth is on, and the process at %s has no credential of the cluster; if it is to be node"
                + " %2$s, run 'raftctl member add %2$s=HOST:PORT'")
            .formatted(reported, sender.id()));
  }

  private @Nullable PeerRefusal duplicate(Greeting sender) {
    Address address = known.members().get(sender.id());
    boolean isElsewhere =
        address != null && sender.address() != null && !address.equals(sender.address());
    return switch (responses.uniqueness(sender, isElsewhere)) {
      case UNIQUE -> null;
      case UNDECIDED -> {
        known.probe(sender.id());
        yield UNDECIDED;
      }
      case DUPLICATE ->
          new PeerRefusal(
              RefusalKind.DUPLICATE,
              "node %s already runs, and the process at %s is a second one with its id"
                  .formatted(sender.id(), sender.address()));
    };
  }

  private @Nullable PeerRefusal wrongDirectory(Greeting sender, NodeStatus status) {
    NodeId id = sender.id();
    NodeIdentity identity = sender.identity();
    if (identity == null) {
      return null;
    }
    if (identity.isRolledBack()) {
      return new PeerRefusal(RefusalKind.OUTDATED, rolledBack(id));
    }
    if (identity.isReplacedIn(status.committedMembers())) {
      return new PeerRefusal(
          RefusalKind.OUTDATED,
          "node %s has rejoined with a newer data directory than this one".formatted(id));
    }
    if (identity.isRecorded() || !identity.contradicts(status.members())) {
      return null;
    }
    if (!identity.mayRejoin()) {
      return new PeerRefusal(RefusalKind.LOST_DISK, MembershipChange.refusalAfterLostDisk(id));
    }
    conflicts.report(
        id,
        ("node %s has lost its data directory, and can rejoin if the other members have a leader;"
                + " is its volume mounted?")
            .formatted(id),
        Conflicts.Shown.UNTIL_RESOLVED);
    return null;
  }

  private @Nullable PeerRefusal wrongOwnDirectory(
      Greeting sender, NodeIdentity self, NodeStatus status) {
    if (self.isRolledBack()) {
      return new PeerRefusal(RefusalKind.WRONG_RECEIVER, rolledBack(self.id()));
    }
    NodeIdentity identity = sender.identity();
    if (identity == null
        || self.cluster().isFounded()
        || status.obstacles().damage().any()
        || !identity.recordsOther(self.id(), self.incarnation())) {
      return null;
    }
    if (!isOwnCluster(identity.cluster())) {
      return UNDECIDED;
    }
    return self.mayRejoin()
        ? null
        : new PeerRefusal(
            RefusalKind.WRONG_RECEIVER, MembershipChange.refusalAfterLostDisk(self.id()));
  }

  /// Whether the cluster is the one that this empty node's options name. Another cluster may know
  /// this address from a dead member.
  private boolean isOwnCluster(ClusterIdentity cluster) {
    int support = 0;
    for (NodeId peer : settings.members().keySet()) {
      Greeting greeting = responses.answering(peer);
      if (greeting != null
          && greeting.identity() != null
          && greeting.identity().cluster().isFounded()) {
        support += greeting.identity().cluster().conflictsWith(cluster) ? -1 : 1;
      }
    }
    return support > 0 || !settings.join().isEmpty();
  }

  private @Nullable PeerRefusal noMember(Greeting sender, NodeStatus status) {
    NodeId node = sender.id();
    if (known.members().containsKey(node) || status.members().contains(node)) {
      return null;
    }
    if (status.leads() && status.members().removed().contains(node)) {
      return other("node " + node + " is being removed");
    }
    if (status.leads()) {
      return new PeerRefusal(
          RefusalKind.UNKNOWN_NODE,
          "node " + node + " is not a member; add it with 'raftctl member add'");
    }
    return sender.address() == null
        ? other("node " + node + " is not a member as far as the receiver knows")
        : null;
  }

  private static PeerRefusal other(String why) {
    return new PeerRefusal(RefusalKind.OTHER, why);
  }

  /// Called when a node asks for its address to be entered in the log. This node uses a member's
  /// new address at once: otherwise the cluster may be unable to commit the entry.
  ///
  /// @throws RequestException if the member still answers at another address
  public void introduced(NodeId node, Address address) {
    if (!local.status().members().contains(node)) {
      return;
    }
    Address before = known.members().get(node);
    boolean isSelf = node.equals(settings.id());
    boolean moves = before != null && !before.equals(address) && !address.isAnyHost();
    if (moves && (isSelf || !responses.mayMove(node, address))) {
      known.probe(node);
      throw new RequestException(
          ErrorCode.UNAVAILABLE,
          "node %s may still run at %s, so it cannot move to %s".formatted(node, before, address),
          "never run two nodes on copies of one data directory");
    }
    if (!isSelf) {
      known.answerAt(node, address);
    }
  }
}
