package io.raftctl.client.store.logic;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.store.request.Bytes;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetryPolicyTest {
  @ParameterizedTest
  @CsvSource({
    "2, 1, 1, 2",
    "2, 1, 4, 16",
    "2, 1, 1000000, 3600",
    "7, 5, 5, 7",
    "7, 5, 6, 14",
    "7200, 1, 3, 7200"
  })
  void waitDoublesUpToAnHour(long backoff, int evenAttempts, long attempt, long seconds) {
    var policy = new RetryPolicy(Duration.ofSeconds(backoff), evenAttempts, 9, Bytes.EMPTY);

    assertThat(policy.waitAfter(attempt)).hasSeconds(seconds);
  }
}
