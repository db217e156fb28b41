package io.raftctl.lab.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.script.Interpreter;
import io.raftctl.lab.script.Interpreter.Result;
import io.raftctl.lab.simulation.observers.RunObservers;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

/// Scripts over a simulated cluster wait for a leader that can commit, or until all members agree.
class SimulatedWaitTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final Interpreter runner =
      new Interpreter(
          new ScenarioCluster(RunObservers.none()), _ -> 1, new PrintStream(out, true, UTF_8));

  /// Runs a line, and returns its output.
  private String run(String line) {
    out.reset();
    Result result = runner.run(line);
    assertThat(result.exitCode()).as(line).isZero();
    return out.toString(UTF_8);
  }

  @Test
  void deposedLeaderBehindAPartitionIsNotTheLeader() {
    run("nodes 5");
    run("wait leader");
    run("leader transfer 1");
    run("partition 1 2 | 3 4 5");
    assertThat(run("wait leader")).containsPattern("leader [345] term");
  }

  @Test
  void pausedLeaderIsNotTheLeader() {
    run("wait leader");
    run("leader transfer 1");
    run("pause 1");
    assertThat(run("wait leader")).containsPattern("leader [23] term");
  }

  /// A removed node never gets the entry that removes it, and a spare node has no log.
  @Test
  void onlyMembersHaveToAgree() {
    run("wait leader");
    run("leader transfer 1");
    run("member remove 3");
    run("start 4");
    assertThat(run("wait converged")).startsWith("converged at index ");
  }
}
