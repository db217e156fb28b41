package io.raftctl.service.store.lease;

import io.raftctl.node.NodeStatus;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Lease;
import io.raftctl.store.request.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// The times at which leases end, as the leader counts them.
///
/// The store has no clock: a lease ends by a command that the leader proposes. The leader also
/// records in the log how much time is left, and the next leader continues from there. A renewal
/// after that is recorded too, before the client gets its reply. So no lease ends early.
///
/// A new leader soon records the times of the leases that nobody has renewed in its term. From then
/// on all nodes count them down ([RecordedTimes]), however often the leader changes.
///
/// Times are those of one clock that never goes back, in nanoseconds. Any thread may call.
public final class LeaseTimes {
  /// The most leases that are revoked at once, so that other commands can go on.
  private static final int REVOKED_MAX = 500;

  /// The most times that one command records.
  private static final int RECORDED_MAX = 1000;

  /// The recorded time may be longer than the remaining time by this, or by half of the whole time
  /// if that is less. So a lease that is renewed every third of its time causes no writes, unless
  /// it is longer than three minutes.
  private static final Duration LAG_MAX = Duration.ofMinutes(1);

  /// The least lag of a recorded time that is worth another record.
  private static final Duration LAG_MIN = Duration.ofSeconds(1);

  /// @param busy whether a command about the lease has no outcome yet. The lease is neither renewed
  ///   nor revoked meanwhile, so that the log has these commands in the order of their decisions
  /// @param inherited whether the lease was last granted or renewed in an earlier term
  private record Timer(long end, boolean busy, boolean inherited) {
    Timer withBusy(boolean now) {
      return new Timer(end, now, inherited);
    }
  }

  /// The leases that were seen in a term that this node leads, by id.
  private record Term(long number, ConcurrentMap<Long, Timer> timers) {}

  private volatile Term current = new Term(0, new ConcurrentSkipListMap<>());

  private final RecordedTimes recorded = new RecordedTimes();

  /// The last term in which this leader has found all leases. Leases that it finds later are new.
  private volatile long knownTerm;

  /// The commands that the leader must propose now. It calls [#settled] after their outcomes.
  ///
  /// @param ended the leases to revoke
  /// @param left the times to record
  public record Due(long term, List<Long> ended, List<Request.RemainingTime> left) {}

  /// The outcome of a renewal.
  public enum Renewal {
    DONE,
    /// The caller must record the whole time of the lease, and call [#settled] after that.
    MUST_BE_RECORDED,
    /// The time of the lease is over, so it will be revoked. Or a command about it is in progress,
    /// or this node does not lead.
    TRY_AGAIN
  }

  /// The timers of this term, or null if this node does not lead. Those of an earlier term are out
  /// of date.
  private synchronized @Nullable ConcurrentMap<Long, Timer> timers(NodeStatus status) {
    if (!status.leads()) {
      return null;
    }
    if (status.term() != current.number) {
      current = new Term(status.term(), new ConcurrentSkipListMap<>());
    }
    return current.timers;
  }

  private Timer timer(ConcurrentMap<Long, Timer> timers, Lease lease, long now) {
    return timers.computeIfAbsent(
        lease.id(),
        _ -> new Timer(now + recorded.leftNanos(lease), false, knownTerm != current.number));
  }

  /// Lets time pass. Each node calls this regularly, whether it leads or not.
  public void look(NodeStatus status, KeySpace keys, long now) {
    recorded.look(status, keys, now);
    boolean knowsAll = status.leads() && status.log().appliedIndex() == status.log().lastIndex();
    if (knowsAll && keys.leases().isEmpty()) {
      knownTerm = status.term();
    }
  }

  private static long nanos(long seconds) {
    return Duration.ofSeconds(seconds).toNanos();
  }

