package io.raftctl.api;

import io.raftctl.api.Refusal.Status;
import java.util.Arrays;
import java.util.Locale;

/// The conclusion that a client may draw from a request that failed, with its status in HTTP, its
/// status in gRPC, and its exit code.
///
/// The text of a code is part of the JSON of nodes and commands (docs/reference/errors.md).
public enum ErrorCode {
  /// The answer is no: a condition does not hold, or an expected state was not reached.
  NEGATIVE(409, Status.ABORTED, 1),
  /// The command line is wrong.
  USAGE(400, Status.INVALID_ARGUMENT, 2),
  /// A node finds the request wrong; a retry does not help.
  INVALID(400, Status.INVALID_ARGUMENT, 2),
  /// There is no such node, key or route.
  NOT_FOUND(404, Status.NOT_FOUND, 2),
  /// The command is larger than a node accepts.
  TOO_LARGE(413, Status.RESOURCE_EXHAUSTED, 2),
  /// The node or the cluster does not allow it.
  DENIED(403, Status.PERMISSION_DENIED, 5),
  /// This node does not lead. It did nothing; another node may do it.
  NOT_LEADER(421, Status.FAILED_PRECONDITION, 3),
  /// It could not be done in time; a retry is safe.
  UNAVAILABLE(503, Status.UNAVAILABLE, 3),
  /// The request was cancelled before it was applied, and can never be applied.
  CANCELLED(409, Status.ABORTED, 3),
  /// The session has expired: this attempt can never be applied, but an earlier one may have been.
  /// For a read or a watch: its revision is compacted, or does not exist yet.
  EXPIRED(410, Status.OUT_OF_RANGE, 3),
  /// It may have been done, or may still be done later.
  INDETERMINATE(504, Status.UNKNOWN, 4),
  /// A file, a port or a process of this machine has failed, or a node has failed.
  FAILED(500, Status.INTERNAL, 6);

  public final int httpStatus;
  public final Status grpcStatus;
  public final int exitCode;

  ErrorCode(int httpStatus, Status grpcStatus, int exitCode) {
    this.httpStatus = httpStatus;
    this.grpcStatus = grpcStatus;
    this.exitCode = exitCode;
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
