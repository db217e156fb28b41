package io.raftctl.cli.log;

import com.grack.nanojson.JsonObject;
import io.raftctl.cli.terminal.Report;
import io.raftctl.node.snapshot.SalvagedState;
import io.raftctl.storage.StorageException;
import io.raftctl.store.CommandText;
import io.raftctl.store.request.Bytes;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Tells the operator what a recovery gives up because of corrupt values.
record LostKeys(List<String> keys, boolean losesHistory, List<Long> uncertainEntries) {
  private static final int NAMED_MAX = 3;
  private static final String ADVICE =
      "recover from another node's directory or a backup; otherwise, --give-up-values ";

  /// @param salvaged null if no value is corrupt
  static LostKeys of(@Nullable SalvagedState salvaged) {
    return salvaged == null
        ? new LostKeys(List.of(), false, List.of())
        : new LostKeys(
            salvaged.lostKeys().stream().map(Bytes::text).toList(),
            salvaged.losesHistory(),
            salvaged.uncertainEntries());
  }

  /// @throws StorageException if anything would be lost
  void requireNone(String directory) {
    if (!uncertainEntries.isEmpty()) {
      throw new StorageException(
          "the transaction in entry %d of %s compares a corrupt value, so its result is unknown"
              .formatted(uncertainEntries.getFirst(), directory),
          ADVICE + "continues without the value, and --dry-run shows the effects");
    }
    if (!losesHistory) {
      return;
    }
    String named =
        keys.stream().limit(NAMED_MAX).map(CommandText::quote).collect(Collectors.joining(", "));
    String more =
        keys.size() > NAMED_MAX ? " and %d more keys".formatted(keys.size() - NAMED_MAX) : "";
    throw new StorageException(
        keys.isEmpty()
            ? directory + " has a corrupt value in its history"
            : "%s has no intact value for %s%s".formatted(directory, named, more),
        ADVICE + "drops " + (keys.isEmpty() ? "the history" : "these keys and the history"));
  }

  void print(Report report) {
    keys.forEach(key -> report.line("lost key   " + CommandText.quote(key)));
    for (long index : uncertainEntries) {
      report.line(
          "uncertain  entry %d compares a lost value, and may take its other branch"
              .formatted(index));
    }
    if (losesHistory) {
      report.line("history    compacted, because it has corrupt values");
    }
  }

  void addTo(JsonObject json) {
    json.put("givenUpKeys", keys);
    json.put("historyGivenUp", losesHistory);
    json.put("uncertainEntries", uncertainEntries);
  }
}
