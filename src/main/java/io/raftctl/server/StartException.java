package io.raftctl.server;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import org.jspecify.annotations.Nullable;

/// The reason why a node did not start.
public final class StartException extends Exception {
  private static final long serialVersionUID = 1;

  private final transient Problem problem;

  /// @param line what happened, and after the last semicolon what to do
  private StartException(ErrorCode code, String line, @Nullable Throwable cause) {
    super(line, cause);
    this.problem = Problem.of(code, line);
  }

  /// The settings are wrong or contradict each other.
  static StartException usage(String line) {
    return new StartException(ErrorCode.USAGE, line, null);
  }

  /// A port, a file or a directory of this machine cannot be used.
  static StartException local(String line, @Nullable Throwable cause) {
    return new StartException(ErrorCode.FAILED, line, cause);
  }

  public Problem problem() {
    return problem;
  }
}
