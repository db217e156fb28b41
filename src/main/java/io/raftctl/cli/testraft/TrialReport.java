package io.raftctl.cli.testraft;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.JsonData;
import io.raftctl.api.Problem;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import io.raftctl.lab.page.ClusterPage;
import io.raftctl.lab.testraft.Trial;
import io.raftctl.lab.testraft.TrialEvents;
import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Requirement;
import io.raftctl.lab.testraft.network.LogLines;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Step;
import io.raftctl.lab.testraft.wire.UnknownFields;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/// Prints a run of `test-raft` as text or as one JSON object, and writes its files.
final class TrialReport implements Trial.Listener {
  private static final int LOG_LINES_MAX = 4;

  private final Report report;
  private final LabelledLines lines;
  private final Trial trial;
  private final Path folder;

  TrialReport(Report report, Trial trial, Path folder) {
    this.report = report;
    this.lines = new LabelledLines(report);
    this.trial = trial;
    this.folder = folder;
  }

  Report report() {
    return report;
  }

  Path folder() {
    return folder;
  }

  /// Separates this trial from the others of its command.
  void printHeading(String text) {
    lines.print("", "");
    lines.print("run", text);
  }

  @Override
  public void recognized() {
    var all =
        types().entrySet().stream().map(entry -> entry.getKey() + " (" + entry.getValue() + ")");
    lines.print(
        "recognized", types().isEmpty() ? "no messages of Raft" : String.join(", ", all.toList()));
    if (trial.cluster().isMeasured()) {
      String timeout = "election timeout about " + trial.cluster().timeoutMicros() / 1_000 + " ms";
      lines.print(
          "measured", timeout + ", heartbeat " + trial.cluster().heartbeatMicros() / 1_000 + " ms");
    }
  }

  private JsonObject types() {
    JsonObject types = new JsonObject();
    trial
        .network()
        .dialect()
        .types()
        .forEach((kind, type) -> types.put(kind.title(), Packet.excerpt(type)));
    return types;
  }

  @Override
  public void begins(Trial.Stage stage, String situation) {
    lines.showProgress(stage.word(), situation + " ...");
  }

  @Override
  public void ended(Trial.Outcome outcome) {
    String name = outcome.stage().word();
    String count =
        outcome.reached().size()
            + " of "
            + (outcome.reached().size() + outcome.missed().size() + outcome.omitted().size());
    if (outcome.result() == Trial.Result.FAIL) {
      lines.print(name, "fail during " + trial.situation());
    } else if (outcome.result() != Trial.Result.SKIPPED) {
      lines.print(
          name,
          "%s: %s situations in %.0f s"
              .formatted(outcome.result().word(), count, outcome.micros() / 1e6));
    } else if (!trial.hasEnded()) {
      lines.print(name, "skipped: " + TrialSeries.skipReason(trial, outcome.stage()));
    }
    Map<String, String> byReason = new LinkedHashMap<>();
    outcome
        .missed()
        .forEach((title, reason) -> byReason.merge(reason, title, (a, b) -> a + "; " + b));
    byReason.forEach(
        (reason, titles) -> lines.print("", "not reached, because " + reason + ": " + titles));
    trial.found().stream()
        .filter(found -> found.isWarning() && found.stage() == outcome.stage())
        .forEach(found -> lines.print("", "warning: " + found.finding().getMessage()));
  }

  /// Says how to find and repeat a run that an error has ended early.
  ClusterException interruptedBy(Problem problem) {
    return new ClusterException(
        problem.orHint(
            "its messages are in %s, and its seed was %d".formatted(folder, trial.seed())));
  }

  Trial trial() {
    return trial;
  }

  /// Prints the result of this trial.
  void print(TrialSeries series) {
    Finding finding = trial.finding();
    if (finding != null && finding.rule() == Requirement.PROTOCOL) {
      Path log = folder.resolve(finding.node() + ".log");
      report.warn(WarningCode.PROTOCOL, finding.getMessage() + " (see " + log + ")");
      if (!trial.hasStarted()) {
        return;
      }
    } else {
      lines.print("", "");
      trial.network().dialect().inferredNames().forEach(line -> lines.print("inferred", line));
      (finding == null ? namesAdvice() : facts())
          .forEach(fact -> lines.print(fact.getFirst(), fact.getLast()));
      unusedNames()
          .forEach(line -> lines.print("unused", "no message had this name of --names: " + line));
    }
    if (finding != null) {
      lines.printInOneLine("rerun", series.rerun(trial.found().getLast(), trial.seed()));
    }
    lines.print("seed", trial.seed() + " (--seed repeats the faults)");
    lines.print("logs", folder.toString());
  }

  /// The program's own messages with unknown fields, and the lines for `--names` that may fit them.
  private List<List<String>> namesAdvice() {
    List<List<String>> facts = new ArrayList<>();
    List<UnknownFields.Guess> guesses = guesses();
    guesses.stream()
        .map(UnknownFields.Guess::message)
        .distinct()
        .forEach(message -> facts.add(List.of("message", message)));
    if (!guesses.isEmpty()) {
      facts.add(List.of("--names", "Check these guesses, and put them into a file for --names:"));
      guesses.forEach(guess -> facts.add(List.of("", guess.line())));
    } else if (!trial.uncheckedRules().unrecognized().isEmpty()) {
      String advice = "If your messages have these fields, name them with --names.";
      facts.add(List.of("--names", advice + " A term inside a string cannot be read."));
    }
    return facts;
  }

