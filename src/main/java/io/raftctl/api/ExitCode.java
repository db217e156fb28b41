package io.raftctl.api;

import java.util.Arrays;

/// The exit codes. Scripts rely on them, so they are never renumbered. The launcher passes on the
/// codes up to 15.
public enum ExitCode {
  /// Done, or true.
  DONE(0),
  /// A negative answer: not found, compare failed, unhealthy.
  NEGATIVE(1),
  /// The command line is wrong.
  USAGE(2),
  /// Unavailable, certainly not applied: a retry is safe.
  UNAVAILABLE(3),
  /// The outcome is unknown. The error has the request id if the request has one.
  INDETERMINATE(4),
  /// Denied.
  DENIED(5),
  /// Local input or output failed, data is corrupt, or a node failed.
  FAILED(6);

  private final int code;

  ExitCode(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /// The exit code with this number; FAILED if there is none.
  public static ExitCode of(int code) {
    return Arrays.stream(values()).filter(it -> it.code == code).findFirst().orElse(FAILED);
  }
}
