package io.raftctl.cli.page;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.server.live.LocalEvents;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// A list of events from which some are left out. The changes of state in the omitted events are
/// added before the next event that is kept. So the state of all nodes is correct after each gap.
final class ThinnedEvents {
  private static final long SAMPLE_MICROS = 1_000_000;

  private final List<RecordedEvent> kept = new ArrayList<>();
  private final TreeMap<String, JsonObject> changes = new TreeMap<>();

  /// The last dropped events that have the contents of log entries.
  private final Deque<JsonObject> entries = new ArrayDeque<>();

  private long sampledMicros;

  /// The number of events that were dropped since the last one that was kept.
  private long missing;

  private long missingFromMicros;

  List<RecordedEvent> kept() {
    return kept;
  }

  void keep(RecordedEvent event) {
    if (missing > 0 && !kept.isEmpty()) {
      kept.add(
          RecordedEvent.of(
              JsonData.of("at", missingFromMicros).and("what", "gap").and("count", missing)));
    }
    addChanges(event.atMicros());
    kept.add(event);
  }

  /// Adds the changes of all events that were left out since the last one that was kept.
  void addChanges(long atMicros) {
    missing = 0;
    changes.forEach((node, state) ->
        kept.add(
            RecordedEvent.of(JsonData.of("at", atMicros).and("node", node).and("now", state))));
    changes.clear();
  }

  /// Keeps rare events, and the state of the nodes once a second. Leaves out other events.
  void keepIfRare(RecordedEvent event) {
    boolean isDue = event.hasState() && event.atMicros() >= sampledMicros + SAMPLE_MICROS;
    if (isDue || event.isRare()) {
      sampledMicros = event.atMicros();
      keep(event);
    } else if (event.hasState()) {
      apply(event.json(), changes);
    }
  }

  /// Leaves out an event of any kind. If events before it are kept, the list gets a gap with the
  /// number of missing events.
  void drop(RecordedEvent event) {
    missingFromMicros = missing == 0 ? event.atMicros() : missingFromMicros;
    JsonObject json = event.json();
    // The event may itself be a gap that counts missing events.
    missing += json.getLong("count", 1);
    apply(json, changes);
    if (Set.of("appends", "holds").contains(json.getString("what", ""))) {
      entries.addLast(json);
      if (entries.size() > LocalEvents.ENTRIES_MAX) {
        entries.removeFirst();
      }
    }
  }

  /// Adds the log entries of the last dropped events, because the logs of the nodes may still have
  /// them.
  void addEntries(long atMicros) {
    for (JsonObject entry : entries) {
      entry.put("at", atMicros);
      entry.put("what", "holds");
      entry.remove("now");
      kept.add(RecordedEvent.of(entry));
    }
    entries.clear();
  }

  /// Adds the changes in an event to the states of the nodes.
  static void apply(JsonObject event, Map<String, JsonObject> states) {
    if (event.has("now")) {
      states
          .computeIfAbsent(event.getString("node"), _ -> new JsonObject())
          .putAll(event.getObject("now"));
    }
  }
}
