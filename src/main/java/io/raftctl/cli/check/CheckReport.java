package io.raftctl.cli.check;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.page.PageFile;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Verdict;
import io.raftctl.lab.linearizability.Verdict.Illegal;
import io.raftctl.lab.linearizability.Verdict.Linearizable;
import io.raftctl.lab.linearizability.Verdict.Resource;
import io.raftctl.lab.linearizability.Verdict.Unknown;
import io.raftctl.lab.linearizability.model.Models;
import io.raftctl.lab.page.CounterexamplePage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Prints a verdict as text or JSON, and writes its page.
final class CheckReport {
  /// The text shows the last operations only; the page and JSON have all of them.
  private static final int OPERATIONS_SHOWN = 12;

  private final Report report;
  private final String source;
  private final History history;
  private final Models model;
  private final Path page;
  private final boolean isPageRequested;

  /// @param isPageRequested whether to write the page also without a counterexample
  CheckReport(
      Report report,
      String source,
      History history,
      Models model,
      Path page,
      boolean isPageRequested) {
    this.report = report;
    this.source = source;
    this.history = history;
    this.model = model;
    this.page = page;
    this.isPageRequested = isPageRequested;
  }

  ExitCode print(Verdict verdict, Duration took) {
    return switch (verdict) {
      case Linearizable _ -> {
        print(json("linearizable", took), "linearizable: " + size(took));
        yield ExitCode.DONE;
      }
      case Unknown unknown -> print(unknown, took);
      case Illegal illegal -> print(illegal, took);
    };
  }

  private String size(Duration took) {
    return String.format(
        Locale.ROOT,
        "%s of %s on %s, model %s, in %.1f s",
        count(history.operations().size(), "operation"),
        count(clients(), "client"),
        count(keys(), "key"),
        model.word(),
        took.toMillis() / 1e3);
  }

  private static String count(long number, String what) {
    return number + " " + what + (number == 1 ? "" : "s");
  }

  private long clients() {
    return history.operations().stream().map(Operation::client).distinct().count();
  }

  private long keys() {
    return history.operations().stream().map(Operation::key).distinct().count();
  }

  private JsonData json(String verdict, Duration took) {
    return JsonData.of("verdict", verdict)
        .and("model", model.word())
        .and("operations", history.operations().size())
        .and("clients", clients())
        .and("keys", keys())
        .and("seconds", took.toMillis() / 1e3);
  }

  private ExitCode print(Unknown unknown, Duration took) {
    boolean time = unknown.exhausted() == Resource.TIME;
    String lack = time ? "time" : "memory";
    String advice = time ? "raise --time" : "set RAFTCTL_JAVA_OPTS=-Xmx8g";
    print(
        json("unknown", took).and("key", unknown.key()).and("lack", lack),
        "unknown: the %s ran out%s; %s, or check a shorter history"
            .formatted(lack, of(unknown.key()), advice));
    return ExitCode.INDETERMINATE;
  }

  /// Prints a verdict without a counterexample.
  private void print(JsonObject json, String text) {
    if (isPageRequested && write(CounterexamplePage.without(title(), text))) {
      json.put("page", page.toString());
    }
    report.print(text, json);
  }

  private String title() {
    return "History " + Path.of(source).getFileName();
  }

  /// @return false after a failure, which is reported
  private boolean write(String html) {
    try {
      PageFile.write(page, html);
      return true;
    } catch (IOException e) {
      report.failed(
          "cannot write the report " + page + ": " + FileErrors.reason(e),
          "choose another file with --report");
      return false;
    }
  }

  /// Prints a verdict with its counterexample. The verdict holds even if its page cannot be
  /// written.
  private ExitCode print(Illegal illegal, Duration took) {
    String reason = Reason.of(history, model, illegal);
    boolean written = write(CounterexamplePage.of(title(), history, illegal, reason));
    if (report.json()) {
      JsonData json =
          json("not linearizable", took)
              .and("key", illegal.key())
              .and("unexplained", json(illegal.unexplained()))
              .and("prefix", illegal.prefix().stream().map(this::json).toList())
              .and("page", written ? page.toString() : "");
      report.line(reason.isEmpty() ? json : json.and("reason", reason));
      return ExitCode.NEGATIVE;
    }
    List<Operation> prefix = illegal.prefix();
    report.line("not linearizable: " + size(took));
    Operation answer = illegal.unexplained();
    String operations = count(prefix.size(), "operation") + of(illegal.key());
    report.line(
        "no order of the first %s explains the answer to client %s at %s: %s"
            .formatted(operations, answer.client(), moment(answer.end()), answer));
    if (!reason.isEmpty()) {
      report.line(reason);
    }
    int from = Math.max(0, prefix.size() - OPERATIONS_SHOWN);
    report.line(from == 0 ? "the operations:" : "the last " + OPERATIONS_SHOWN + " of them:");
    for (Operation operation : prefix.subList(from, prefix.size())) {
      String span = moment(operation.call()) + " to " + moment(operation.end());
      report.line("  %s  client %s  %s".formatted(span, operation.client(), operation));
    }
    if (written) {
      report.line("open " + page + " in a browser to see them");
    }
    return ExitCode.NEGATIVE;
  }

  private JsonObject json(Operation operation) {
    return JsonData.of("client", operation.client())
        .and("operation", operation.toString())
        .and("call", operation.call())
        .and("return", operation.end() == Operation.OPEN ? null : operation.end());
  }

  private static String of(String key) {
    return key.isEmpty() ? "" : " on key " + key;
  }

  private String moment(long time) {
    if (time == Operation.OPEN) {
      return "…";
    }
    return switch (history.timeUnit()) {
      case NANOS ->
          history.needsNanos() ? time + " ns" : String.format(Locale.ROOT, "%.3f ms", time / 1e6);
      case LINES -> "line " + time;
      case MAPS -> "map " + time;
    };
  }
}
