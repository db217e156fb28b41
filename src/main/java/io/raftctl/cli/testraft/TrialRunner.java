package io.raftctl.cli.testraft;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.lab.script.Nearest;
import io.raftctl.lab.testraft.Trial;
import io.raftctl.lab.testraft.Trial.Stage;
import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.network.Programs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Runs the trials of one command. A finding leaves the nodes in an unknown state, so a run that
/// goes on gets new nodes for its remaining situations.
final class TrialRunner {

  /// A bug that shows in the first elections or writes may not show at the next attempt.
  private static final int PREPARATIONS_MAX = 3;

  /// A trial whose nodes have not started.
  record Prepared(Programs programs, TrialReport output) {}

  interface Setup {
    Prepared prepare(long seed) throws IOException, InterruptedException;
  }

  /// A stage or a situation that is null stands for all of them.
  record Selection(@Nullable Stage stage, @Nullable String situation, boolean keepsGoing) {
    boolean includes(Trial.Stage of, String title) {
      return (stage == null || stage == of)
          && (situation == null || TrialSeries.word(situation).equals(TrialSeries.word(title)));
    }
  }

  private static final Comparator<Trial> WORST_FIRST =
      Comparator.comparing(Trial::verdict)
          .reversed()
          .thenComparing(trial ->
              Optional.ofNullable(trial.finding())
                  .map(Finding::severity)
                  .orElse(Finding.Severity.DEPARTS_FROM_THE_PAPER));

  private final Setup setup;
  private final Selection selection;
  private final TrialSeries series;
  private @Nullable TrialReport worst;
  private int failedPreparations;
  private ExitCode writeFailure = ExitCode.DONE;

  TrialRunner(Setup setup, Selection selection, TrialSeries series) {
    this.setup = setup;
    this.selection = selection;
    this.series = series;
  }

  /// Returns the trial with the worst result.
  TrialReport run(long firstSeed, int runs) throws IOException, InterruptedException {
    for (int run = 0; run < runs && (worst == null || worst.trial().hasStarted()); run++) {
      failedPreparations = 0;
      String heading = runs == 1 ? "" : "%d of %d".formatted(run + 1, runs);
      List<String> left = runTrial(firstSeed + run, null, heading);
      while (selection.keepsGoing && !left.isEmpty()) {
        left = runTrial(firstSeed + run, left, "continues with new nodes");
      }
    }
    return Objects.requireNonNull(worst);
  }

  /// [ExitCode#DONE] unless the messages of a trial could not be written.
  ExitCode writeFailure() {
    return writeFailure;
  }

  /// @param remaining null at the start of a run
  /// @return the situations after that of a finding; empty if no trial can get further
  private List<String> runTrial(long seed, @Nullable List<String> remaining, String heading)
      throws IOException, InterruptedException {
    Prepared prepared = setup.prepare(seed);
    TrialReport output = prepared.output;
    if (!heading.isEmpty()) {
      output.printHeading(heading);
    }
    Trial trial = output.trial();
    List<String> titles;
    try (Programs _ = prepared.programs) {
      titles = remaining == null ? selected(trial) : remaining;
      trial.select(titles::contains);
      execute(
          output,
          trial.stages().stream()
              .filter(stage -> !Collections.disjoint(titles, trial.titles(stage)))
              .toList());
    }
    series.add(trial, output.folder());
    output.print(series);
    worst = worst == null || WORST_FIRST.compare(trial, worst.trial()) < 0 ? output : worst;
    return trial.finding() != null && trial.hasStarted() ? remaining(trial, titles) : List.of();
  }

  private List<String> remaining(Trial failed, List<String> titles) {
    if (titles.contains(failed.situation())) {
      return titles.subList(titles.indexOf(failed.situation()) + 1, titles.size());
    }
    failedPreparations++;
    List<String> ofStage = failed.titles(failed.found().getLast().stage());
    return failedPreparations < PREPARATIONS_MAX
        ? titles.stream().dropWhile(title -> !ofStage.contains(title)).toList()
        : List.of();
  }

  private List<String> selected(Trial trial) {
    List<String> titles = new ArrayList<>();
    for (Trial.Stage stage : Trial.Stage.values()) {
      boolean isListed = trial.stages().contains(stage);
      List<String> own =
          trial.titles(stage).stream()
              .filter(title -> isListed && selection.includes(stage, title))
              .toList();
      titles.addAll(own);
      if (own.size() < trial.titles(stage).size() && (isListed || series.requires(stage))) {
        series.addGap(
            stage,
            !isListed
                ? "the stage snapshots (it needs --lab)"
                : selection.situation == null ? "the other stages" : "the other situations");
      }
    }
    if (titles.isEmpty()) {
      List<String> words =
          trial.stages().stream()
              .flatMap(stage -> trial.titles(stage).stream())
              .map(TrialSeries::word)
              .toList();
      String wanted = String.valueOf(selection.situation);
      throw ClusterException.usage(
          "there is no situation '%s' in the chosen stages".formatted(wanted),
          Nearest.hint(wanted, words, "copy it from the line 'rerun' of a finding"));
    }
    return titles;
  }

  private void execute(TrialReport output, List<Trial.Stage> stages) throws InterruptedException {

    try {
      output.trial().run(stages, output);
    } catch (ClusterException e) {
      throw output.interruptedBy(e.problem());
    } finally {
      output.report().console().showProgress("");
      writeFailure = output.report().finish(writeFailure, output::writeMessages);
    }
  }
}
