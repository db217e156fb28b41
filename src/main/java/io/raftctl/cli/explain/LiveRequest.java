package io.raftctl.cli.explain;

import io.raftctl.api.RequestId;
import io.raftctl.cli.terminal.ExitCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Outcome.Done;
import io.raftctl.client.Outcome.RequestStatus;
import io.raftctl.lab.page.explanation.AboutRequest;
import io.raftctl.lab.page.explanation.Explanation;
import io.raftctl.raft.EntryId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// Explains the outcome of a request to a running cluster. The exit codes are those of `outcome`.
record LiveRequest(ClusterClient cluster, Report report) {
  ExitCode explain(RequestId id) {
    String name = id.toString();
    return switch (cluster.outcome(id, 0, false)) {
      case RequestStatus.Applied(Done first) -> {
        EntryId entry = new EntryId(first.term(), first.index());
        print(AboutRequest.applied(name, entry, first.reply()), "");
        yield ExitCode.DONE;
      }
      case RequestStatus.Cancelled(long index, long term) -> {
        print(AboutRequest.cancelled(name, new EntryId(term, index)), "");
        yield ExitCode.NEGATIVE;
      }
      case RequestStatus.NotYetApplied(long asOf) -> {
        print(
            AboutRequest.open(name, asOf),
            "To prevent that: raftctl outcome " + name + " --cancel");
        yield ExitCode.NEGATIVE;
      }
      case RequestStatus.Forgotten _ -> {
        print(
            AboutRequest.forgotten(name),
            "With the index from its error message: raftctl outcome " + name + " --since INDEX");
        yield ExitCode.INDETERMINATE;
      }
    };
  }

  /// @param advice a command that can help; empty if there is none
  private void print(Explanation explanation, String advice) {
    long nowMicros = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    new Printer(report, nowMicros, RunTime::text).print(List.of(explanation), List.of());
    if (!advice.isEmpty() && !report.json()) {
      report.line("  " + report.console().wording().of(advice));
    }
  }
}
