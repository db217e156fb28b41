package io.raftctl.lab.simulation.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.lab.simulation.fault.NamedFault;
import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.storage.LogOptions;
import io.raftctl.testing.LongRun;
import java.util.EnumSet;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The text form of worlds.
class WorldTextTest {
  @Test
  void defaultPropertiesHaveNoFaults() {
    assertThat(WorldText.world(Map.of())).isEqualTo(WorldConfig.CALM);
    assertThat(WorldText.of(WorldConfig.CALM)).isEmpty();
  }

  @Test
  @LongRun
  void textOfAWorldIsParsedBack() {
    for (long seed = 1; seed <= 500; seed++) {
      WorldConfig world = RandomWorlds.of(seed, RunOptions.NONE).world();
      assertThat(WorldText.world(WorldText.of(world))).as("seed %d", seed).isEqualTo(world);
      WorldConfig all =
          RandomWorlds.of(seed, new RunOptions(5, EnumSet.allOf(NamedFault.class))).world();
      assertThat(WorldText.world(WorldText.of(all))).as("seed %d", seed).isEqualTo(all);
    }
  }

  /// The built-in scenarios rely on these sizes.
  @Test
  void segmentsAndWindowFollowOtherSizes() {
    NodeConfig core =
        WorldText.world(Map.of("snapshot-bytes", "3000", "message-bytes", "1")).core();

    assertThat(core.segmentBytes()).as("of whole sectors").isEqualTo(2560);
    assertThat(core.limits().inflightBytesMax()).isEqualTo(1);
  }

  @Test
  void segmentSizeIsAlwaysValid() {
    for (int bytes = 1; bytes <= 70_000; bytes += 7) {
      NodeConfig core = WorldText.world(Map.of("snapshot-bytes", Integer.toString(bytes))).core();
      new LogOptions(core.segmentBytes(), Runnable::run); // Refuses invalid sizes.
    }
  }

  @ParameterizedTest
  @CsvSource({
    "nodes, 0",
    "nodes, 8",
    "nodes, three",
    "nodes, -1",
    "spares, 6",
    "features, some",
    "election-ticks, 1",
    "delay, 20",
    "delay, 0ms",
    "delay, 1.2345ms",
    "loss, 101",
    "loss, much",
    "overtaking, yes",
    "entry-rot, all",
    "segment-bytes, 100",
    "segment-bytes, 4000",
    "snapshot-bytes, 0",
    "sessions, 0",
    "session-bytes, 1",
    "troubles, fire",
    "troubles, ''"
  })
  void invalidValueIsRefused(String word, String value) {
    assertThatThrownBy(() -> WorldText.world(Map.of(word, value)))
        .isInstanceOfSatisfying(
            ClusterException.class, e -> assertThat(e.problem().code()).isEqualTo(ErrorCode.USAGE));
  }
}
