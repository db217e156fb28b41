package io.raftctl.api;

/// A request to a cluster, an action on one, or the start of a node has failed. It is unchecked,
/// because most callers only pass it up to the command line, which turns it into an exit code.
public class ClusterException extends RuntimeException {
  private final Problem problem;

  public ClusterException(Problem problem) {
    super(problem.message());
    this.problem = problem;
  }

  public ClusterException(ErrorCode code, String message, String hint) {
    this(new Problem(code, message, hint));
  }

  public static ClusterException negative(String message, String hint) {
    return new ClusterException(ErrorCode.NEGATIVE, message, hint);
  }

  public static ClusterException usage(String message, String hint) {
    return new ClusterException(ErrorCode.USAGE, message, hint);
  }

  public static ClusterException unavailable(String message, String hint) {
    return new ClusterException(ErrorCode.UNAVAILABLE, message, hint);
  }

  /// A file, a port or a process of this machine has failed, or a node has failed.
  public static ClusterException local(String message, String hint) {
    return new ClusterException(ErrorCode.FAILED, message, hint);
  }

  public static ClusterException denied(String message, String hint) {
    return new ClusterException(ErrorCode.DENIED, message, hint);
  }

  public static ClusterException indeterminate(String message, String hint) {
    return new ClusterException(ErrorCode.INDETERMINATE, message, hint);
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

  public boolean is(ErrorCode code) {
    return problem.code() == code;
  }

  /// The same error, with this text before its message.
  public ClusterException after(String front) {
    return new ClusterException(problem.code(), front + problem.message(), problem.hint());
  }

  /// The error of a wait that was interrupted. The thread stays interrupted.
  public static ClusterException interrupted(ErrorCode code) {
    Thread.currentThread().interrupt();
    return new ClusterException(code, "interrupted", "");
  }
}
