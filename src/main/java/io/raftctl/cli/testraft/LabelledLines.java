package io.raftctl.cli.testraft;

import io.raftctl.cli.terminal.Report;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Prints text beside a column of labels. With JSON output, it prints nothing but progress.
final class LabelledLines {
  private static final String LABEL = "%-12s ";

  /// A piece of text that ends at a space, and fits 80 columns beside a label unless it is one
  /// word.
  private static final Pattern ROW = Pattern.compile("\\S.{0,66}(?= |$)|\\S+");

  private final Report report;

  LabelledLines(Report report) {
    this.report = report;
  }

  void print(String label, String text) {
    if (!report.json()) {
      List<String> rows = ROW.matcher(text).results().map(MatchResult::group).toList();
      String lines = LABEL.formatted(label) + String.join("\n" + LABEL.formatted(""), rows);
      report.console().showProgress("");
      report.console().out().append(lines.stripTrailing()).append('\n').flush();
    }
  }

  /// For commands that users copy, and for the last line, which scripts read.
  void printInOneLine(String label, String text) {
    if (!report.json()) {
      report.line(LABEL.formatted(label) + text);
    }
  }

  void showProgress(String label, String text) {
    report.console().showProgress(LABEL.formatted(label) + text);
  }
}
