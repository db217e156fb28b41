package io.raftctl.service.store;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// Decides when the leader compacts and to which revision, by the rules of etcd 3.4. It is asked at
/// a fixed interval on each node, so that a new leader already knows which revisions are old.
sealed interface CompactionSchedule {
  /// The value of [#due] if there is nothing to do.
  long NOTHING = 0;

  /// The time between two calls of [#due].
  Duration interval();

  /// The revision to compact to, or [#NOTHING].
  ///
  /// @param revision the current one
  /// @param leads whether this node leads
  /// @param now the time since any fixed moment
  long due(long revision, boolean leads, Duration now);

  /// The cluster has compacted to this revision, or to a later one.
  void compacted(long revision, Duration now);

  /// Keeps the revisions of a period. The first compaction is a period after the start. More follow
  /// after each period, or each hour if that is less.
  final class Periodic implements CompactionSchedule {
    private static final int PARTS = 10;
    private static final Duration PAUSE_MAX = Duration.ofHours(1);

    private final Duration pause;
    private final long revisionsMax;

    /// The revisions at the last calls, the oldest first.
    private final Deque<Long> revisions = new ArrayDeque<>();

    private Duration next;

    /// @param start the time of the start, as in [#due]
    Periodic(Duration period, Duration start) {
      this.pause = period.compareTo(PAUSE_MAX) < 0 ? period : PAUSE_MAX;
      this.revisionsMax = period.dividedBy(interval()) + 1;
      this.next = start.plus(period);
    }

    @Override
    public Duration interval() {
      return pause.dividedBy(PARTS);
    }

    @Override
    public long due(long revision, boolean leads, Duration now) {
      boolean isTime = leads && !revisions.isEmpty() && now.compareTo(next) >= 0;
      long due = isTime ? revisions.getFirst() : NOTHING;
      revisions.addLast(revision);
      if (revisions.size() > revisionsMax) {
        revisions.removeFirst();
      }
      return due;
    }

    @Override
    public void compacted(long revision, Duration now) {
      next = now.plus(pause);
    }
  }

  /// Keeps a number of revisions, and looks every five minutes.
  final class ByRevision implements CompactionSchedule {
    private final long count;
    private long last;

    ByRevision(long count) {
      this.count = count;
    }

    @Override
    public Duration interval() {
      return Duration.ofMinutes(5);
    }

    @Override
    public long due(long revision, boolean leads, Duration now) {
      long oldest = revision - count;
      return leads && oldest > 0 && oldest != last ? oldest : NOTHING;
    }

    @Override
    public void compacted(long revision, Duration now) {
      last = revision;
    }
  }
}
