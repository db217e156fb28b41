package io.raftctl.api;

import org.jspecify.annotations.Nullable;

/// The reason why a request or a command has failed, for people and for scripts.
///
/// @param message what happened, in one line
/// @param hint what to do next, in one line; may be empty
/// @param requestId the request that may yet be applied or was asked about, or null
public record Problem(ErrorCode code, String message, String hint, @Nullable RequestId requestId) {
  public Problem(ErrorCode code, String message, String hint) {
    this(code, message, hint, null);
  }

  /// The problem in a line that ends with its hint, after the last semicolon.
  public static Problem of(ErrorCode code, String line) {
    int end = line.lastIndexOf("; ");
    return end < 0
        ? new Problem(code, line, "")
        : new Problem(code, line.substring(0, end), line.substring(end + 2));
  }

  /// The same problem with this request id.
  public Problem about(RequestId request) {
    return new Problem(code, message, hint, request);
  }

  /// The problem of a command that is too large for every node.
  public static Problem tooLarge() {
    String size = "the command is larger than " + CommandSize.BYTES_MAX + " bytes (1 MiB)";
    return new Problem(ErrorCode.TOO_LARGE, size, "split it into smaller commands");
  }

  public static Problem unavailable(String message, String hint) {
    return new Problem(ErrorCode.UNAVAILABLE, message, hint);
  }
}
