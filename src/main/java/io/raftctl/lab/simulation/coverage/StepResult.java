package io.raftctl.lab.simulation.coverage;

/// The visible results of a step of the core. One step may have several.
enum StepResult {
  /// None of the others.
  NOTHING,
  /// Messages were sent.
  SENT,
  /// A vote or a pre-vote was granted.
  GRANTED,
  /// Entries were rejected.
  REJECTED,
  /// A client was refused.
  REFUSED,
  /// Entries were added to the log.
  APPENDED,
  /// Entries of the log were replaced.
  REPLACED,
  COMMITTED,
  /// A snapshot replaced the log.
  INSTALLED,
  /// The first entries of the log were removed.
  COMPACTED,
  TERM_BEGAN,
  MEMBERS_CHANGED,
  BECAME_FOLLOWER,
  BECAME_LEARNER,
  BECAME_PRE_CANDIDATE,
  BECAME_CANDIDATE,
  BECAME_LEADER
}
