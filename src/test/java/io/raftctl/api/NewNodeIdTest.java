package io.raftctl.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NewNodeIdTest {
  @ParameterizedTest
  @CsvSource({
    "infra0, 1",
    "1 2 3, 4",
    "7 infra0 1, 8",
    "999999998, 999999999",
    "1 2 999999999, 3",
    "999999998 999999999, 1",
    "1 1000000000, 2",
  })
  void nextIdFollowsTheHighestIfItsLengthAllows(String used, String next) {
    assertThat(NewNodeId.next(Stream.of(used.split(" ")))).isEqualTo(next);
  }
}
