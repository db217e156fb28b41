package io.raftctl.client;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;

/// A request to a cluster, or an action on one, has failed. The command line reports it and turns
/// its code into an exit code.
public sealed class ClusterException extends Exception permits AttemptException {
  private static final long serialVersionUID = 1L;

  private final transient Problem problem;

  public ClusterException(Problem problem) {
    super(problem.message());
    this.problem = problem;
  }

  public static ClusterException negative(String message, String hint) {
    return new ClusterException(new Problem(ErrorCode.NEGATIVE, message, hint));
  }

  public static ClusterException usage(String message, String hint) {
    return new ClusterException(new Problem(ErrorCode.USAGE, message, hint));
  }

  public static ClusterException unavailable(String message, String hint) {
    return new ClusterException(new Problem(ErrorCode.UNAVAILABLE, message, hint));
  }

  /// A file, a port or a process of this machine has failed, or a node has failed.
  public static ClusterException local(String message, String hint) {
    return new ClusterException(new Problem(ErrorCode.FAILED, message, hint));
  }

  public static ClusterException denied(String message, String hint) {
    return new ClusterException(new Problem(ErrorCode.DENIED, message, hint));
  }

  public static ClusterException indeterminate(String message, String hint) {
    return new ClusterException(new Problem(ErrorCode.INDETERMINATE, message, hint));
  }

  /// The same error; if its outcome is unknown, with the question that is open.
  ///
  /// @param question such as "whether the members change"
  public ClusterException ifUnknown(String question, String hint) {
    return problem.code() == ErrorCode.INDETERMINATE
        ? indeterminate(question + " is unknown: " + problem.message(), hint)
        : this;
  }

  public Problem problem() {
    return problem;
  }
}
