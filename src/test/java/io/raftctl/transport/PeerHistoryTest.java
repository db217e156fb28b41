package io.raftctl.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PeerHistoryTest {
  private static final long SECOND = 1_000_000_000;

  private final PeerHistory history = new PeerHistory();

  @Test
  void answerIsLateComparedWithTheShortestOne() {
    for (int count = 0; count < 20; count++) {
      history.answered(7, Duration.ofMillis(count % 4 == 0 ? 500 : 300), count * SECOND / 2);
    }

    assertThat(history.latePercent(10 * SECOND)).isEqualTo(25);
    assertThat(history.latePercent(40 * SECOND)).isZero();
  }

  @Test
  void eachNewProcessIsARestartForTenMinutes() {
    for (long process : new long[] {7, 7, 8, 8, 9}) {
      history.answered(process, Duration.ZERO, SECOND);
    }

    assertThat(history.recentRestarts(600 * SECOND)).isEqualTo(2);
    assertThat(history.recentRestarts(602 * SECOND)).isZero();
  }
}
