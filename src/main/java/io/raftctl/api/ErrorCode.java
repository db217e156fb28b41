package io.raftctl.api;

import java.util.Arrays;
import java.util.Locale;

/// The conclusion that a client may draw from a request that failed. Nodes send it, and the command
/// line turns it into an exit code.
///
/// The text of a code is part of the JSON of the nodes (docs/use/http.md) and of the commands.
public enum ErrorCode {
  /// The answer is no: a condition does not hold, or an expected state was not reached.
  NEGATIVE,
  /// The command line is wrong.
  USAGE,
  /// A node finds the request wrong; a retry does not help.
  INVALID,
  /// There is no such node, key or route.
  NOT_FOUND,
  /// The command is larger than a node accepts.
  TOO_LARGE,
  /// The node or the cluster does not allow it.
  DENIED,
  /// This node does not lead. It did nothing; another node may do it.
  NOT_LEADER,
  /// It could not be done in time; a retry is safe.
  UNAVAILABLE,
  /// The request was cancelled before it was applied, and can never be applied.
  CANCELLED,
  /// The session has expired: this attempt can never be applied, but an earlier one may have been.
  /// For a read or a watch: its revision is compacted, or does not exist yet.
  EXPIRED,
  /// It may have been done, or may still be done later.
  INDETERMINATE,
  /// A file, a port or a process of this machine has failed, or a node has failed.
  FAILED;

  /// The code in JSON, such as `not-found`.
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// The code with this text; FAILED if there is none, as a later release may send others.
  public static ErrorCode of(String text) {
    return Arrays.stream(values()).filter(it -> it.text().equals(text)).findFirst().orElse(FAILED);
  }
}
