package io.raftctl.raft.log;

/// The cause of a failed assertion: another node contradicts a committed entry. Lessons explain
/// such a halt, which needs a missing rule.
public final class CommitConflict extends RuntimeException {
  public CommitConflict(String message) {
    super(message);
  }

  @Override
  @SuppressWarnings("OverrideThrowableToString") // It becomes the message of the assertion.
  public String toString() {
    return String.valueOf(getMessage());
  }
}
