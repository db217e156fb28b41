package io.raftctl.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimesTest {
  @ParameterizedTest
  @CsvSource({
    "500ms, PT0.5S",
    "0.001ms, PT0.000001S",
    "0.5s, PT0.5S",
    "5, PT5S",
    "2m, PT2M",
    "1h, PT1H",
    "1.5h, PT1H30M",
    "1000000h, PT1000000H"
  })
  void scriptsMayUseEachUnit(String text, Duration time) throws Exception {
    assertThat(Times.of(text)).isEqualTo(time);
  }

  @ParameterizedTest
  @CsvSource({"1, 0.001ms", "20000, 20ms", "1234567, 1234.567ms", "2000000, 2000ms"})
  void millisecondsKeepEachMicrosecond(long micros, String text) {
    assertThat(Times.millisText(micros)).isEqualTo(text);
    assertThat(Times.of(text)).isEqualTo(Duration.ofNanos(micros * 1000));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "h", "1w", "1h30m", ".5s", "5.", "-1s", "1 s"})
  void otherTextIsRefused(String text) {
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() -> Times.of(text))
        .withMessage("'" + text + "' is not a time");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1000000.001h", "999999999m", "999999999.999h"})
  void timeThatDoesNotFitIntoNanosecondsIsRefused(String text) {
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() -> Times.of(text))
        .withMessage("'" + text + "' is longer than 1000000h");
  }
}
