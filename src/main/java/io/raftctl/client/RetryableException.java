package io.raftctl.client;

import io.raftctl.api.Problem;
import io.raftctl.client.wire.Endpoint;
import org.jspecify.annotations.Nullable;

/// A request has failed, and another try may succeed. Either no node has accepted the request, or
/// it may safely arrive twice.
final class RetryableException extends ClusterException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable Endpoint leader;

  /// @param leader the node to ask instead, or null if it is not known
  RetryableException(String message, String hint, @Nullable Endpoint leader) {
    super(Problem.unavailable(message, hint));
    this.leader = leader;
  }

  @Nullable Endpoint leader() {
    return leader;
  }
}
