package io.raftctl.cli.log;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.cli.terminal.ControlCharacters;
import io.raftctl.client.LogEntry;
import java.util.Base64;

/// The text and the JSON of an entry, from a directory or from a running node.
final class LogLine {
  private LogLine() {}

  /// The index, the term and further cells, separated by tabs.
  static String row(LogEntry entry, String... cells) {
    return entry.index() + "\t" + entry.term() + "\t" + String.join("\t", cells);
  }

  /// The id of the request, or a dash.
  static String request(LogEntry entry) {
    return entry.requestId() == null ? "-" : entry.requestId();
  }

  /// The command, or the description of another entry, in one line; empty if there is neither.
  static String command(LogEntry entry) {
    String text = entry.text() != null ? entry.text() : entry.description();
    return ControlCharacters.escaped(text.replace("\n", "\\n").replace("\r", "\\r"));
  }

  /// The same, after the kind of an entry that is not a command.
  static String content(LogEntry entry) {
    return entry.kind().equals(LogEntry.COMMAND)
        ? command(entry)
        : ("(" + entry.kind() + ") " + command(entry)).strip();
  }

  /// The entry as `index@term`, the id of its request, and its content.
  static String brief(LogEntry entry) {
    return entry.index() + "@" + entry.term() + "\t" + request(entry) + "\t" + content(entry);
  }

  /// The end of the line of an entry that was not run, such as a repeated command; empty for other
  /// entries.
  static String mark(LogEntry entry) {
    return Boolean.FALSE.equals(entry.applied()) ? "\t(not applied)" : "";
  }

  static JsonObject json(LogEntry entry) {
    JsonObject json =
        JsonData.of("index", entry.index()).and("term", entry.term()).and("kind", entry.kind());
    if (entry.requestId() != null) {
      json.put("requestId", entry.requestId());
    }
    if (entry.text() != null) {
      json.put("command", entry.text());
    } else if (entry.kind().equals(LogEntry.COMMAND)) {
      json.put("commandBase64", Base64.getEncoder().encodeToString(entry.command()));
    }
    if (!entry.description().isEmpty()) {
      json.put("description", entry.description());
    }
    if (entry.applied() != null) {
      json.put("applied", entry.applied());
    }
    return json;
  }
}
