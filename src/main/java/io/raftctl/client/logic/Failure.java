package io.raftctl.client.logic;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;

/// A failed attempt at one node.
///
/// @param answered whether the problem is the node's answer. Otherwise the connection has failed,
///   and the code is UNAVAILABLE if the node cannot have read the request, INDETERMINATE if it may
///   have, and DENIED if one side does not trust the other
public record Failure(Problem problem, boolean answered) {
  public ErrorCode code() {
    return problem.code();
  }

  /// Whether the node has done nothing, and another attempt may succeed.
  public boolean isTemporary() {
    return code() == ErrorCode.UNAVAILABLE || code() == ErrorCode.NOT_LEADER;
  }

  /// Whether the node may have accepted the request.
  public boolean isInDoubt() {
    return code() == ErrorCode.INDETERMINATE || code() == ErrorCode.FAILED;
  }
}
