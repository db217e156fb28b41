package io.raftctl.lab.torture.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The faults of remote nodes.
class RequestNemesisTest {
  @Test
  void allPossibleFaultsAreTheDefault() {
    assertThat(RequestNemesis.choose(null, false)).containsExactly(Fault.PARTITION);
    assertThat(RequestNemesis.choose(null, true))
        .containsExactly(Fault.PARTITION, Fault.DISK, Fault.CLOCK);
    assertThat(RequestNemesis.choose("partition", true)).containsExactly(Fault.PARTITION);
    assertThat(RequestNemesis.choose("clock,partition", true))
        .containsExactly(Fault.CLOCK, Fault.PARTITION);
  }

  @ParameterizedTest
  @ValueSource(strings = {"kill", "pause", "restart", "membership", "partition,kill"})
  void faultsOfProcessesAreRefused(String words) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RequestNemesis.choose(words, true))
        .withMessageContaining("it needs processes on this machine")
        .withMessageEndingWith("choose from partition, disk, clock, slow-disk, full-disk");
  }

  @ParameterizedTest
  @ValueSource(strings = {"disk", "clock"})
  void diskAndClockFaultsNeedOperatorPorts(String word) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RequestNemesis.choose(word, false))
        .withMessageStartingWith("--nemesis " + word + " is not possible with -e: ")
        .withMessageContaining("--operators")
        .withMessageEndingWith("choose from partition");
  }
}
