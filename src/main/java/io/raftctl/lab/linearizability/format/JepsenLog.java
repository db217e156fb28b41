package io.raftctl.lab.linearizability.format;

import io.raftctl.lab.linearizability.History;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads Jepsen's log and the `history.txt` next to it. A line has a process, type, function and
/// value, and perhaps an error, which is ignored. In a log the logger's name stands before them,
/// and perhaps a date, a level and a thread. All other lines are ignored.
///
/// In old logs a dash follows the logger's name. In these logs, a failed `cas` with two values
/// shows that the register had another value. All other operations with `:fail` did not happen.
final class JepsenLog {
  private static final Pattern LINE =
      Pattern.compile(
          "(?:.*?(?:[:\\]]|\\s(?<old>-))\\s+|\\s*)"
              + "(?<process>-?\\d+|:nemesis\\S*)\\s+(?<type>:\\S+|invoke|ok|fail|info)\\s+"
              + "(?<function>:\\S+|read|write|cas)"
              + "(?:\\s+(?<value>.*))?");

  private static final Pattern TWO_VALUES = Pattern.compile("\\[\\S+\\s+\\S+]\\s*");

  private JepsenLog() {}

  /// Whether some line of the text belongs to a history.
  static boolean isIn(String text) {
    return text.lines().anyMatch(line -> LINE.matcher(line).matches());
  }

  static History read(String text) {
    JepsenHistory history = new JepsenHistory();
    List<String> lines = text.lines().toList();
    for (int number = 1; number <= lines.size(); number++) {
      Matcher line = LINE.matcher(lines.get(number - 1));
      if (line.matches()) {
        add(history, line, number);
      }
    }
    return history.history();
  }

  private static void add(JepsenHistory history, Matcher line, int number) {
    String type = line.group("type");
    String process = line.group("process");
    String value = Objects.requireNonNullElse(line.group("value"), "");
    boolean counts = type.equals(":invoke") || type.equals(":ok");
    Map<EdnForm, EdnForm> map = new HashMap<>();
    map.put(JepsenHistory.PROCESS, new EdnReader(process, number).next());
    map.put(JepsenHistory.TYPE, new EdnReader(type, number).next());
    map.put(JepsenHistory.FUNCTION, new EdnReader(line.group("function"), number).next());
    EdnReader values = new EdnReader(value, number);
    if (counts && !process.startsWith(":") && values.hasNext()) {
      map.put(JepsenHistory.VALUE, values.next());
    }
    history.add(number, map, line.group("old") != null && TWO_VALUES.matcher(value).matches());
  }
}
