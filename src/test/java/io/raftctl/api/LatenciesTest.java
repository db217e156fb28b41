package io.raftctl.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LatenciesTest {
  @ParameterizedTest
  @CsvSource({"0, 0", "125000, 0", "125001, 1", "1000000, 3", "1000001, 4", "99000000000, 18"})
  void timeCountsInTheFirstBucketWhoseLimitItDoesNotExceed(long nanos, int bucket) {
    Latencies times = new Latencies();
    times.add(nanos);

    assertThat(times.count(bucket)).isEqualTo(1);
    assertThat(times.sumSeconds())
        .isEqualTo(nanos / 1e9)
        .isLessThanOrEqualTo(Latencies.limitSeconds(bucket));
  }
}
