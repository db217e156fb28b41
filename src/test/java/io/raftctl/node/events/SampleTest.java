package io.raftctl.node.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Both ends of a link choose almost the same messages.
class SampleTest {
  /// Chooses from ten seconds of messages.
  private static Set<Long> chosen(int perSecond, int step, long startMicros) {
    Sample sample = new Sample();
    TreeSet<Long> chosen = new TreeSet<>();
    for (long i = 0; i < 10L * perSecond; i++) {
      if (sample.takes(startMicros + i * 1_000_000 / perSecond, 7 + i * step, 20)) {
        chosen.add(7 + i * step);
      }
    }
    return chosen;
  }

  @Test
  void fewMessagesAreAllChosen() {
    assertThat(chosen(20, 1, 0)).hasSize(200);
  }

  @ParameterizedTest
  @CsvSource({"100, 1", "100, 2", "1000, 1", "1000, 8", "20000, 1", "20000, 64"})
  void ofManyMessagesAFewASecondAreChosen(int perSecond, int step) {
    assertThat(chosen(perSecond, step, 0)).hasSizeBetween(25, 120);
  }

  @Test
  void receiverChoosesAlmostTheSameMessagesAsTheSender() {
    Set<Long> sent = chosen(1000, 3, 0);
    Set<Long> received = chosen(1000, 3, 140_000);
    TreeSet<Long> both = new TreeSet<>(sent);
    both.retainAll(received);
    assertThat(both).hasSizeGreaterThan(9 * Math.max(sent.size(), received.size()) / 10);
  }
}
