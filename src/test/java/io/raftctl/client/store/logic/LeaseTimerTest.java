package io.raftctl.client.store.logic;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaseTimerTest {
  private static final long SECOND = 1_000_000_000;

  private final LeaseTimer timer = new LeaseTimer(Duration.ofSeconds(30), 0);

  /// So a lease is renewed at once after a slow answer.
  @Test
  void timesCountFromTheRequest() {
    assertThat(timer.renewAtNanos()).isEqualTo(10 * SECOND);

    timer.answered(10 * SECOND, true, 25 * SECOND);

    assertThat(timer.renewAtNanos()).isEqualTo(20 * SECOND);
    assertThat(timer.isLost(37 * SECOND - 1)).isFalse();
    assertThat(timer.isLost(37 * SECOND)).isTrue();
  }

  @Test
  void lateRenewalDoesNotUndoTheLoss() {
    timer.answered(26 * SECOND, true, 27 * SECOND);

    assertThat(timer.isLost(28 * SECOND)).isTrue();
  }

  @Test
  void leaseThatHasEndedIsLostAtOnce() {
    timer.answered(SECOND, false, 2 * SECOND);

    assertThat(timer.isLost(2 * SECOND)).isTrue();
  }
}
