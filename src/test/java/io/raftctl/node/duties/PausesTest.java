package io.raftctl.node.duties;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.health.Duty;
import io.raftctl.health.DutyReport;
import io.raftctl.node.time.NodeClock;
import org.junit.jupiter.api.Test;

class PausesTest implements NodeClock {
  private static final long MILLI = 1_000_000;

  private long now = 5;
  private final Pauses pauses = new Pauses(this);

  @Override
  public long nanos() {
    return now;
  }

  @Override
  public long systemNanos(long nanos) {
    return nanos;
  }

  @Override
  public long steadyNanos() {
    return now;
  }

  /// The thread wakes so late each time, for ten seconds.
  private void sleepLate(long millis) {
    for (long end = now + 10_000 * MILLI; now < end; ) {
      long interval = pauses.woke();
      now += interval + millis * MILLI;
    }
  }

  @Test
  void busyHostIsNoPause() {
    sleepLate(25);

    assertThat(pauses.report()).isEmpty();
    assertThat(pauses.runningNanos()).isEqualTo(now);
  }

  @Test
  void throttledProcessIsReportedUntilItRunsAgain() {
    sleepLate(80);
    assertThat(pauses.report().orElseThrow().millis()).isBetween(7_500L, 8_100L);

    sleepLate(0);
    assertThat(pauses.report()).isEmpty();
  }

  @Test
  void pauseCountsBeforeTheThreadWakes() {
    long interval = pauses.woke();
    long before = pauses.runningNanos();

    now += interval + 6_000 * MILLI;

    assertThat(pauses.runningNanos() - before).isEqualTo(interval);
    assertThat(pauses.report()).contains(new DutyReport(Duty.RUN, 6_000, ""));
    var _ = pauses.woke();
    assertThat(pauses.runningNanos() - before).isEqualTo(interval);
  }
}
