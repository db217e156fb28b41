package io.raftctl.node.duties;

import io.raftctl.health.Duty;
import io.raftctl.health.DutyReport;
import io.raftctl.node.time.NodeClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// Measures the time in which the process does not run, by the lateness of a thread that only
/// sleeps. A CPU limit, a busy host, swapping, the garbage collector and SIGSTOP all look alike.
///
/// That thread calls [#woke], and any thread may read.
public final class Pauses {
  private static final long INTERVAL_NANOS = Duration.ofMillis(250).toNanos();

  /// The interval while there are pauses. The thread notices none while it sleeps anyway.
  private static final long SHORT_INTERVAL_NANOS = Duration.ofMillis(20).toNanos();

  /// A busy host is late by less than this.
  private static final long PAUSE_NANOS_MIN = Duration.ofMillis(30).toNanos();

  private static final long WINDOW_NANOS = Duration.ofSeconds(10).toNanos();

  private record Pause(long startNanos, long endNanos) {}

  /// @param dueNanos the time of the thread's next call
  /// @param pausedNanos the sum of all earlier pauses
  private record Sleep(long dueNanos, long pausedNanos) {
    long lateNanos(long now) {
      return now - dueNanos < PAUSE_NANOS_MIN ? 0 : now - dueNanos;
    }
  }

  private final NodeClock clock;
  private final Deque<Pause> recent = new ArrayDeque<>(); // Guarded by this.
  private volatile Sleep sleep;

  public Pauses(NodeClock clock) {
    this.clock = clock;
    this.sleep = new Sleep(clock.steadyNanos() + Long.MAX_VALUE / 2, 0);
  }

  /// @return the time until the next call
  public synchronized long woke() {
    long now = clock.steadyNanos();
    long late = sleep.lateNanos(now);
    if (late > 0) {
      recent.add(new Pause(now - late, now));
    }
    while (!recent.isEmpty() && now - recent.getFirst().endNanos > WINDOW_NANOS) {
      recent.removeFirst();
    }
    long interval = recent.isEmpty() ? INTERVAL_NANOS : SHORT_INTERVAL_NANOS;
    sleep = new Sleep(now + interval, sleep.pausedNanos + late);
    return interval;
  }

  /// The time of a clock that stands still during the pauses.
  public long runningNanos() {
    Sleep current = sleep;
    long now = clock.steadyNanos();
    return now - current.pausedNanos - current.lateNanos(now);
  }

  /// Present if the process has paused for half of the last ten seconds.
  public synchronized Optional<DutyReport> report() {
    long now = clock.steadyNanos();
    long paused = Math.min(sleep.lateNanos(now), WINDOW_NANOS);
    for (Pause pause : recent) {
      paused += Math.max(0, pause.endNanos - Math.max(pause.startNanos, now - WINDOW_NANOS));
    }
    return paused < WINDOW_NANOS / 2
        ? Optional.empty()
        : Optional.of(new DutyReport(Duty.RUN, paused / 1_000_000, ""));
  }
}
