package io.raftctl.lab.linearizability.format;

import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.History.TimeUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Collects the events of a Jepsen history in the order of the file, from maps or from lines of a
/// log.
final class JepsenHistory {
  static final EdnForm PROCESS = EdnForm.keyword("process");
  static final EdnForm TYPE = EdnForm.keyword("type");
  static final EdnForm FUNCTION = EdnForm.keyword("f");
  static final EdnForm VALUE = EdnForm.keyword("value");
  private static final EdnForm KEY = EdnForm.keyword("key");

  /// An action of the nemesis.
  private record NemesisLine(String what, int line, int number) {}

  private final List<JepsenEvent> events = new ArrayList<>();
  private final List<NemesisLine> actions = new ArrayList<>();
  private int number;
  private int lastLine;

  /// Whether each event has a line of its own.
  private boolean separateLines = true;

  /// Adds the next map, or the parts of a line as a map.
  ///
  /// @param foundOtherValue whether a failed `cas` is known to have found another value
  /// @throws HistoryException if an event has an unknown form
  void add(int line, Map<EdnForm, EdnForm> map, boolean foundOtherValue) {
    EdnForm process = map.get(PROCESS);
    EdnForm function = map.get(FUNCTION);
    if (process == null) {
      throw new HistoryException(line, ":process is missing");
    }
    number++;
    separateLines &= line > lastLine;
    lastLine = line;
    if (!JepsenEvent.isClient(process, line)) {
      actions.add(new NemesisLine(function == null ? "" : function.text(), line, number));
      return;
    }
    JepsenEvent event =
        new JepsenEvent(
            line,
            number,
            process.text(),
            JepsenEvent.type(map.get(TYPE), line),
            JepsenEvent.function(function, line),
            map.get(KEY),
            map.get(VALUE),
            foundOtherValue);
    JepsenValues.requireKnown(event);
    events.add(event);
  }

  /// Builds the history. Times are line numbers, which a reader can look up. If maps share a line,
  /// times are the numbers of the maps instead, since line numbers would not tell their order.
  History history() {
    Pairing pairing = new Pairing(JepsenKeys.of(events));
    for (JepsenEvent event : events) {
      pairing.add(event, separateLines ? event.line() : event.number());
    }
    NemesisFaults faults = new NemesisFaults();
    actions.forEach(action -> faults.add(action.what, separateLines ? action.line : action.number));
    return new History(
        pairing.operations(), faults.faults(), separateLines ? TimeUnit.LINES : TimeUnit.MAPS);
  }
}
