package io.raftctl.client;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Problem;
import io.raftctl.client.logic.Failure;

/// A single request to one node has failed. The code of its problem decides about a retry.
final class AttemptException extends ClusterException {
  private final boolean answered;

  /// @param answered whether the problem is the node's answer, and not one of the connection
  AttemptException(Problem problem, boolean answered) {
    super(problem);
    this.answered = answered;
  }

  Failure failure() {
    return new Failure(problem(), answered);
  }
}
