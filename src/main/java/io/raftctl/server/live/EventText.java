package io.raftctl.server.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import io.raftctl.node.events.JsonLine;
import java.util.List;

/// Events as Server-Sent Events.
///
/// The time of an event is its id, too, so that a reader that lost the connection can continue at
/// any node. Of several events at the same time only the last one has the id.
final class EventText {
  /// The name of an event that only has the time up to which all events were sent.
  static final String TIME = "time";

  /// The beginning of a comment with the clock of the node, before the first event of a node.
  /// Browsers ignore it. Other nodes need it, because the first events may be old.
  static final String CLOCK = ": clock ";

  private EventText() {}

  static byte[] clock(long micros) {
    return (CLOCK + micros + "\n\n").getBytes(UTF_8);
  }

  static byte[] of(List<JsonObject> events, long upToMicros) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < events.size(); i++) {
      long at = events.get(i).getLong("at");
      if (i == events.size() - 1 || events.get(i + 1).getLong("at") > at) {
        text.append("id: ").append(at).append('\n');
      }
      JsonLine.append(text.append("data: "), events.get(i));
      text.append("\n\n");
    }
    text.append("event: " + TIME + "\ndata: ").append(upToMicros).append("\n\n");
    return text.toString().getBytes(UTF_8);
  }
}
