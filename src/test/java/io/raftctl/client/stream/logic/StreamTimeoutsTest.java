package io.raftctl.client.stream.logic;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A request may take 4 seconds, so a node usually has 2 for an answer.
class StreamTimeoutsTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final StreamTimeouts timeouts = new StreamTimeouts(Duration.ofSeconds(4));

  @Test
  void smallCommandHasTheUsualTime() {
    timeouts.connects(0);
    timeouts.sends(20_000, SECOND / 2);

    assertThat(timeouts.isOver(2 * SECOND)).isTrue();
  }

  @Test
  void largeCommandHasMoreTimeOnANewConnection() {
    timeouts.connects(0);
    timeouts.sends(100_000, SECOND / 2);

    assertThat(timeouts.isOver(3 * SECOND - 1)).isFalse();
    assertThat(timeouts.isOver(3 * SECOND)).isTrue();
  }

  @Test
  void largeCommandHasTheUsualTimeAfterASuccess() {
    timeouts.connects(0);
    timeouts.reset();
    timeouts.sends(100_000, SECOND / 2);

    assertThat(timeouts.isOver(2 * SECOND)).isTrue();
  }
}
