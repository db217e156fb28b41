package io.raftctl.statemachine.exec;

/// The program has ended or has sent an invalid answer. The message gives the reason.
final class ProgramEndedException extends Exception {
  ProgramEndedException(String message) {
    super(message, null, false, false);
  }
}
