package io.raftctl.cli.testraft;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.testraft.Trial;
import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Requirement;

/// Prints the end of `test-raft`: the findings of all trials, and the verdict.
final class SeriesReport {
  private final Report report;
  private final LabelledLines lines;
  private final TrialSeries series;

  SeriesReport(Report report, TrialSeries series) {
    this.report = report;
    this.lines = new LabelledLines(report);
    this.series = series;
  }

  /// Prints the verdict of the command, with one trial as its example, and returns its exit code.
  ///
  /// @param listsAll whether to repeat the findings that have ended trials
  ExitCode conclude(TrialReport example, boolean listsAll) {
    Trial trial = example.trial();
    if (report.json()) {
      JsonObject json = example.json();
      series.addTo(json);
      report.line(json);
    }
    for (TrialSeries.Entry entry : series.ranked()) {
      if (listsAll || entry.first().isWarning()) {
        printEntry(entry, series.runs());
      }
    }
    if (trial.finding() == null) {
      long warnings = series.ranked().size();
      String gaps =
          series.notChecked().isEmpty()
              ? ""
              : " Not checked: " + String.join("; ", series.notChecked()) + ".";
      lines.print("", "");
      lines.printInOneLine(
          series.verdict().word(),
          "No rule was broken in the situations reached"
              + (warnings == 0
                  ? "."
                  : warnings == 1
                      ? ", but there is a warning."
                      : ", but there are " + warnings + " warnings.")
              + gaps);
    }
    return switch (series.verdict()) {
      case PASS -> ExitCode.DONE;
      case FAIL -> trial.hasStarted() ? ExitCode.NEGATIVE : ExitCode.UNAVAILABLE;
      case UNDECIDED, SKIPPED -> ExitCode.INDETERMINATE;
    };
  }

  private void printEntry(TrialSeries.Entry entry, int runs) {
    Finding finding = entry.finding();
    String severity =
        finding.rule() == Requirement.COURSE_LIMIT
            ? "legal Raft, but likely to fail the course"
            : finding.severity().word().replace('-', ' ');
    String frequency = runs == 1 ? "" : ", in %d of %d runs".formatted(entry.runs().size(), runs);
    lines.print("", "");
    lines.print(
        entry.first().isWarning() ? "warning" : "fail",
        "%s (%s%s): %s."
            .formatted(finding.rule().word(), severity, frequency, finding.getMessage()));
    lines.printInOneLine("rerun", entry.rerun());
  }
}
