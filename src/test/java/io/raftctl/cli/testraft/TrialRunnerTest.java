package io.raftctl.cli.testraft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.testraft.Trial;
import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.sample.Bug;
import io.raftctl.lab.testraft.sample.SimulatedPrograms;
import io.raftctl.lab.testraft.wire.FieldNames;
import io.raftctl.testing.LongRun;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@LongRun
class TrialRunnerTest {
  @TempDir private Path folder;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private ExitCode run(
      Set<Bug> bugs, int nodes, int runs, TrialRunner.Selection selection, String... required)
      throws Exception {
    PrintStream text = new PrintStream(out, true, UTF_8);
    Report report =
        new Report(new Console(InputStream.nullInputStream(), text, text, Map.of(), folder), false);
    TrialSeries series = new TrialSeries(List.of(required), "-- raft");
    TrialRunner.Setup setup =
        seed -> {
          var programs = new SimulatedPrograms(bugs, 300, seed);
          Trial trial = new Trial(new Network(nodes, programs, new FieldNames("")), seed);
          return new TrialRunner.Prepared(programs, new TrialReport(report, trial, folder));
        };
    TrialReport worst = new TrialRunner(setup, selection, series).run(1, runs);
    return new SeriesReport(worst.report(), series).conclude(worst, true);
  }

  @Test
  void harmlessFindingDoesNotHideADangerousOne() throws Exception {
    Set<Bug> bugs = Set.of(Bug.YIELDING_CLEARS_VOTE, Bug.COMMITS_OLD_TERM);
    assertThat(run(bugs, 5, 2, new TrialRunner.Selection(null, null, true)))
        .isEqualTo(ExitCode.NEGATIVE);
    assertThat(out.toString(UTF_8))
        .containsSubsequence(
            "own-term-commit (can lose data, in 2 of 2 runs)",
            "one-vote (departs from the paper, in 2 of 2 runs)",
            "raftctl test-raft --situation three-candidates-in-one-term --seed 1 -- raft");

    out.reset();
    assertThat(run(bugs, 5, 1, new TrialRunner.Selection(null, "figure-8", false)))
        .isEqualTo(ExitCode.NEGATIVE);
    assertThat(out.toString(UTF_8)).contains("fail during Figure 8").doesNotContain("one-vote");
  }

  @Test
  void findingBeforeAllSituationsEndsTheRunAfterThreeAttempts() throws Exception {
    assertThat(run(Set.of(Bug.NEVER_CAMPAIGNS), 3, 1, new TrialRunner.Selection(null, null, true)))
        .isEqualTo(ExitCode.NEGATIVE);

    assertThat(out.toString(UTF_8).lines())
        .filteredOn(line -> line.endsWith("fail during the first elections"))
        .hasSize(3);
  }

  @Test
  void passNamesItsGapsAndARequiredStageHasNone() throws Exception {
    var election = new TrialRunner.Selection(Trial.Stage.ELECTION, null, false);
    assertThat(run(Set.of(), 3, 1, election)).isEqualTo(ExitCode.DONE);
    assertThat(out.toString(UTF_8))
        .contains("4 of 5 situations")
        .endsWith(
            "Not checked: the other stages; three candidates in one term (it needs more nodes).\n");

    assertThat(run(Set.of(), 3, 1, election, "election")).isEqualTo(ExitCode.INDETERMINATE);
    assertThat(run(Set.of(), 5, 1, election, "election")).isEqualTo(ExitCode.DONE);
    assertThat(run(Set.of(), 5, 1, election, "snapshots")).isEqualTo(ExitCode.INDETERMINATE);
  }
}
