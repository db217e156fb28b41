package io.raftctl.server.etcd;

import io.raftctl.store.keyspace.Request;
import io.raftctl.store.keyspace.RequestFormat;
import io.raftctl.transport.grpc.IoThread;
import java.time.Duration;

/// Compacts the history while this node leads, as a [CompactionSchedule] says.
final class AutoCompaction {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ReplicatedStore store;
  private final CompactionSchedule schedule; // Used by the IoThread only.
  private final IoThread io;

  private AutoCompaction(ReplicatedStore store, CompactionSchedule schedule, IoThread io) {
    this.store = store;
    this.schedule = schedule;
    this.io = io;
  }

  /// Begins to compact as `retention` says, until the thread is closed. [Retention.Unlimited] needs
  /// no compaction.
  static void start(ReplicatedStore store, Retention retention, IoThread io) {
    switch (retention) {
      case Retention.Unlimited _ -> {}
      case Retention.Period(Duration period) ->
          start(store, new CompactionSchedule.Periodic(period, now()), io);
      case Retention.Revisions(long count) ->
          start(store, new CompactionSchedule.ByRevision(count), io);
    }
  }

  private static void start(ReplicatedStore store, CompactionSchedule schedule, IoThread io) {
    io.execute(new AutoCompaction(store, schedule, io)::look);
  }

  private static Duration now() {
    return Duration.ofNanos(System.nanoTime());
  }

  private void look() {
    boolean leads = store.status().leads();
    long due = schedule.due(store.keysOrNone().revision(), leads, now());
    if (due != CompactionSchedule.NOTHING) {
      // The store refuses a revision that a client has already compacted. That counts as done, too.
      store.submit(
          RequestFormat.encode(new Request.Compact(due)),
          TIMEOUT,
          _ -> io.execute(() -> schedule.compacted(due, now())),
          _ -> {});
    }
    io.schedule(schedule.interval(), this::look);
  }
}