  /// Finds the leases whose time is over or must be recorded.
  ///
  /// @param keys the keys after all commands of earlier leaders
  public Due due(NodeStatus status, KeySpace keys, long now) {
    Due due = new Due(status.term(), new ArrayList<>(), new ArrayList<>());
    ConcurrentMap<Long, Timer> timers = timers(status);
    if (timers == null) {
      return due;
    }
    timers.keySet().retainAll(keys.leases().keySet());
    for (Lease lease : keys.leases().values()) {
      Timer timer = timer(timers, lease, now);
      long left = timer.end - now;
      boolean isDue =
          left <= 0
              ? due.ended.size() < REVOKED_MAX
              : lags(lease, timer, left) && due.left.size() < RECORDED_MAX;
      // A client may renew the lease at this moment.
      if (isDue && !timer.busy && timers.replace(lease.id(), timer, timer.withBusy(true))) {
        if (left <= 0) {
          due.ended.add(lease.id());
        } else {
          long seconds = Math.min(seconds(left), lease.ttlSeconds() - 1);
          due.left.add(new Request.RemainingTime(lease.id(), seconds));
        }
      }
    }
    knownTerm = status.term();
    return due;
  }

  /// Whether the recorded time is so much longer than the remaining one that a record is due.
  private boolean lags(Lease lease, Timer timer, long left) {
    long lag = nanos(lease.remainingSeconds()) - left;
    long max = Math.min(LAG_MAX.toNanos(), nanos(lease.ttlSeconds()) / 2);
    if (!timer.inherited) {
      return lag >= max;
    }
    if (lease.remainingSeconds() == lease.ttlSeconds()) {
      return true; // The first record makes renewals visible to all nodes.
    }
    // A restart loses the counted time. So a node that has just started records more often.
    return lag >= Math.clamp(recorded.countedNanos() / 4, LAG_MIN.toNanos(), max);
  }

  /// Rounds up, because no lease may end early.
  private static long seconds(long nanos) {
    return Math.ceilDiv(nanos, nanos(1));
  }

  /// The command about a lease has an outcome.
  ///
  /// @param term the term in which the command was due
  public void settled(long term, long lease) {
    Term now = current;
    if (now.number == term) {
      now.timers.computeIfPresent(lease, (_, timer) -> timer.withBusy(false));
    }
  }

  /// Begins the time of a lease that was granted, or forgets a lease that has ended.
  ///
  /// @param lease null if it has ended
  void changed(NodeStatus status, long id, @Nullable Lease lease, long now) {
    ConcurrentMap<Long, Timer> timers = timers(status);
    if (timers != null) {
      timers.remove(id);
      if (lease != null) {
        timers.put(id, new Timer(now + nanos(lease.ttlSeconds()), false, false));
      }
    }
  }

  /// Begins the time of a lease anew, if possible.
  ///
  /// @param lease as the log has it after all commands whose outcomes are known
  public Renewal renew(NodeStatus status, Lease lease, long now) {
    ConcurrentMap<Long, Timer> timers = timers(status);
    if (timers == null) {
      return Renewal.TRY_AGAIN;
    }
    Timer old = timer(timers, lease, now);
    boolean shortened = lease.remainingSeconds() < lease.ttlSeconds();
    Timer renewed = new Timer(now + nanos(lease.ttlSeconds()), shortened, false);
    boolean isOver = old.end - now <= 0;
    if (isOver || old.busy || !timers.replace(lease.id(), old, renewed)) {
      return Renewal.TRY_AGAIN;
    }
    return shortened ? Renewal.MUST_BE_RECORDED : Renewal.DONE;
  }

  /// The remaining time of a lease; zero if it is over. On a node that does not lead, this is the
  /// time that was last recorded in the log.
  public Duration left(NodeStatus status, Lease lease, long now) {
    ConcurrentMap<Long, Timer> timers = timers(status);
    return timers == null
        ? Duration.ofSeconds(lease.remainingSeconds())
        : Duration.ofNanos(Math.max(0, timer(timers, lease, now).end - now));
  }
}
