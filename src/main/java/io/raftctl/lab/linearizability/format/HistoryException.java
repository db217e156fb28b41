package io.raftctl.lab.linearizability.format;

/// A history cannot be read. The message names the fault, and the faulty line if there is one. It
/// is unchecked, because the readers only pass it up to the command.
public final class HistoryException extends RuntimeException {
  HistoryException(String what) {
    super(what);
  }

  HistoryException(int line, String what) {
    super("line " + line + ": " + what);
  }
}
