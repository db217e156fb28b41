package io.raftctl.lab.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.script.Interpreter;
import io.raftctl.lab.script.Interpreter.Result;
import io.raftctl.lab.simulation.BrokenWorld;
import io.raftctl.lab.simulation.PlayedSeed;
import io.raftctl.lab.simulation.SimulationFailure;
import io.raftctl.lab.simulation.fault.NamedFault;
import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.script.Script;
import io.raftctl.lab.simulation.world.Bugs;
import io.raftctl.lab.simulation.world.InjectedBug;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.Depth;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Soak;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The run of a seed as a scenario.
@CpuBound
class SeedScriptTest {
  private final List<String> reports = new ArrayList<>();
  private final List<ScenarioCluster> clusters = new ArrayList<>();

  /// @return whether all lines ended with 0
  private boolean run(List<String> lines, InjectedBug bug) {
    PrintStream out = new PrintStream(new ByteArrayOutputStream(), false, UTF_8);
    clusters.add(new ScenarioCluster(RunObservers.none(), bug));
    Interpreter runner =
        new Interpreter(
            clusters.getLast(),
            failure -> {
              reports.add(failure.problem().message());
              return 1;
            },
            out);
    for (String line : lines) {
      Result result = runner.run(line);
      if (result.exitCode() != 0) {
        return false;
      }
    }
    return true;
  }

  private void assertSame(long seed, RunOptions choice) {
    PlayedSeed played = PlayedSeed.of(seed, choice);

    boolean kept = run(played.script().lines(), InjectedBug.NONE);

    assertThat(reports).as("seed %d", seed).isEmpty();
    assertThat(kept).isTrue();
    assertThat(clusters.getLast().world().report().traceHash())
        .as("seed %d", seed)
        .isEqualTo(played.traceHash());
  }

  @Test
  @Soak
  void scriptOfASeedGivesTheSameRun() {
    for (long seed = 1; seed <= Depth.count(2, 25); seed++) {
      assertSame(seed, RunOptions.NONE);
    }
  }

  @Test
  @LongRun
  void scriptOfASeedWithAllFaultsGivesTheSameRun() {
    for (long seed = 1; seed <= Depth.count(1, 5); seed++) {
      assertSame(seed, new RunOptions(0, EnumSet.allOf(NamedFault.class)));
    }
  }

  /// It fails as the seed did, in the same words.
  @Test
  void scriptOfAShrunkFailureFailsTheSameWay() {
    for (long seed = 1; seed <= 100; seed++) {
      try {
        BrokenWorld.run(seed, RunOptions.NONE, RunObservers.none());
      } catch (SimulationFailure failure) {
        Script left = BrokenWorld.shrink(failure, _ -> {}, () -> false).script();

        assertThat(run(left.lines(), Bugs.EVERY_VOTE_IS_GRANTED)).isFalse();
        assertThat(reports.getLast())
            .startsWith("the nodes violated an invariant: " + failure.invariant());
        return;
      }
    }
    throw new AssertionError("no seed shows the bug");
  }

  /// Shrunk scripts of seeds that once failed, because of a bug or a wrong check.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "leader-stays-where-nobody-has-room",
        "moved-with-an-empty-log",
        "lease-of-a-suspended-leader"
      })
  void earlierFailuresStayFixed(String name) throws IOException {
    try (InputStream stream =
        SeedScriptTest.class.getResourceAsStream("/seeds/" + name + ".raft")) {
      String text = new String(Objects.requireNonNull(stream).readAllBytes(), UTF_8);

      assertThat(run(text.lines().toList(), InjectedBug.NONE)).isTrue();
      assertThat(reports).isEmpty();
    }
  }
}
