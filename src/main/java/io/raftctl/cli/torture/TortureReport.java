package io.raftctl.cli.torture;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.Problem;
import io.raftctl.api.Table;
import io.raftctl.cli.page.PageFile;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.Verdict;
import io.raftctl.lab.page.CounterexamplePage;
import io.raftctl.lab.torture.Evidence;
import io.raftctl.lab.torture.Round;
import io.raftctl.lab.torture.RoundListener;
import io.raftctl.lab.torture.TorturePlan;
import io.raftctl.lab.torture.TortureResult;
import io.raftctl.lab.torture.count.Tally;
import io.raftctl.lab.torture.nemesis.Fault;
import io.raftctl.lab.torture.workload.Workload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Prints a line for each round, and totals for each fault at the end; or one JSON object at the
/// end.
final class TortureReport implements RoundListener {

  private final Report report;
  private final TorturePlan plan;
  private final String target;
  private final @Nullable HistoryFile histories;
  private final @Nullable RunRecording recording;
  private final List<Round> rounds;

  /// @param target the options that determine the faults, with a leading space
  /// @param histories the file for the recorded operations, or null
  /// @param recording records the events of the nodes; null for no recording
  /// @param rounds gets each round that has passed
  TortureReport(
      Report report,
      TorturePlan plan,
      String target,
      @Nullable HistoryFile histories,
      @Nullable RunRecording recording,
      List<Round> rounds) {
    this.report = report;
    this.plan = plan;
    this.target = target;
    this.histories = histories;
    this.recording = recording;
    this.rounds = rounds;
  }

  List<Round> rounds() {
    return rounds;
  }

  @Override
  public void history(History history) {
    if (histories != null) {
      histories.add(history);
    }
    if (recording != null) {
      recording.add(history.faults());
    }
  }

  @Override
  public void round(Round round) {
    if (histories != null) {
      histories.requireWritten();
    }
    rounds.add(round);
    if (recording != null) {
      recording.ended(round);
    }
    if (!report.json()) {
      report.line(
          "round %d: %s, %s; %s; %s: %d operations checked; longest gap %d ms, took %.1f s"
              .formatted(
                  round.number(),
                  round.action(),
                  round.fault().effects(round.effects()),
                  words(round.commands()),
                  plan.workload().word(),
                  round.operations(),
                  round.gap().length().toMillis(),
                  round.took().toMillis() / 1e3));
      report.console().out().flush();
    }
  }

  /// A failed check decides the exit code, even if its history could not be written.
  ExitCode print(TortureResult ending) {
    ExitCode verdict = printResult(ending);
    try {
      if (histories != null) {
        histories.requireWritten();
      }
    } catch (UncheckedIOException e) {
      report.failed("cannot write the history: " + e.getMessage(), "choose another file");
    }
    return verdict;
  }

  private ExitCode printResult(TortureResult ending) {
    report.print(table(), json(ending));
    return switch (ending) {
      case TortureResult.Passed _ -> {
        if (!report.json()) {
          printPassed();
        }
        yield ExitCode.DONE;
      }
      case TortureResult.Failed(int number, String what, Evidence evidence) ->
          report.negative(
              NegativeCode.VIOLATION, "round " + number + ": " + what, repeatHint(evidence));
      case TortureResult.NotLinearizable it -> print(it);
      case TortureResult.Undecided it -> print(it);
    };
  }

  private void printPassed() {
    withoutEffect(rounds).forEach(report::line);
    String count = rounds.size() + (rounds.size() == 1 ? " round" : " rounds");
    report.line(
        "seed %d, %s, %s: nothing lost, nothing applied twice"
            .formatted(plan.seed(), count, words(sum(rounds))));
    report.line(
        "%d operations of the %s workload: linearizable in every round"
            .formatted(operations(), plan.workload().word()));
    if (plan.workload() == Workload.WATCH) {
      report.line("each watch reported each change once and in order");
    }
  }

  private ExitCode print(TortureResult.Undecided ending) {
    String exhausted = ending.unknown().exhausted().name().toLowerCase(Locale.ROOT);
    String message =
        "round %d: unknown whether the operations on %s are linearizable, since %s ran out"
            .formatted(ending.round(), ending.unknown().key(), exhausted);
    String hint = ending.evidence().description() + "; use a lower --rate";
    report.fail(new Problem(ErrorCode.INDETERMINATE, message, hint));
    return ExitCode.INDETERMINATE;
  }

