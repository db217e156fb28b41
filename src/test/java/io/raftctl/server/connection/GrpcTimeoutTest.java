package io.raftctl.server.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

class GrpcTimeoutTest {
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
    assertThat(GrpcTimeout.parse(header)).isEqualTo(timeout);
  }

  @ParameterizedTest
  @NullAndEmptySource
  @ValueSource(strings = {"S", "5", "5s", "-5S", "1.5S", "99999999H"})
  void invalidOrHugeTimeoutSetsNoLimit(String header) {
    assertThat(GrpcTimeout.parse(header)).isNull();
  }
}
