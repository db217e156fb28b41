package io.raftctl.service.store;

import io.raftctl.service.Background;
import io.raftctl.service.store.local.NodeStore;
import io.raftctl.store.request.Request;
import java.time.Duration;

/// Compacts the history while this node leads, as a [CompactionSchedule] says.
final class AutoCompaction {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final NodeStore store;
  private final CompactionSchedule schedule;
  private final Background background;

  /// @param schedule guarded by this object
  AutoCompaction(NodeStore store, CompactionSchedule schedule, Background background) {
    this.store = store;
    this.schedule = schedule;
    this.background = background;
  }

  /// Begins to compact as `retention` says. [Retention.Unlimited] needs no compaction.
  static void start(NodeStore store, Retention retention, Background background) {
    CompactionSchedule schedule =
        switch (retention) {
          case Retention.Unlimited _ -> null;
          case Retention.Period(Duration period) ->
              new CompactionSchedule.Periodic(period, Duration.ofNanos(background.nanos()));
          case Retention.Revisions(long count) -> new CompactionSchedule.ByRevision(count);
        };
    if (schedule != null) {
      new AutoCompaction(store, schedule, background).compactIfDue();
    }
  }

  private Duration now() {
    return Duration.ofNanos(background.nanos());
  }

  private synchronized void compactIfDue() {
    long due = schedule.due(store.keysOrNone().revision(), store.status().leads(), now());
    if (due != CompactionSchedule.NOTHING) {
      // The store refuses a revision that a client has already compacted. That counts as done, too.
      store.submit(new Request.Compact(due), TIMEOUT, _ -> compacted(due), _ -> {});
    }
    background.brieflyAfter(schedule.interval(), this::compactIfDue);
  }

  private synchronized void compacted(long revision) {
    schedule.compacted(revision, now());
  }
}
