package io.raftctl.lab.simulation.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.Named;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.config.RandomWorlds;
import io.raftctl.lab.simulation.config.RotConfig;
import io.raftctl.lab.simulation.config.WorldConfig;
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

  @Test
  void namedFaultsOccurTogether() {
    RunOptions options = new RunOptions(0, RunOptions.faults("lost-disk,membership,bit-rot"));
    for (int seed = 1; seed <= 20; seed++) {
      WorldConfig world = RandomWorlds.of(seed, options).world();
      assertThat(world.faults()).contains(FaultConfig.LOST_DISKS, FaultConfig.CHANGES);
      assertThat(world.disks().rot()).isNotEqualTo(RotConfig.NONE);
    }
  }
}
