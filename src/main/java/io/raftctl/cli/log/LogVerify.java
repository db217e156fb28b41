package io.raftctl.cli.log;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.log.LogSource.LogRecord;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import io.raftctl.raft.log.TermRuns;
import io.raftctl.storage.DataDirectory.Identity;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.offline.Verification;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// `log verify`: checks the log, the snapshots, and the term and vote in data directories. Of
/// running nodes, it reads all committed entries.
final class LogVerify {
  private final AdminClient cluster;
  private final Report report;

  LogVerify(AdminClient cluster, Report report) {
    this.cluster = cluster;
    this.report = report;
  }

  ExitCode verify(List<String> words) throws IOException {
    List<String> damaged = new ArrayList<>();
    for (String word : words) {
      if (LogSource.isDirectory(word, report.console()) ? !directory(word) : !live(word)) {
        damaged.add(word);
      }
    }
    return damaged.isEmpty()
        ? ExitCode.DONE
        : report.negative(
            NegativeCode.DAMAGED,
            String.join(", ", damaged) + " is damaged",
            "let the node run: it repairs its disk, if necessary with data from other nodes; if it"
                + " cannot, keep its data and see docs/operate/repair.md");
  }

  private boolean directory(String word) throws IOException {
    try (FileDisk disk = FileDisk.openForReading(report.console().directory().resolve(word))) {
      boolean inUse = disk.isInUse();
      Verification.Result result = Verification.of(disk, inUse);
      if (report.json()) {
        report.line(json(word, result, inUse));
        return result.intact();
      }
      report.line(word + (result.intact() ? " is intact: " : " is damaged: ") + summary(result));
      result.findings().forEach(finding -> report.line("  damaged: " + finding));
      result.notes().forEach(note -> report.line("  note: " + note));
      if (inUse) {
        report.line("  note: a node uses it, so its log may have changed since");
      }
      return result.intact();
    }
  }

  private static String summary(Verification.Result result) {
    Identity identity = result.identity();
    TermRuns terms = result.terms();
    String node =
        identity == null
            ? "its node is unknown"
            : "node %s of cluster %s".formatted(identity.node(), identity.cluster());
    String entries =
        terms == null
            ? "the log cannot be read to its end"
            : terms.lastIndex() < terms.firstIndex()
                ? "no entries"
                : "entries %d to %d, last term %d"
                    .formatted(terms.firstIndex(), terms.lastIndex(), terms.last().term());
    return node
        + ", "
        + entries
        + (result.snapshotIndex() == 0 ? "" : ", snapshot up to " + result.snapshotIndex());
  }

  private static JsonObject json(String word, Verification.Result result, boolean inUse) {
    JsonObject json =
        JsonData.of("source", word).and("intact", result.intact()).and("inUse", inUse);
    Identity identity = result.identity();
    if (identity != null) {
      json.put("cluster", identity.cluster());
      json.put("id", identity.node().value());
    }
    TermRuns terms = result.terms();
    if (terms != null) {
      json.put("firstIndex", terms.firstIndex());
      json.put("lastIndex", terms.lastIndex());
      json.put("lastTerm", terms.last().term());
    }
    json.put("snapshotIndex", result.snapshotIndex());
    json.put("findings", result.findings());
    json.put("notes", result.notes());
    return json;
  }

  private boolean live(String word) throws IOException {
    try (LiveLog log = LogSource.live(word, cluster)) {
      String finding = log.damage().isEmpty() ? readAll(log) : log.damage();
      printLive(log, finding);
      return finding.isEmpty();
    }
  }

  /// Reads all committed entries of a running node. The node checks each entry when it reads it,
  /// and reports damage from then on.
  ///
  /// @return the damage; empty if there is none
  private String readAll(LiveLog log) throws IOException {
    long term = 0;
    try {
      LogSource.Records records = log.records(log.firstIndex());
      for (LogRecord it = records.next(); it != null; it = records.next()) {
        if (it.entry().term() < term) {
          return "entry " + it.entry().index() + " has a lower term than the one before it";
        }
        term = it.entry().term();
      }
      return "";
    } catch (ClusterException e) {
      String damage = LiveLog.open(log.name(), cluster).damage();
      if (damage.isEmpty()) {
        throw e;
      }
      return damage;
    }
  }

  private void printLive(LiveLog log, String finding) {
    String word = log.name();
    boolean intact = finding.isEmpty();
    if (report.json()) {
      report.line(
          JsonData.of("source", word)
              .and("intact", intact)
              .and("firstIndex", log.firstIndex())
              .and("lastIndex", log.lastIndex())
              .and("findings", intact ? List.of() : List.of(finding)));
    } else if (intact) {
      report.line(
          "%s is intact: %d committed entries up to %d, as the live node reads them"
              .formatted(word, log.lastIndex() - log.firstIndex() + 1, log.lastIndex()));
    } else {
      report.line(word + " is damaged: " + finding);
    }
  }
}
