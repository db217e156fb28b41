package io.raftctl.cli.log;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.log.LogSource.LogRecord;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import io.raftctl.client.LogEntry;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// `log dump`: every entry of one log.
final class LogDump {
  private final AdminClient cluster;
  private final boolean all;
  private final Report report;

  /// @param all whether to show replaced records, too
  LogDump(AdminClient cluster, boolean all, Report report) {
    this.cluster = cluster;
    this.all = all;
    this.report = report;
  }

  /// @param first the index to start at, or null for the first that is there
  ExitCode print(String word, @Nullable Long first) throws IOException {
    long damaged = 0;
    try (LogSource source = LogSource.open(word, cluster, report.console())) {
      if (source.isInUse() && !report.json()) {
        report.line("# a node uses " + word + ": its log may change after this output");
      }
      long from = first == null ? source.firstIndex() : first;
      if (from < source.firstIndex()) {
        return report.misused(
            "%s begins with entry %d; those before are in a snapshot"
                .formatted(word, source.firstIndex()),
            "use --from " + source.firstIndex());
      }
      LogSource.Records records = source.records(from);
      for (LogRecord it = records.next(); it != null; it = records.next()) {
        damaged += it.damaged() ? 1 : 0;
        if (all || !it.replaced()) {
          show(it);
        }
        if (report.console().isClosed()) {
          return ExitCode.DONE;
        }
      }
    }
    return damaged == 0
        ? ExitCode.DONE
        : report.failed(
            "%s holds %d corrupt entries".formatted(word, damaged),
            "raftctl log verify " + word + " says what to do");
  }

  private void show(LogRecord record) {
    LogEntry entry = record.entry();
    String where = record.where();
    if (report.json()) {
      JsonObject json = LogLine.json(entry);
      if (where != null) {
        json.put("position", where);
      }
      if (record.replaced()) {
        json.put("replaced", true);
      }
      if (record.damaged()) {
        json.put("damaged", true);
      }
      report.line(json);
      return;
    }
    String kind = record.damaged() ? "damaged" : record.replaced() ? "replaced" : entry.kind();
    String position = where == null ? "-" : where.replace(", byte ", ":");
    String text = record.damaged() ? "" : LogLine.command(entry) + LogLine.mark(entry);
    report.line(LogLine.row(entry, kind, LogLine.request(entry), position, text).stripTrailing());
  }
}