  private List<UnknownFields.Guess> guesses() {
    return trial.uncheckedRules().unrecognized().isEmpty()
        ? List.of()
        : trial.network().dialect().unknownFields().guesses();
  }

  private List<String> unusedNames() {
    return trial.network().dialect().names().unused();
  }

  /// The verdict as pairs of a label and a text.
  private List<List<String>> facts() {
    List<List<String>> facts = new ArrayList<>();
    Finding finding = trial.finding();
    if (finding == null) {
      facts.add(List.of(trial.verdict().word(), "No rule was broken in the situations reached."));
      trial.uncheckedRules().all().forEach(rule -> facts.add(List.of("not checked", rule)));
      trial.found().forEach(it -> facts.add(List.of("warning", it.finding().getMessage() + ".")));
      facts.addAll(namesAdvice());
      return facts;
    }
    Requirement.Teaching rule = finding.rule().teaching().orElse(null);
    boolean isPeriod = rule != null && rule.isAboutProgress();
    long micros =
        isPeriod
            ? trial.outcomes().stream().mapToLong(Trial.Outcome::micros).sum()
            : trial.findingMicros();
    String when = (isPeriod ? "By " : "At ") + Step.seconds(micros);
    facts.add(List.of("fail", when + ", " + finding.getMessage() + "."));
    if (rule != null) {
      facts.add(
          List.of("rule", finding.rule().word() + " (" + rule.section() + "): " + rule.text()));
      boolean isHarmless = finding.severity() == Finding.Severity.DEPARTS_FROM_THE_PAPER;
      facts.add(
          List.of(
              "at risk",
              isHarmless
                  ? "Nothing by itself, but it departs from the paper. --keep-going looks for"
                      + " worse."
                  : rule.property()));
      timeline(finding.proof(), Step::toString, lastLogLines(finding))
          .forEach(row -> facts.add(List.of("  " + Step.seconds(row.getKey()), row.getValue())));
      facts.add(List.of("lesson", "raftctl learn " + rule.lesson()));
    }
    return facts;
  }

  /// The last lines that the guilty node has logged during the proof.
  private List<LogLines.Line> lastLogLines(Finding finding) {
    long first = finding.proof().isEmpty() ? 0 : finding.proof().getFirst().micros();
    long last = trial.findingMicros();
    return trial.network().logLines().reversed().stream()
        .filter(line ->
            line.node().equals(finding.node()) && line.micros() >= first && line.micros() <= last)
        .limit(LOG_LINES_MAX)
        .toList()
        .reversed();
  }

  /// Merges steps and lines of the logs by their times.
  private static List<Map.Entry<Long, String>> timeline(
      Collection<Step> steps, Function<Step, String> text, List<LogLines.Line> lines) {
    return Stream.concat(
            steps.stream().map(step -> Map.entry(step.micros(), text.apply(step))),
            lines.stream().map(line -> Map.entry(line.micros(), line.toString())))
        .sorted(Map.Entry.comparingByKey())
        .toList();
  }

  JsonObject json() {
    JsonData json = JsonData.of("verdict", trial.verdict().word());
    json.put("stages", trial.outcomes().stream().map(TrialReport::json).toList());
    Finding finding = trial.finding();
    if (finding != null) {
      json.and("rule", finding.rule().word())
          .and("node", finding.node())
          .and("message", finding.getMessage());
      json.and("atMicros", trial.findingMicros()).and("situation", trial.situation());
      json.put("proof", finding.proof().stream().map(TrialReport::line).toList());
      finding
          .rule()
          .teaching()
          .ifPresent(rule -> json.and("section", rule.section()).and("lesson", rule.lesson()));
    }
    json.and("recognized", types()).and("unchecked", trial.uncheckedRules().all());
    json.put("suggestedNames", guesses().stream().map(UnknownFields.Guess::line).toList());
    json.put("inferredNames", trial.network().dialect().inferredNames());
    json.put("unusedNames", unusedNames());
    return json.and("seed", trial.seed()).and("logs", folder.toString());
  }

  private static JsonObject json(Trial.Outcome stage) {
    return JsonData.of("name", stage.stage().word())
        .and("verdict", stage.result().word())
        .and("reached", stage.reached())
        .and("missed", stage.missed())
        .and("omitted", stage.omitted());
  }

  /// The page of the run, which opens at the broken rule.
  String html() {
    ClusterPage page = new ClusterPage();
    trial.network().steps().forEach(new TrialEvents(trial, page::add)::add);
    JsonData data = JsonData.of("title", "test-raft, seed " + trial.seed()).and("facts", facts());
    Finding finding = trial.finding();
    if (finding != null) {
      data.put("guilty", finding.node());
    }
    return page.htmlWithVerdict(data.and("stop", trial.findingMicros()));
  }

  /// Writes all steps, with the nodes' own log lines. A message stands there as its node has
  /// printed it, and again when it arrives.
  void writeMessages() throws IOException {
    try (Writer file = Files.newBufferedWriter(folder.resolve("messages.log"))) {
      Function<Step, String> text =
          step -> step instanceof Packet packet ? "sent " + packet.line() : step.toString();
      for (var row : timeline(trial.network().steps(), text, trial.network().logLines())) {
        file.write(Step.seconds(row.getKey()) + " " + row.getValue() + "\n");
      }
    }
  }

  private static String line(Step step) {
    return Step.seconds(step.micros()) + " " + step;
  }
}
