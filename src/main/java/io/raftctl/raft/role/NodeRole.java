package io.raftctl.raft.role;

import java.util.Locale;

/// The role of a node in its term (§5.1).
public enum NodeRole {
  LEADER,
  CANDIDATE,

  /// Asks whether it could win, before it begins a term (thesis §9.6).
  PRE_CANDIDATE,

  FOLLOWER,

  /// Receives the log, but does not vote.
  LEARNER;

  private static final NodeRole[] ALL = values();

  private final String text = name().toLowerCase(Locale.ROOT).replace('_', '-');

  /// The role in JSON and in tables, such as `pre-candidate`.
  public String text() {
    return text;
  }

  /// The role with this text; FOLLOWER if there is none, as a later release may send others.
  public static NodeRole of(String text) {
    for (NodeRole role : ALL) {
      if (role.text.equals(text)) {
        return role;
      }
    }
    return FOLLOWER;
  }

  public boolean campaigns() {
    return this == CANDIDATE || this == PRE_CANDIDATE;
  }

  @Override
  public String toString() {
    return text;
  }
}
