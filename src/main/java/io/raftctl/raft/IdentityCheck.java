package io.raftctl.raft;

import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.raft.members.TermOpenings.Opening;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Keeps the messages of other histories and of wrong data directories away from the rest of the
/// core. [ClusterIdentity] and [NodeIncarnation] have the argument for safety.
///
/// A node already refuses most of these senders at its port, and tells them why. But only this
/// check sees the log at the moment in which a message is handled.
final class IdentityCheck {
  private final RaftState state;
  private final Election election;

  /// An entry of the log that was committed before the start. Without it, a restarted node would
  /// let a rolled-back majority replace all entries after its snapshot.
  private final EntryId committedBefore;

  /// The identity by the configuration `identified`.
  private NodeIdentity own;

  private Configuration identified;

  /// The openings of the log, at the time of `identified`.
  private SortedMap<Long, Opening> openings;

  /// The cluster of the first leader that this node has followed without an identity. The node may
  /// have a part of that leader's snapshot, so it follows no other cluster.
  private ClusterIdentity followed = ClusterIdentity.NONE;

  IdentityCheck(RaftState state, Election election, EntryId committed) {
    this.state = state;
    this.election = election;
    // If the log has lost the entry, the term in which it was committed may be lost too.
    this.committedBefore = state.log.contains(committed) ? committed : EntryId.NONE;
    this.identified = state.members();
    this.own = identify(state);
    this.openings = state.configurations.openings();
  }

  /// This node's identity. It is the same object until the configuration changes.
  @SuppressWarnings("ReferenceEquality") // It is called for each message.
  NodeIdentity own() {
    if (identified != state.members() || own.isRolledBack() != state.isRolledBack) {
      identified = state.members();
      own = identify(state);
      openings = state.configurations.openings();
    }
    return own;
  }

  /// A node that has lost its term does not know in which terms its entries were committed.
  DivergenceCheck divergence() {
    var _ = own();
    long term = state.remembers() ? state.term : Long.MAX_VALUE;
    boolean isBehind = state.commitIndex < committedBefore.index();
    EntryId committed = isBehind ? committedBefore : state.log.idAt(state.commitIndex);
    return new DivergenceCheck(openings, committed, term);
  }

  /// This node's cluster, or that of its leader while its own log has none.
  ClusterIdentity cluster() {
    return own().cluster().isFounded() || !followed.isFounded() ? own().cluster() : followed;
  }

  private static NodeIdentity identify(RaftState state) {
    RaftConfig config = state.config;
    Configuration members = state.members();
    return new NodeIdentity(
        config.id(),
        config.incarnation(),
        clusterOf(members, config),
        members.incarnations(),
        members.rejoinsOf(config.id()),
        config.mayRejoin(),
        state.isRolledBack,
        members.openings());
  }

  private static ClusterIdentity clusterOf(Configuration members, RaftConfig config) {
    if (members.identity().isFounded()) {
      return members.identity();
    }
    if (members.incarnations().isEmpty()) {
      return ClusterIdentity.unfounded(config.origin());
    }
    boolean isRecorded = members.isRecorded(config.id(), config.incarnation());
    ClusterIdentity.Kind kind =
        isRecorded ? ClusterIdentity.Kind.UPGRADED : ClusterIdentity.Kind.PARTIAL;
    return new ClusterIdentity(kind, 0, members.incarnations());
  }

  /// Whether the core may handle a message.
  boolean admits(Input.Received received) {
    Message message = received.message();
    NodeIdentity sender = received.sender();
    if (state.isRolledBack || isForeign(message, sender)) {
      return false;
    }
    if (sender != null && divergence().hasDiverged(sender.openings())) {
      return false;
    }
    if (isForOtherDirectory(message, sender)) {
      askToRejoin(message);
      return false;
    }
    if (state.members().hasOtherIncarnation(message.from(), received.incarnation())) {
      noteRejoin(sender);
      if (!mayHaveRejoined(message, sender)) {
        return false;
      }
    }
    if (message instanceof Message.Heartbeat heartbeat && provesRollback(heartbeat)) {
      state.isRolledBack = true;
      election.follow(state.term, null);
      return false;
    }
    if (sender != null && message instanceof Message.FromLeader && !own().cluster().isFounded()) {
      followed = sender.cluster();
    }
    return true;
  }

  private boolean isForeign(Message message, @Nullable NodeIdentity sender) {
    if (sender == null) {
      // Nothing shows that the sender belongs to this history, so it must not lead it.
      return seeksFollowers(message)
          && state.configurations.at(state.commitIndex).identity().isFounded();
    }
    if (state.log.lacksSnapshot()
        && !cluster().isFounded()
        && message instanceof Message.WithoutTerm) {
      // The identity was in the lost snapshot. Only a peer that knows this directory may replace
      // it.
      return sender.cluster().isFounded()
          && !Objects.equals(sender.records().get(state.id()), state.config.incarnation());
    }
    return own().cluster().conflictsWith(sender.cluster())
        || (!own().cluster().isFounded() && followed.conflictsWith(sender.cluster()));
  }

  private static boolean seeksFollowers(Message message) {
    return message instanceof Message.FromLeader || message instanceof Message.FromCandidate;
  }

  /// Whether a leader addresses another incarnation of this node.
  private boolean isForOtherDirectory(Message message, @Nullable NodeIdentity sender) {
    long incarnation = state.config.incarnation();
    if (message instanceof Message.Heartbeat heartbeat
        && heartbeat.incarnation() != NodeIncarnation.UNKNOWN) {
      return heartbeat.incarnation() != incarnation;
    }
    return sender != null
        && message instanceof Message.FromLeader
        && sender.recordsOther(state.id(), incarnation);
  }

  /// Any message shows this node's identity to the leader.
  private void askToRejoin(Message fromLeader) {
    if (state.config.mayRejoin()) {
      state.out.sendNow(new Message.RequestTerm(state.id(), fromLeader.from(), 0, 0));
    }
  }

  private void noteRejoin(@Nullable NodeIdentity sender) {
    if (state.role instanceof Role.Leader leader
        && sender != null
        && sender.mayRejoin()
        && !sender.isReplacedIn(state.members())) {
      leader.rejoining = sender;
    }
  }

  /// Whether to handle a message although the log records another incarnation of its sender. This
  /// log may lack the entry by which the sender has rejoined, and the sender may be the only node
  /// that can lead or repair it. Its votes and acceptances still do not count.
  private static boolean mayHaveRejoined(Message message, @Nullable NodeIdentity sender) {
    return sender != null
        && sender.cluster().isFounded()
        && (seeksFollowers(message) || message instanceof Message.WithoutTerm);
  }

  /// Whether the log lacks a committed entry that this incarnation has accepted.
  private boolean provesRollback(Message.Heartbeat heartbeat) {
    if (heartbeat.incarnation() == NodeIncarnation.UNKNOWN && !own().isRecorded()) {
      return false; // An earlier directory of this node may have accepted it.
    }
    long index = heartbeat.commitIndex();
    return index > state.log.lastIndex()
        || (heartbeat.commitTerm() > 0
            && !state.log.contains(new EntryId(heartbeat.commitTerm(), index)));
  }
}
