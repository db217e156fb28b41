package io.raftctl.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

class CallHeadersTest {
  @ParameterizedTest
  @CsvSource({
    "99999999n, PT0.099999999S",
    "1500u, PT0.0015S",
    "20m, PT0.02S",
    "7S, PT7S",
    "2M, PT2M",
    "1H, PT1H"
  })
  void timeoutHasTheUnitsOfGrpc(String header, Duration timeout) {
    assertThat(CallHeaders.timeoutNanos(header)).isEqualTo(timeout.toNanos());
  }

  @ParameterizedTest
  @NullAndEmptySource
  @ValueSource(strings = {"S", "5", "5s", "-5S", "1.5S", "99999999H"})
  void invalidOrHugeTimeoutSetsNoLimit(String header) {
    assertThat(CallHeaders.timeoutNanos(header)).isEqualTo(Long.MAX_VALUE);
  }
}
