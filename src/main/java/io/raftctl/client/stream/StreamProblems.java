package io.raftctl.client.stream;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;

/// The reasons why a request of a stream was not applied.
final class StreamProblems {
  private StreamProblems() {}

  static Problem unavailable(String why) {
    return new Problem(ErrorCode.UNAVAILABLE, why, "check the nodes with 'raftctl status'");
  }

  static Problem cancelled() {
    return new Problem(
        ErrorCode.CANCELLED,
        "the request was cancelled, and will never be applied",
        "submit the command again, if it is still wanted");
  }
}
