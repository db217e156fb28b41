package io.raftctl.raft.log;

/// The cause of a failed assertion: another node contradicts a committed entry. Lessons explain
/// such a halt, which needs a missing rule.
public final class CommitConflict extends RuntimeException {
  public CommitConflict(String message) {
    super(message);
  }

  /// Becomes the message of the assertion.
  @Override
  public String toString() {
    return String.valueOf(getMessage());
  }
}
