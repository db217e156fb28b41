package io.raftctl.api;

import io.raftctl.api.EtcdError.Status;
import java.util.Arrays;
import java.util.Locale;

/// The conclusion that a client may draw from a request that failed, with its status in HTTP, its
/// status in gRPC, and its exit code.
///
/// The text of a code is part of the JSON of nodes and commands (docs/reference/errors.md).
public enum ErrorCode {
  /// The answer is no: a condition does not hold, or an expected state was not reached.
  NEGATIVE(409, Status.ABORTED, ExitCode.NEGATIVE),
  /// The command line is wrong.
  USAGE(400, Status.INVALID_ARGUMENT, ExitCode.USAGE),
  /// A node finds the request wrong; a retry does not help.
  INVALID(400, Status.INVALID_ARGUMENT, ExitCode.USAGE),
  /// There is no such node, key or route.
  NOT_FOUND(404, Status.NOT_FOUND, ExitCode.USAGE),
  /// The command is larger than a node accepts.
  TOO_LARGE(413, Status.RESOURCE_EXHAUSTED, ExitCode.USAGE),
  /// The node or the cluster does not allow it.
  DENIED(403, Status.PERMISSION_DENIED, ExitCode.DENIED),
  /// This node does not lead. It did nothing; another node may do it.
  NOT_LEADER(421, Status.FAILED_PRECONDITION, ExitCode.UNAVAILABLE),
  /// It could not be done in time; a retry is safe.
  UNAVAILABLE(503, Status.UNAVAILABLE, ExitCode.UNAVAILABLE),
  /// The request was cancelled before it was applied, and can never be applied.
  CANCELLED(409, Status.ABORTED, ExitCode.UNAVAILABLE),
  /// The session has expired: this attempt can never be applied, but an earlier one may have been.
  /// For a read or a watch: its revision is compacted, or does not exist yet.
  EXPIRED(410, Status.OUT_OF_RANGE, ExitCode.UNAVAILABLE),
  /// It may have been done, or may still be done later.
  INDETERMINATE(504, Status.UNKNOWN, ExitCode.INDETERMINATE),
  /// A file, a port or a process of this machine has failed, or a node has failed.
  FAILED(500, Status.INTERNAL, ExitCode.FAILED);

  private final int httpStatus;
  private final Status grpcStatus;
  private final ExitCode exitCode;

  ErrorCode(int httpStatus, Status grpcStatus, ExitCode exitCode) {
    this.httpStatus = httpStatus;
    this.grpcStatus = grpcStatus;
    this.exitCode = exitCode;
  }

  public int httpStatus() {
    return httpStatus;
  }

  public Status grpcStatus() {
    return grpcStatus;
  }

  public ExitCode exitCode() {
    return exitCode;
  }

  /// The code in JSON, such as `not-found`.
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// The code with this text; FAILED if there is none, as a later release may send others.
  public static ErrorCode of(String text) {
    return Arrays.stream(values()).filter(it -> it.text().equals(text)).findFirst().orElse(FAILED);
  }
}
