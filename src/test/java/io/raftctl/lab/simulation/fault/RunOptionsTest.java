package io.raftctl.lab.simulation.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.Named;
import java.util.EnumSet;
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
}
