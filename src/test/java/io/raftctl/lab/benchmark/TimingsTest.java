package io.raftctl.lab.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// The statistics of durations and latencies.
class TimingsTest {
  @Test
  void medianIsTheMiddleDuration() {
    assertThat(spread(30, 10, 20)).isEqualTo(new Spread(20, 10, 30));
  }

  @Test
  void medianOfAnEvenNumberIsAMean() {
    assertThat(spread(4, 1, 3, 100).median()).isEqualTo(3.5);
  }

  @Test
  void emptyTimingsAreRefused() {
    assertThatIllegalArgumentException().isThrownBy(() -> spread());
  }

  @Test
  void percentilesCoverAllConnections() {
    Samples slow = new Samples();
    Samples fast = new Samples();
    for (int i = 1; i <= 500; i++) {
      fast.addDone(TimeUnit.MILLISECONDS.toNanos(i), true);
      slow.addDone(TimeUnit.MILLISECONDS.toNanos(500 + i), true);
    }
    fast.add(slow);
    assertThat(fast.done()).isEqualTo(1000);
    assertThat(fast.millis(50)).isCloseTo(500, within(1.0));
    assertThat(fast.millis(99)).isCloseTo(990, within(1.0));
    assertThat(fast.millis(100)).isCloseTo(1000, within(1.0));
    assertThat(fast.perSecond(Duration.ofSeconds(4))).isEqualTo(250);
  }

  @Test
  void lateAnswerCountsForLatencyOnly() {
    Samples samples = new Samples();
    samples.addDone(TimeUnit.MILLISECONDS.toNanos(3), true);
    samples.addDone(TimeUnit.SECONDS.toNanos(9), false);
    assertThat(samples.done()).isEqualTo(1);
    assertThat(samples.latencies()).isEqualTo(2);
    assertThat(samples.millis(100)).isCloseTo(9000, within(10.0));
  }

  @Test
  void hugeLatencyIsCappedNotLost() {
    Samples samples = new Samples();
    samples.addDone(TimeUnit.HOURS.toNanos(5), true);
    assertThat(samples.latencies()).isEqualTo(1);
  }

  private static Spread spread(Integer... figures) {
    return Spread.of(List.of(figures), figure -> figure);
  }
}
