package io.raftctl.lab.page;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.node.events.Event;
import io.raftctl.node.events.EventParser;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The run in a page of [ClusterPage], also if a browser or an editor has saved it again.
///
/// @param events in the order of their times, which count from the start of the run
/// @param failure the reason why the run has failed, or null
public record RecordedPage(List<Event> events, @Nullable String failure) {
  /// The element with the data. Browsers may write its attributes in another order or form.
  private static final Pattern DATA =
      Pattern.compile(
          "<script\\b[^>]*\\bid\\s*=\\s*[\"']?data(?![\\w-])[^>]*>", Pattern.CASE_INSENSITIVE);

  /// Larger times count from 1970: a real cluster has recorded them. No simulated run takes that
  /// long.
  private static final long REAL_MICROS_MIN = 100_000_000_000_000L;

  /// @throws IllegalArgumentException if the text is not such a page
  public static RecordedPage of(String html) {
    Matcher element = DATA.matcher(html);
    int end = element.find() ? html.indexOf('<', element.end()) : -1; // The data have no "<".
    JsonObject data = end < 0 ? new JsonObject() : Json.object(html.substring(element.end(), end));
    if (data == null) {
      throw new IllegalArgumentException("its events are corrupt");
    }
    JsonArray recorded = data.getArray("events");
    if (recorded == null) {
      throw new IllegalArgumentException(
          html.contains("<html") && !html.contains("</html>")
              ? "the file is incomplete, its end is missing"
              : "it has no recorded events");
    }
    EventParser parser = new EventParser(origin(recorded));
    List<Event> events = new ArrayList<>(recorded.size());
    for (Object event : recorded) {
      if (!(event instanceof JsonObject object)) {
        throw new IllegalArgumentException("its events are corrupt");
      }
      events.add(parser.parse(object));
    }
    if (!events.isEmpty() && data.getLong("end") > events.getLast().atMicros()) {
      events.add(new Event(data.getLong("end"), null, null, null)); // The page's clock ends there.
    }
    return new RecordedPage(events, data.getString("failure"));
  }

  /// The time in the page that counts as 0. The events of a real cluster may have times since 1970,
  /// and then count from the first event.
  private static long origin(JsonArray recorded) {
    JsonObject first = recorded.getObject(0, new JsonObject());
    return first.getLong("at") > REAL_MICROS_MIN ? first.getLong("at") : 0;
  }
}
