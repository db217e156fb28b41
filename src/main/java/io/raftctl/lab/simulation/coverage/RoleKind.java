package io.raftctl.lab.simulation.coverage;

import io.raftctl.raft.Raft;
import org.jspecify.annotations.Nullable;

/// The role of a node, or that it is down.
enum RoleKind {
  DOWN(0),
  FOLLOWER(1),
  LEARNER(2),
  PRE_CANDIDATE(3),
  CANDIDATE(4),
  LEADER(5);

  private final int number;

  RoleKind(int number) {
    this.number = number;
  }

  /// A number from 0 to 5.
  int number() {
    return number;
  }

  static RoleKind of(@Nullable Raft raft) {
    if (raft == null) {
      return DOWN;
    }
    return switch (raft.role()) {
      case FOLLOWER -> FOLLOWER;
      case LEARNER -> LEARNER;
      case PRE_CANDIDATE -> PRE_CANDIDATE;
      case CANDIDATE -> CANDIDATE;
      case LEADER -> LEADER;
    };
  }
}