  private ExitCode print(TortureResult.NotLinearizable ending) {
    Path directory = ending.evidence().directory();
    Path page = directory.resolve("history.html");
    Path lines = directory.resolve("history.jsonl");
    try {
      Files.createDirectories(directory);
      write(ending, page, lines);
    } catch (IOException | UncheckedIOException e) {
      report.failed(
          "cannot write the round's history to " + lines + ": " + e,
          "make room there, or choose another directory with --data");
    }
    return report.negative(
        NegativeCode.VIOLATION,
        "round %d: %s; see %s".formatted(ending.round(), what(ending.illegal()), page),
        repeatHint(ending.evidence()));
  }

  private static void write(TortureResult.NotLinearizable ending, Path page, Path lines)
      throws IOException {
    try (HistoryFile file = new HistoryFile(lines)) {
      file.add(ending.history());
      file.requireWritten();
    }
    String title = "Torture, round " + ending.round();
    PageFile.write(page, CounterexamplePage.of(title, ending.history(), ending.illegal(), ""));
  }

  private static String what(Verdict.Illegal illegal) {
    return "no order of the operations on %s explains the answer to client %s: %s"
        .formatted(illegal.key(), illegal.unexplained().client(), illegal.unexplained());
  }

  private String repeatHint(Evidence evidence) {
    return "%s; repeat these faults with: raftctl torture --seed %d%s"
        .formatted(evidence.description(), plan.seed(), target);
  }

  /// A line for each fault that never had an effect.
  static List<String> withoutEffect(List<Round> rounds) {
    return rounds.stream()
        .map(Round::fault)
        .distinct()
        .filter(fault -> rounds.stream().allMatch(it -> it.fault() != fault || it.effects() == 0))
        .map(fault -> fault.word() + " never had an effect, so its rounds prove nothing")
        .toList();
  }

  private static String words(Tally commands) {
    return "%d acknowledged, %d refused, %d unknown"
        .formatted(commands.acknowledged(), commands.refused(), commands.unknown());
  }

  private Table table() {
    Table table =
        new Table("NEMESIS", "ROUNDS", "EFFECTS", "ACKNOWLEDGED", "REFUSED", "UNKNOWN", "GAP MS");
    for (Fault fault : plan.faults()) {
      List<Round> its = roundsOf(fault);
      Tally commands = sum(its);
      table.row(
          fault.word(),
          its.size(),
          fault.effects(effects(its)),
          commands.acknowledged(),
          commands.refused(),
          commands.unknown(),
          gap(its).toMillis());
    }
    return table;
  }

  private JsonObject json(TortureResult ending) {
    return add(sum(rounds), JsonData.of("seed", plan.seed()).and("roundsKept", rounds.size()))
        .and("longestGapMillis", gap(rounds).toMillis())
        .and("workload", plan.workload().word())
        .and("operations", operations())
        .and("violation", violation(ending))
        .and("rounds", rounds.stream().map(TortureReport::json).toList());
  }

  private static JsonObject json(Round round) {
    JsonData json =
        JsonData.of("round", round.number())
            .and("nemesis", round.fault().word())
            .and("deed", round.action())
            .and("effects", round.effects());
    return add(round.commands(), json)
        .and("operations", round.operations())
        .and("unknown", round.unknown())
        .and("longestGapMillis", round.gap().length().toMillis())
        .and("tookMillis", round.took().toMillis());
  }

  private static @Nullable String violation(TortureResult ending) {
    return switch (ending) {
      case TortureResult.Passed _, TortureResult.Undecided _ -> null;
      case TortureResult.Failed broken -> broken.what();
      case TortureResult.NotLinearizable it -> what(it.illegal());
    };
  }

  private static JsonData add(Tally commands, JsonData json) {
    return json.and("acknowledged", commands.acknowledged())
        .and("refused", commands.refused())
        .and("inDoubt", commands.unknown());
  }

  private List<Round> roundsOf(Fault fault) {
    return rounds.stream().filter(round -> round.fault() == fault).toList();
  }

  private int operations() {
    return rounds.stream().mapToInt(Round::operations).sum();
  }

  private static Tally sum(List<Round> rounds) {
    return rounds.stream().map(Round::commands).reduce(Tally.NONE, Tally::plus);
  }

  private static long effects(List<Round> rounds) {
    return rounds.stream().mapToLong(Round::effects).sum();
  }

  private static Duration gap(List<Round> rounds) {
    return rounds.stream()
        .map(round -> round.gap().length())
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }
}
