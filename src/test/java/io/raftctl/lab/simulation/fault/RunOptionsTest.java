package io.raftctl.lab.simulation.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.Named;
import java.util.EnumSet;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RunOptionsTest {
  @Test
  void textIsParsedBack() {
    for (String words : new String[] {"all", "none", "partition,bit-rot", "clock"}) {
      assertThat(new RunOptions(3, RunOptions.faults(words)).words())
          .isEqualTo(" --nodes 3 --nemesis " + words);
    }
    assertThat(RunOptions.NONE.words()).isEmpty();
    assertThat(RunOptions.faults(String.join(",", Named.words(NamedFault.values()))))
        .isEqualTo(EnumSet.allOf(NamedFault.class));
  }

  @Test
  void unknownWordIsRefusedWithTheKnownOnes() {
    assertThatThrownBy(() -> RunOptions.faults("partition,fire"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("'fire' is not a nemesis; choose from partition, flapping-leader, ")
        .hasMessageEndingWith(", disk, all and none");
    assertThatThrownBy(() -> RunOptions.faults(""))
        .hasMessageStartingWith("'' is not a nemesis; choose from ");
    assertThatThrownBy(() -> RunOptions.faults("none,partition"))
        .hasMessage("'none' excludes all other faults");
  }

  @Test
  void incompatibleFaultsNeverOccurTogether() {
    boolean lost = false;
    boolean churn = false;
    for (int seed = 1; seed <= 20; seed++) {
      ActiveFaults faults =
          new ActiveFaults(new RunOptions(0, RunOptions.faults("all")), new SplittableRandom(seed));
      lost |= faults.has(NamedFault.LOST_DISK, false);
      churn |= faults.has(NamedFault.MEMBERSHIP, false);
      assertThat(
              faults.has(NamedFault.LOST_DISK, false) && faults.has(NamedFault.MEMBERSHIP, false))
          .isFalse();
    }
    assertThat(lost && churn).isTrue();
  }
}
