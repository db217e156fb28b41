package io.raftctl.lab.linearizability.format;

import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.format.EdnForm.Entries;
import io.raftctl.lab.linearizability.format.EdnForm.Tagged;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/// Reads histories of Jepsen and Knossos in EDN: maps with `:process`, `:type`, `:f`, `:value` and
/// perhaps `:key`, one after the other or in a vector or list. Other keys are ignored.
final class JepsenMaps {

  /// The longest text of a form in an error message.
  private static final int BRIEF = 60;

  private JepsenMaps() {}

  static History read(String text) {
    EdnReader reader = new EdnReader(text, 1);
    JepsenHistory history = new JepsenHistory();
    Deque<Character> ends = new ArrayDeque<>();
    while (reader.hasNext()) {
      if (reader.skip('[')) {
        ends.push(']');
      } else if (reader.skip('(')) {
        ends.push(')');
      } else if (ends.isEmpty() || !reader.skip(ends.peek())) {
        int line = reader.line();
        add(history, reader.next(), line);
      } else {
        ends.pop();
      }
    }
    if (!ends.isEmpty()) {
      throw reader.notEdn("the text ends where " + ends.pop() + " is expected");
    }
    return history.history();
  }

  /// Jepsen writes an operation as a record: the name of its class as a tag, and the map.
  private static void add(JepsenHistory history, EdnForm form, int line) {
    EdnForm untagged = form instanceof Tagged(String _, EdnForm inner) ? inner : form;
    if (!(untagged instanceof Entries(Map<EdnForm, EdnForm> map))) {
      throw new HistoryException(line, "an operation must be a map, not " + brief(form));
    }
    history.add(line, map, false);
  }

  private static String brief(EdnForm form) {
    String text = form.toString().replace('\n', ' ');
    return text.length() > BRIEF ? text.substring(0, BRIEF) + "…" : text;
  }
}
