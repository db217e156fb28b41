package io.raftctl.lab.linearizability.format;

/// A history cannot be read. The message names the fault, and the faulty line if there is one.
public final class HistoryException extends Exception {
  HistoryException(String what) {
    super(what);
  }

  HistoryException(int line, String what) {
    super("line " + line + ": " + what);
  }
}
