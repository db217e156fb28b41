package io.raftctl.lab.page;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.node.events.Event;
import io.raftctl.node.events.EventJson;
import java.util.List;
import java.util.SequencedMap;
import java.util.StringJoiner;
import java.util.stream.Stream;

/// The pages that add a story to a [ClusterPage]: the harm of a missing rule, and lessons.
///
/// They have several runs. `raftctl explain` reads the one in the field `events`.
public final class StoryPage {
  private static final List<String> OF_HARM = List.of("lesson/harm.css", "lesson/harm.js");

  private StoryPage() {}

  /// The events of one run, for a field of a page.
  public static JsonArray events(List<Event> events) {
    EventJson format = new EventJson();
    return new JsonArray(events.stream().map(format::of).toList());
  }

  /// The page that compares the runs with a rule and without it, as HTML.
  ///
  /// @param data has the field `title`, and those that `comparison.js` reads
  public static String comparison(JsonObject data) {
    return html(List.of(), List.of("lesson/comparison.js"), data);
  }

  /// The page of a lesson, as HTML.
  ///
  /// @param data has the field `title`, and those that `lesson.js` reads
  public static String lesson(JsonObject data) {
    return html(
        List.of("lesson/lesson.html"), List.of("lesson/lesson.css", "lesson/lesson.js"), data);
  }

  private static String html(List<String> before, List<String> after, JsonObject data) {
    List<String> parts =
        Stream.of(before, ClusterPage.PARTS, OF_HARM, after).flatMap(List::stream).toList();
    return DataPage.of(parts, JsonWriter.string(data), false);
  }

  /// The index of a course, as HTML. It has no script.
  ///
  /// @param titles of the lessons in their order, by the names of their files, which need no
  ///   quoting
  public static String index(SequencedMap<String, String> titles) {
    StringJoiner items = new StringJoiner("\n");
    titles.forEach((file, title) ->
        items.add("<li><a href=\"%s\">%s</a></li>".formatted(file, DataPage.escaped(title))));
    return DataPage.plain(
        DataPage.resource("lesson/index.html").replace("@LESSONS@", items.toString()));
  }
}
