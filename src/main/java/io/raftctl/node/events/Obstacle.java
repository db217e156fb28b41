package io.raftctl.node.events;

/// The reason why a node takes no writes.
public enum Obstacle {
  /// Its disk is full.
  DISK,
  /// Its memory is full or at its quota. It takes at most commands that free some.
  MEMORY,
  /// Its disk has lost entries.
  DAMAGE,
  /// Its disk has lost its term and vote.
  VOTE,
  /// The program that is its state machine does not run, or does not answer.
  PROGRAM,
  /// The reader of the events cannot reach it. It may run.
  NETWORK,
  /// The reader has no events of it for this time. It may be in any state.
  UNKNOWN;

  /// The name in the events.
  public String word() {
    return EventJson.word(this);
  }
}
