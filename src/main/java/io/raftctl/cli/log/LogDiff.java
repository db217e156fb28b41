package io.raftctl.cli.log;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.log.LogSource.LogRecord;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import io.raftctl.client.LogEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `log diff`: finds the first entry in which logs of one cluster differ.
///
/// Two logs may have different lengths, and uncommitted entries may differ if their terms do.
/// Committed entries are the same everywhere, and so are entries of the same index and term (§5.3):
/// a difference there is an error.
final class LogDiff {
  /// The entries of all logs at the first index where they differ; null for a log that ends before.
  private record Difference(long index, List<@Nullable LogEntry> entries, boolean wrong) {}

  private final List<LogSource> sources;
  private final Report report;

  LogDiff(List<LogSource> sources, Report report) {
    this.sources = sources;
    this.report = report;
  }

  static ExitCode diff(List<String> words, long from, AdminClient cluster, Report report)
      throws IOException {
    List<LogSource> sources = new ArrayList<>();
    try {
      for (String word : words) {
        sources.add(LogSource.open(word, cluster, report.console()));
      }
      return new LogDiff(sources, report).compare(from);
    } finally {
      for (LogSource source : sources) {
        source.close();
      }
    }
  }

  private ExitCode compare(long from) throws IOException {
    long first = from;
    List<Long> committed = new ArrayList<>();
    for (LogSource source : sources) {
      first = Math.max(first, source.firstIndex());
      committed.add(source.committedIndex());
    }
    long last = sources.stream().mapToLong(LogSource::lastIndex).max().orElse(0);
    Difference difference = firstDifference(first, committed);
    long sameUpTo = difference == null ? secondLast() : difference.index - 1;
    if (report.json()) {
      report.line(json(first, sameUpTo, Collections.max(committed), difference));
    } else {
      print(first, sameUpTo, last, difference);
    }
    if (difference == null || !difference.wrong) {
      return ExitCode.DONE;
    }
    return report.negative(
        NegativeCode.DIFFER,
        "entry " + difference.index + " differs, but must be the same in all logs",
        "stop the nodes, and keep their directories; if 'raftctl log verify' finds no corruption, a"
            + " majority was probably rolled back (docs/operate/identity.md)");
  }

  /// The last index that at least two logs have.
  private long secondLast() {
    long[] lasts = sources.stream().mapToLong(LogSource::lastIndex).sorted().toArray();
    return lasts[lasts.length - 2];
  }

  /// @param committed the committed index of each log. After this index, a log may have entries
  ///   that were never committed, such as those of a former leader
  private @Nullable Difference firstDifference(long first, List<Long> committed)
      throws IOException {
    List<LogSource.Records> all = new ArrayList<>();
    sources.forEach(source -> all.add(source.records(first)));
    for (long index = first; index <= secondLast(); index++) {
      List<@Nullable LogEntry> entries = new ArrayList<>();
      List<LogEntry> certain = new ArrayList<>();
      for (int i = 0; i < all.size(); i++) {
        LogSource source = sources.get(i);
        LogEntry entry = index <= source.lastIndex() ? next(source, all.get(i)) : null;
        entries.add(entry);
        if (entry != null && index <= committed.get(i)) {
          certain.add(entry);
        }
      }
      List<LogEntry> held = entries.stream().filter(Objects::nonNull).toList();
      if (!areSame(held)) {
        return new Difference(index, entries, !areSame(certain) || isImpossible(held));
      }
    }
    return null;
  }

  /// The next entry of a log, without those that were overwritten.
  private LogEntry next(LogSource source, LogSource.Records records) throws IOException {
    LogRecord record = records.next();
    while (record != null && record.replaced()) {
      record = records.next();
    }
    if (record == null || record.damaged()) {
      throw new IOException(
          "%s has a corrupt or missing entry; check it with 'raftctl log verify %s'"
              .formatted(source.name(), source.name()));
    }
    return record.entry();
  }

  private static boolean areSame(List<LogEntry> entries) {
    return entries.stream().allMatch(entry -> same(entry, entries.getFirst()));
  }

  private static boolean same(LogEntry one, LogEntry other) {
    return one.index() == other.index()
        && one.term() == other.term()
        && (one.kind().equals(other.kind()) || (hasNoCommand(one) && hasNoCommand(other)))
        && Objects.equals(one.requestId(), other.requestId())
        && Arrays.equals(one.command(), other.command());
  }

  /// Whether the entry has no command of a client. The kinds of such entries may differ, because a
  /// recovery replaces configuration entries by no-op entries.
  private static boolean hasNoCommand(LogEntry entry) {
    return !entry.kind().equals(LogEntry.COMMAND);
  }

  /// Whether two of these entries have the same index and term, but differ.
  private static boolean isImpossible(List<LogEntry> held) {
    return held.stream()
        .anyMatch(one ->
            held.stream().anyMatch(other -> one.term() == other.term() && !same(one, other)));
  }

  private void print(long first, long sameUpTo, long last, @Nullable Difference difference) {
    report.line(
        sameUpTo < first
            ? "found no common entries, starting from entry " + first
            : "the same from entry %d to %d".formatted(first, sameUpTo));
    if (difference != null) {
      String excuse = difference.wrong ? "" : "; uncommitted entries may differ";
      report.line("entry %d differs%s".formatted(difference.index, excuse));
      for (int i = 0; i < sources.size(); i++) {
        LogEntry entry = difference.entries.get(i);
        report.line(
            "  " + sources.get(i).name() + "\t" + (entry == null ? "-" : LogLine.brief(entry)));
      }
    }
    for (LogSource source : sources) {
      if (source.lastIndex() < last) {
        report.line(
            "%s ends with entry %d, the longest with %d"
                .formatted(source.name(), source.lastIndex(), last));
      }
      if (source.isInUse()) {
        report.line("a node uses " + source.name() + ": its log may change after this output");
      }
    }
  }

  private JsonObject json(
      long first, long sameUpTo, long committed, @Nullable Difference difference) {
    JsonArray logs = new JsonArray();
    for (LogSource source : sources) {
      logs.add(
          JsonData.of("source", source.name())
              .and("firstIndex", source.firstIndex())
              .and("lastIndex", source.lastIndex())
              .and("inUse", source.isInUse()));
    }
    JsonData json =
        JsonData.of("logs", logs)
            .and("comparedFrom", first)
            .and("sameUpTo", sameUpTo)
            .and("committedIndex", committed);
    if (difference != null) {
      JsonArray entries = new JsonArray();
      difference.entries.forEach(entry -> entries.add(entry == null ? null : LogLine.json(entry)));
      json.put(
          "difference",
          JsonData.of("index", difference.index)
              .and("wrong", difference.wrong)
              .and("entries", entries));
    }
    return json;
  }
}
