package io.raftctl.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.NodeId;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerClocksTest {
  private final PeerClocks clocks = new PeerClocks();

  @ParameterizedTest
  @CsvSource({
    "900, 100 100, 100",
    "100, 900 100, 100",
    "5, 100 100, 100",
    "900, 100, 100",
    "100, 900, 100",
    "900, 900 100 100 100, 100",
    "101, 100 100, 101"
  })
  void wrongClockOfAMinorityHasNoEffect(long ownSeconds, String peerSeconds, long expected) {
    int id = 1;
    for (String seconds : peerSeconds.split(" ", -1)) {
      clocks.add(new NodeId("n" + id++), 1000 * Long.parseLong(seconds), Duration.ZERO, 0);
    }

    long laterNanos = Duration.ofSeconds(7).toNanos();
    assertThat(clocks.medianMillis(Instant.ofEpochSecond(ownSeconds + 7), laterNanos))
        .isEqualTo(1000 * (expected + 7));
  }

  @Test
  void lateAnswerShowsNoSkew() {
    clocks.add(new NodeId("2"), 10_000, Duration.ofMillis(400), 0);
    clocks.add(new NodeId("2"), 5_000, Duration.ofSeconds(5), 0);
    assertThat(clocks.aheadMillis(Instant.ofEpochMilli(10_200), 0).values()).containsExactly(0L);
  }
}
