package io.raftctl.system;

import java.io.IOException;

/// The system has refused to start a program. The message is the reason.
public final class StartFailure extends IOException {
  static final int NO_SUCH_FILE = 2; // ENOENT

  private final int error;

  /// @param error the number of the system's error
  StartFailure(int error, String reason) {
    super(error == NO_SUCH_FILE ? "there is no such program" : reason);
    this.error = error;
  }

  /// Whether the program does not exist.
  public boolean isMissing() {
    return error == NO_SUCH_FILE;
  }
}
