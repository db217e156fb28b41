package io.raftctl.cli.explain;

import io.raftctl.api.ExitCode;
import io.raftctl.api.RequestId;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Outcome.Done;
import io.raftctl.client.Outcome.RequestStatus;
import io.raftctl.lab.page.explanation.Explanation;
import io.raftctl.lab.page.explanation.Sentence;
import io.raftctl.lab.page.explanation.Texts;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/// Explains the outcome of a request to a running cluster. The exit codes are those of `outcome`.
final class LiveRequest {
  private final RequestId id;
  private final ClusterClient cluster;
  private final Report report;

  LiveRequest(RequestId id, ClusterClient cluster, Report report) {
    this.id = id;
    this.cluster = cluster;
    this.report = report;
  }

  ExitCode explain() {
    return switch (cluster.outcome(id, 0, false)) {
      case RequestStatus.Applied(Done first) -> {
        Map<String, ?> values =
            Map.of("index", first.index(), "term", first.term(), "reply", first.reply());
        print(Texts.say("request.applied", values), "");
        yield ExitCode.DONE;
      }
      case RequestStatus.Cancelled(long index, long term) -> {
        print(Texts.say("request.cancelled", Map.of("index", index, "term", term)), "");
        yield ExitCode.NEGATIVE;
      }
      case RequestStatus.NotYetApplied(long asOf) -> {
        print(
            Texts.say("request.open", Map.of("index", asOf)),
            "To prevent that: raftctl outcome " + id + " --cancel");
        yield ExitCode.NEGATIVE;
      }
      case RequestStatus.Forgotten _ -> {
        print(
            Texts.say("request.forgotten"),
            "With the index from its error message: raftctl outcome " + id + " --since INDEX");
        yield ExitCode.INDETERMINATE;
      }
    };
  }

  /// @param advice a command that can help; empty if there is none
  private void print(Sentence outcome, String advice) {
    Explanation explanation = Explanation.ofRequest(id, List.of(outcome));
    long nowMicros = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    new Printer(report, nowMicros, RunTime::text).print(List.of(explanation), List.of());
    if (!advice.isEmpty() && !report.json()) {
      report.line("  " + report.console().wording().of(advice));
    }
  }
}
