package io.raftctl.service.fault;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ShiftedClockTest {
  private long systemNanos;
  private Runnable whileReading = () -> {};
  private final ShiftedClock clock = new ShiftedClock(this::system);

  private long system() {
    Runnable once = whileReading;
    whileReading = () -> {};
    once.run();
    return systemNanos;
  }

  @Test
  void clockNeverGoesBackIfItsRateIsLoweredDuringARead() {
    whileReading =
        () -> {
          clock.rate(0.5);
          systemNanos += 1000;
        };
    assertThat(clock.nanos()).isEqualTo(1000);
    systemNanos += 500;
    assertThat(clock.nanos()).isEqualTo(1000);
    systemNanos += 700;
    assertThat(clock.nanos()).isEqualTo(1100);
  }
}
