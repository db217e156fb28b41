package io.raftctl.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CancellationTest {
  private static long nanos(long millis) {
    return Duration.ofMillis(millis).toNanos();
  }

  @ParameterizedTest
  @CsvSource({
    "300, 0, 2, false",
    "300, 0, 99, false",
    "300, 0, 101, true",
    "300, 149, 0, false",
    "300, 151, 0, true",
    "300, 100, 40, true",
    "5000, 3000, 4400, false",
    "5000, 3000, 4600, true"
  })
  void deadlineEndsEarlyByTwiceTheDelayButAtMostHalfASecond(
      long timeoutMillis, long connectingMillis, long queuedMillis, boolean expires) {
    AtomicLong clock = new AtomicLong();
    Cancellation client = new Cancellation(clock::get, Duration.ofMillis(timeoutMillis));
    client.waitedForConnection(nanos(connectingMillis));
    clock.set(nanos(queuedMillis));

    client.expireIfTooClose(nanos(queuedMillis));

    assertThat(client.isPastDeadline()).isEqualTo(expires);
    assertThat(client.allowsRetry()).isEqualTo(!expires);
  }

  @Test
  void requestWithoutADeadlineNeverExpires() {
    Cancellation client = new Cancellation();
    client.waitedForConnection(nanos(10_000));

    client.expireIfTooClose(nanos(10_000));

    assertThat(client.isCancelled()).isFalse();
  }
}
