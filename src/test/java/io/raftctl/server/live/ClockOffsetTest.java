package io.raftctl.server.live;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClockOffsetTest {
  private static final long ASKED = 1_000_000_000;
  private static final long ROUND_TRIP = 280_000;

  private final ClockOffset offset = new ClockOffset(ASKED, ROUND_TRIP);

  @Test
  void timesOfAnEqualClockDoNotDependOnTheConnection() {
    offset.arrived(ASKED + 270_000, ASKED + 271_000);
    assertThat(offset.toLocal(ASKED)).isEqualTo(ASKED);
    offset.arrived(ASKED + 900_000, ASKED + 900_100);
    assertThat(offset.toLocal(ASKED)).isEqualTo(ASKED);
  }

  /// A node sends many old events in parts, each with the time of its last event.
  @Test
  void timesOfOldEventsDoNotMakeClocksDiffer() {
    offset.arrived(ASKED + 270_000, ASKED + 271_000);
    offset.arrived(ASKED - 80_000_000, ASKED + 272_000);
    assertThat(offset.toLocal(ASKED)).isEqualTo(ASKED);
  }

  @Test
  void timesOfAnotherClockAreMoved() {
    long ahead = 60_000_000;
    for (long difference : new long[] {ahead, -ahead}) {
      ClockOffset other = new ClockOffset(ASKED, ROUND_TRIP);
      other.arrived(ASKED + ROUND_TRIP / 2 - difference, ASKED + ROUND_TRIP);
      assertThat(other.toLocal(ASKED - difference)).isEqualTo(ASKED);
    }
  }
}
