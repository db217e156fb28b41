package io.raftctl.cli.testraft;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.lab.testraft.Trial;
import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Requirement;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// The findings and the gaps of all trials of one command, and its verdict.
final class TrialSeries {
  /// The words of `--require` besides the stages.
  static final String ALL = "all";

  static final String COURSE = "course";

  /// @param runs the seeds of the runs that had it
  record Entry(Trial.Found first, String rerun, Path logs, Set<Long> runs) {
    Finding finding() {
      return first.finding();
    }
  }

  private final List<String> required;
  private final String programArguments;
  private final Map<String, Entry> entries = new LinkedHashMap<>();
  private final Set<String> notChecked = new LinkedHashSet<>();
  private final Set<Long> seeds = new HashSet<>();
  private Trial.Result worst = Trial.Result.SKIPPED;

  /// @param programArguments the end of a command line that tests the same program
  TrialSeries(List<String> required, String programArguments) {
    this.required = required;
    this.programArguments = programArguments;
  }

  /// The form of a situation's title for `--situation`.
  static String word(String title) {
    return title.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
  }

  static String skipReason(Trial trial, Trial.Stage stage) {
    return stage
        .missing(trial.network()::has)
        .map(feature ->
            switch (feature) {
              case WRITES -> "it needs --call";
              case RESTARTS -> "it needs --durable";
              default -> "it needs --lab";
            })
        .orElse("Snapshot does not lead to a saved snapshot or a shorter log");
  }

  void add(Trial trial, Path logs) {
    seeds.add(trial.seed());
    lowerTo(trial.verdict());
    for (Trial.Found found : trial.found()) {
      Finding finding = found.finding();
      boolean isLimit = finding.rule() == Requirement.COURSE_LIMIT;
      String kind =
          finding.rule()
              + " "
              + finding.severity()
              + " "
              + found.isWarning()
              + (isLimit ? String.valueOf(finding.getMessage()).replaceAll("[0-9]", "") : "");
      entries
          .computeIfAbsent(
              kind, _ -> new Entry(found, rerun(found, trial.seed()), logs, new HashSet<>()))
          .runs
          .add(trial.seed());
      if (isLimit && required.contains(COURSE)) {
        lowerTo(Trial.Result.FAIL);
      }
    }
    if (trial.finding() == null) {
      addGaps(trial);
    }
  }

  private void addGaps(Trial trial) {
    for (Trial.Outcome outcome : trial.outcomes()) {
      if (outcome.result() == Trial.Result.SKIPPED && !trial.hasEnded()) {
        addGap(
            outcome.stage(),
            "the stage %s (%s)"
                .formatted(outcome.stage().word(), skipReason(trial, outcome.stage())));
      }
      outcome.omitted().forEach(title -> addGap(outcome.stage(), title + " (it needs more nodes)"));
      outcome.missed().keySet().forEach(title -> addGap(outcome.stage(), title + " (not reached)"));
      if (!outcome.missed().isEmpty() && required.contains(COURSE)) {
        lowerTo(Trial.Result.UNDECIDED); // A stage may pass without a limit of the course.
      }
    }
    notChecked.addAll(trial.uncheckedRules().all());
    if (!required.isEmpty() && !trial.uncheckedRules().unrecognized().isEmpty()) {
      lowerTo(Trial.Result.UNDECIDED);
    }
  }

  /// Notes a stage that the options or the kind of the program leave out, wholly or in part.
  void addGap(Trial.Stage stage, String text) {
    notChecked.add(text);
    if (required.contains(ALL) || requires(stage)) {
      lowerTo(Trial.Result.UNDECIDED);
    }
  }

  boolean requires(Trial.Stage stage) {
    return required.contains(stage.word());
  }

  private void lowerTo(Trial.Result result) {
    worst = result.compareTo(worst) > 0 ? result : worst;
  }

  String rerun(Trial.Found found, long seed) {
    String situation = found.situation();
    return "raftctl test-raft %s --seed %d %s"
        .formatted(
            situation == null
                ? "--stage " + found.stage().word()
                : "--situation " + word(situation),
            seed,
            programArguments);
  }

  /// The most dangerous one first.
  List<Entry> ranked() {
    return entries.values().stream()
        .sorted(Comparator.comparing(entry -> entry.finding().severity()))
        .toList();
  }

  int runs() {
    return seeds.size();
  }

  List<String> notChecked() {
    return List.copyOf(notChecked);
  }

  Trial.Result verdict() {
    return worst;
  }

  void addTo(JsonObject json) {
    json.put("verdict", worst.word());
    json.put("runs", runs());
    json.put("notChecked", notChecked());
    json.put("findings", ranked().stream().map(TrialSeries::json).toList());
  }

  private static JsonObject json(Entry entry) {
    Finding finding = entry.finding();
    return JsonData.of("rule", finding.rule().word())
        .and("severity", finding.severity().word())
        .and("warning", entry.first.isWarning())
        .and("node", finding.node())
        .and("message", finding.getMessage())
        .and("situation", entry.first.situation())
        .and("runs", entry.runs.size())
        .and("rerun", entry.rerun)
        .and("logs", entry.logs.toString());
  }
}
