package io.raftctl.cli.page;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.node.events.JsonLine;
import java.util.Objects;
import java.util.Set;

/// An event as text, which takes less memory than objects.
///
/// @param isRare whether it is of a rare kind, such as an event about an election, a fault, a
///   process or the members. Other events repeat many times a second
/// @param hasState whether it has changes of a node's state
record RecordedEvent(long atMicros, boolean isRare, boolean hasState, String text) {
  private static final Set<String> FREQUENT =
      Set.of("sends", "receives", "loses", "appends", "holds", "commits");

  private static final Set<String> ELECTION = Set.of("vote-request", "vote", "transfer");

  /// The fields of a node's state that change often, with commands and heartbeats.
  private static final Set<String> PROGRESS =
      Set.of("due", "wait", "log", "last", "commit", "applied", "snapshot", "peers");

  static RecordedEvent of(JsonObject event) {
    String what = event.getString("what");
    boolean isRare =
        (what != null && !FREQUENT.contains(what))
            || ELECTION.contains(event.getString("message", ""))
            || !PROGRESS.containsAll(event.getObject("now", new JsonObject()).keySet());
    StringBuilder json = new StringBuilder();
    JsonLine.append(json, event);
    return new RecordedEvent(event.getLong("at"), isRare, event.has("now"), json.toString());
  }

  JsonObject json() {
    return Objects.requireNonNull(Json.object(text), text);
  }
}
