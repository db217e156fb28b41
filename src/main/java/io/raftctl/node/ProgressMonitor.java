package io.raftctl.node;

import io.raftctl.health.Duty;
import io.raftctl.health.DutyReport;
import io.raftctl.health.Measurements;
import io.raftctl.node.duties.FollowerDelay;
import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.progress.Progress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Measures whether the log moves on: fsyncs, commits, the state machine and, at a leader, each
/// follower. The loop's thread and the one that syncs write to it, and any thread may read.
public final class ProgressMonitor {
  /// Work has stalled after this time without progress, or after four election timeouts if they are
  /// longer.
  private static final Duration STALL = Duration.ofSeconds(3);

  private static final long SAMPLE_NANOS = Duration.ofMillis(200).toNanos();
  private static final long ELECTION_WINDOW_NANOS = Duration.ofMinutes(5).toNanos();

  /// A disk is slow while several fsyncs in a row take this long.
  private static final long SLOW_SYNC_NANOS = Duration.ofMillis(100).toNanos();

  private static final int SLOW_SYNCS_MIN = 3;

  /// It also counts as slow for a minute after a single fsync that takes this long.
  private static final long LONG_SYNC_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long SYNC_WINDOW_NANOS = Duration.ofMinutes(1).toNanos();

  private static final class Follower {
    private final FollowerDelay delay = new FollowerDelay();
    private Measurements.Replication measured = Measurements.Replication.NONE;

    /// The start of the time in which it has answered and lacked entries.
    private long lagsSinceNanos;

    Follower(long now) {
      lagsSinceNanos = now;
    }
  }

  /// An index that should reach another one.
  private static final class Advance {
    private long index;
    private boolean isBehind;
    private long sinceNanos;

    void update(long reached, boolean hasMore, long now) {
      if (reached != index || !isBehind) {
        sinceNanos = now;
      }
      index = reached;
      isBehind = hasMore;
    }

    long waitedNanos(long now) {
      return isBehind ? now - sinceNanos : 0;
    }
  }

  private final NodeClock clock;
  private final Advance commit = new Advance();
  private final Advance apply = new Advance();
  private final Deque<Long> leaderChanges = new ArrayDeque<>();
  private final Map<NodeId, Follower> followers = new TreeMap<>();
  private Duration tick = Duration.ZERO;
  private Duration electionTimeout = Duration.ZERO;
  private long sampledNanos;
  private long termOfLastLeader;
  private int slowSyncsInARow;
  private long lastSyncNanos;
  private long longSyncNanos;
  private long longSyncEndNanos;

  ProgressMonitor(NodeClock clock) {
    this.clock = clock;
  }

  synchronized void begin(Duration tick, int electionTicks) {
    this.tick = tick;
    this.electionTimeout = tick.multipliedBy(electionTicks);
    this.sampledNanos = clock.steadyNanos();
  }

  synchronized void turned(Raft raft, long appliedIndex) {
    long now = clock.steadyNanos();
    commit.update(
        raft.commitIndex(), raft.leads() && raft.commitIndex() < raft.last().index(), now);
    apply.update(appliedIndex, appliedIndex < raft.commitIndex(), now);
    if (raft.leader() != null && raft.term() != termOfLastLeader) {
      if (termOfLastLeader != 0) {
        leaderChanges.add(now);
      }
      termOfLastLeader = raft.term();
      forgetOldChanges(now);
    }
    if (now - sampledNanos > SAMPLE_NANOS) {
      sampledNanos = now;
      Map<NodeId, Progress.Summary> peers = raft.replication();
      followers.keySet().retainAll(peers.keySet());
      peers.forEach((peer, state) ->
          update(followers.computeIfAbsent(peer, _ -> new Follower(now)), state, raft, now));
    }
  }

  private void update(Follower follower, Progress.Summary state, Raft raft, long now) {
    if (state.lag() == 0 || state.isSilent()) {
      follower.lagsSinceNanos = now;
    }
    // A silent follower has a finding of its own, and starts afresh when it answers again.
    long stored = state.isSilent() ? raft.commitIndex() : raft.last().index() - state.lag();
    long limitNanos = Math.max(STALL.toNanos(), electionTimeout.toNanos());
    long behindNanos = follower.delay.update(stored, raft.commitIndex(), limitNanos, now);
    long waited = Math.min(now - follower.lagsSinceNanos, state.stalledTicks() * tick.toNanos());
    follower.measured =
        new Measurements.Replication(
            state.lag(), state.isSilent(), stalledMillis(waited), behindNanos / 1_000_000);
  }

  synchronized void synced(long nanos) {
    lastSyncNanos = nanos;
    slowSyncsInARow = nanos >= SLOW_SYNC_NANOS ? slowSyncsInARow + 1 : 0;
    if (nanos >= LONG_SYNC_NANOS) {
      longSyncNanos = nanos;
      longSyncEndNanos = clock.steadyNanos();
    }
  }

  /// The followers of a moment ago; empty if this node does not lead.
  public synchronized Map<NodeId, Measurements.Replication> followers() {
    Map<NodeId, Measurements.Replication> measured = new TreeMap<>();
    followers.forEach((peer, follower) -> measured.put(peer, follower.measured));
    return measured;
  }

  /// @param blockedFor see [Node#blockedFor]
  synchronized Optional<DutyReport> appending(Duration blockedFor) {
    return ifStalled(Duty.APPEND, blockedFor.toNanos());
  }

  synchronized Optional<DutyReport> committing() {
    return ifStalled(Duty.COMMIT, commit.waitedNanos(clock.steadyNanos()));
  }

  synchronized Optional<DutyReport> applying() {
    return ifStalled(Duty.APPLY, apply.waitedNanos(clock.steadyNanos()));
  }

  private Optional<DutyReport> ifStalled(Duty duty, long waitedNanos) {
    long millis = stalledMillis(waitedNanos);
    return millis == 0 ? Optional.empty() : Optional.of(new DutyReport(duty, millis, ""));
  }

  public synchronized Measurements.Progress measure(long retransmittedPercent) {
    long now = clock.steadyNanos();
    forgetOldChanges(now);
    long slowNanos =
        Math.max(
            slowSyncsInARow >= SLOW_SYNCS_MIN ? lastSyncNanos : 0,
            now - longSyncEndNanos < SYNC_WINDOW_NANOS ? longSyncNanos : 0);
    return new Measurements.Progress(
        slowNanos / 1_000_000,
        leaderChanges.size(),
        electionTimeout.toMillis(),
        retransmittedPercent);
  }

  private void forgetOldChanges(long now) {
    while (!leaderChanges.isEmpty() && now - leaderChanges.getFirst() > ELECTION_WINDOW_NANOS) {
      leaderChanges.removeFirst();
    }
  }

  private long stalledMillis(long waitedNanos) {
    return waitedNanos < Math.max(STALL.toNanos(), 4 * electionTimeout.toNanos())
        ? 0
        : waitedNanos / 1_000_000;
  }
}
