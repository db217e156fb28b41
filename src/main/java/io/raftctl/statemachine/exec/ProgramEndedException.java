package io.raftctl.statemachine.exec;

/// The program has ended or has sent an invalid answer. The message gives the reason.
final class ProgramEndedException extends Exception {
  private final String reason;

  ProgramEndedException(String reason) {
    this(reason, "");
  }

  /// @param quote the beginning of the invalid answer
  ProgramEndedException(String reason, String quote) {
    super(quote.isEmpty() ? reason : reason + ": " + quote, null, false, false);
    this.reason = reason;
  }

  /// The message without the quote, which may contain data.
  String reason() {
    return reason;
  }
}
