package io.raftctl.lab.linearizability.format;

import io.raftctl.lab.Named;
import io.raftctl.lab.linearizability.History;

/// The formats of histories.
public enum HistoryFormat implements Named {
  /// One JSON object per line, each for an operation or a fault (docs/test/histories.md).
  RAFTCTL,

  /// EDN maps as Jepsen stores them, with or without a tag. Each is an invocation or a completion.
  JEPSEN_EDN,

  /// Lines of Jepsen's log or its `history.txt`, with process, type, function and value.
  PORCUPINE_ETCD,

  /// One EDN vector or list of the maps of [#JEPSEN_EDN].
  KNOSSOS;

  /// Recognizes the format by the first characters that are neither spaces nor EDN comments.
  /// Jepsen's log is recognized by any of its lines.
  ///
  /// @throws HistoryException if no format fits
  public static HistoryFormat of(String text) {
    if (JsonLines.isArray(text)) {
      return RAFTCTL;
    }
    EdnReader start = new EdnReader(text, 1);
    if (start.hasNext()) {
      if (start.skip('{')) {
        return start.hasNext() && ":#^".indexOf(start.peek()) >= 0 ? JEPSEN_EDN : RAFTCTL;
      }
      if ((start.skip('[') || start.skip('('))
          && (!start.hasNext() || "[({#^])".indexOf(start.peek()) >= 0)) {
        return KNOSSOS;
      }
      if (start.skip('^') || (start.skip('#') && !start.isAtSpace())) {
        return JEPSEN_EDN;
      }
    }
    if (JepsenLog.isIn(text)) {
      return PORCUPINE_ETCD;
    }
    throw new HistoryException("the format of the history is not recognized");
  }

  /// Reads a whole history.
  public History read(String text) {
    return switch (this) {
      case RAFTCTL -> JsonLines.read(text);
      case JEPSEN_EDN, KNOSSOS -> JepsenMaps.read(text);
      case PORCUPINE_ETCD -> JepsenLog.read(text);
    };
  }
}
