package io.raftctl.lab.page;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.JsonData;
import io.raftctl.api.Viewer;
import io.raftctl.node.events.Event;
import io.raftctl.node.events.EventJson;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A page that shows a cluster at work: its nodes, messages and logs.
///
/// The page contains the events, or reads them from the server that it came from. Its policy allows
/// no requests to other servers. Texts of clients are never read as HTML or as a script.
public final class ClusterPage implements Consumer<Event> {
  /// The order matters: while a script loads, it may use the scripts before it.
  static final List<String> PARTS =
      List.of(
          "cluster/page.css",
          "cluster/page.html",
          "cluster/texts.json",
          "cluster/basics.js",
          "cluster/quorum.js",
          "cluster/run.js",
          "cluster/sentences.js",
          "cluster/stage.js",
          "cluster/logs.js",
          "cluster/keys.js",
          "cluster/card.js",
          "cluster/messages.js",
          "cluster/timeline.js",
          "cluster/player.js",
          "cluster/links.js",
          "cluster/live.js",
          "cluster/acting.js",
          "cluster/start.js");

  /// The result of the run is above the nodes, and its answers and rounds are below the timeline.
  private static final List<String> WITH_RESULTS =
      Stream.of(
              List.of("torture/result.html"),
              PARTS.subList(0, PARTS.size() - 1),
              List.of("torture/torture.css", "torture/rounds.html", "torture/torture.js"),
              PARTS.subList(PARTS.size() - 1, PARTS.size()))
          .flatMap(List::stream)
          .toList();

  private final EventJson format = new EventJson();
  private final StringBuilder events = new StringBuilder();

  /// Adds an event. Events must be added in the order of their times.
  @Override
  public void accept(Event event) {
    add(format.of(event));
  }

  /// Adds an event as a node has sent it.
  public void add(JsonObject event) {
    events.append(events.isEmpty() ? "" : ",\n").append(JsonWriter.string(event));
  }

  public boolean isEmpty() {
    return events.isEmpty();
  }

  /// The page with all events so far, as HTML.
  public String html(String title) {
    return html(PARTS, JsonData.of("title", title));
  }

  /// The same for a run that has ended with this failure; null if it has passed.
  public String html(String title, @Nullable String failure) {
    return html(PARTS, JsonData.of("title", title).and("failure", failure));
  }

  /// The page with all events so far and the results of a run of `torture`, as HTML.
  ///
  /// @param results has the field `title`, and those that `torture.js` reads
  public String html(JsonObject results) {
    return html(WITH_RESULTS, results);
  }

  /// The page with all events so far below a verdict, as HTML.
  ///
  /// @param verdict has the field `title`, and those that `verdict.js` reads
  public String htmlWithVerdict(JsonObject verdict) {
    return html(
        Stream.concat(PARTS.stream(), Stream.of("trial/verdict.css", "trial/verdict.js")).toList(),
        verdict);
  }

  /// @param fields the data of the page besides the events; at least one
  private String html(List<String> parts, JsonObject fields) {
    String json = JsonWriter.string(fields);
    String data = json.substring(0, json.length() - 1) + ",\"events\":[\n" + events + "\n]}";
    return DataPage.of(parts, data, false);
  }

  /// A page that follows `/v1/events` of the server that it came from, as HTML.
  ///
  /// @param faults whether the nodes let links be cut
  /// @param processes whether its reader may kill, pause and start nodes, by `/v1/process`
  /// @param timeout the time limit of a write
  public static String live(
      String title, Viewer viewer, boolean faults, boolean processes, Duration timeout) {
    JsonObject data = new JsonObject();
    data.put("title", title);
    data.put("stream", "v1/events");
    data.put("readOnly", !viewer.mayWrite());
    data.put("signedIn", viewer.isSignedIn());
    data.put("faults", faults && viewer.mayBreak());
    data.put("processes", processes);
    data.put("timeoutMillis", timeout.toMillis());
    return DataPage.of(PARTS, JsonWriter.string(data), true);
  }
}
