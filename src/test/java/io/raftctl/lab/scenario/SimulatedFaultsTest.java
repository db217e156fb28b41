package io.raftctl.lab.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.script.Interpreter;
import io.raftctl.lab.script.Interpreter.Result;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.observers.RunObservers;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Scripts over a simulated cluster inject faults into a single node, and end them.
class SimulatedFaultsTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final RunObservers observers = RunObservers.none();
  private final Interpreter runner =
      new Interpreter(new ScenarioCluster(observers), _ -> 1, new PrintStream(out, true, UTF_8));

  /// Runs a line, and returns its output.
  private String run(String line) {
    out.reset();
    Result result = runner.run(line);
    assertThat(result.exitCode()).as(line).isZero();
    return out.toString(UTF_8);
  }

  @BeforeEach
  void start() {
    run("put k 1");
    run("wait converged");
  }

  @Test
  void timedPauseCanBeEndedEarly() {
    run("pause 2 1h");
    run("sleep 2s");
    assertThat(run("status")).containsPattern("2 +paused");

    run("resume 2");

    assertThat(run("status")).doesNotContain("paused");
    run("put k 2");
    run("wait converged 1s");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lose-disk 2", "move 2", "restart 2"})
  void restartEndsAPause(String restart) {
    run("move 2"); // Nothing moves yet: the leader first records all addresses.
    run("wait log 2 3");
    run("wait converged");
    run("pause 2");
    assertThat(run("status")).containsPattern("2 +paused");

    run(restart);

    assertThat(run("status")).containsPattern("2 +follower");
  }

  /// The nodes have to agree within a minute.
  @ParameterizedTest
  @ValueSource(strings = {"pause 2 2m", "suspend 2 120000ms"})
  void settlingEndsAPause(String pause) {
    run(pause);
    run("sleep 1s");
    run("settle");
  }

  @Test
  void clockIsAheadByTheJump() {
    assertThat(run("clock 1 3s")).startsWith("the clock of 1 is ahead by 3s");
  }

  @Test
  void settlingStartsAllNodes() {
    run("kill 1 2");
    run("settle");
    run("wait converged");
    assertThat(run("status")).doesNotContain("down");
  }

  @Test
  void fullMemoryDoesNotCountAsAFullDisk() {
    run("memory 2 95");
    run("sleep 1s");
    run("memory 2 0");
    run("sleep 1s");
    assertThat(observers.coverage().count(Mark.DISK_FULL_AND_HEALED)).isZero();
  }
}
