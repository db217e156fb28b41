package io.raftctl.cli.terminal;

import io.raftctl.lab.Named;

/// The `code` of a negative answer, with which a command exits with 1. Scripts read it from JSON,
/// so it is never renamed.
public enum NegativeCode implements Named {
  NEGATIVE("the state machine refused the request, or no request of `bench` succeeded"),
  NOT_FOUND("there is no such key or lease"),
  NO_TTL("`ttl` found a key that never expires"),
  EXISTS("`put --if-absent` found the key"),
  CHANGED("`put --if-revision` found another revision"),
  LOCKED("the lock was not free in time; `lock -E` sets another exit code"),
  TIMEOUT("`wait` did not see its condition in time"),
  NOT_LEADER("another node leads after a leadership transfer"),
  DAMAGED("a data directory or a snapshot is corrupt"),
  DIFFER("`log diff` found different committed entries"),
  VIOLATION("`torture` found a wrong answer or a lost write"),
  UNFINISHED("the input of `learn` ended before the lesson did");

  private final String meaning;

  NegativeCode(String meaning) {
    this.meaning = meaning;
  }

  /// The text for docs/reference/errors.md.
  public String meaning() {
    return meaning;
  }
}
