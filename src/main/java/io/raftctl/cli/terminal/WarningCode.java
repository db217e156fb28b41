package io.raftctl.cli.terminal;

import io.raftctl.lab.Named;

/// The `code` of a warning, which does not change the exit code. Scripts read it from JSON, so it
/// is never renamed.
public enum WarningCode implements Named {
  AMBIGUOUS("a line probably means something other than it does"),
  NOT_UNDERSTOOD("a command is in the log, but the store ignores it"),
  ALTERED("a reply may have had bytes that are not UTF-8"),
  EMPTY("`export` found no key"),
  READ_ONLY("`export --env` prints a variable that bash or zsh cannot set"),
  INCOMPLETE("`import` leaves out a part of its input, or does not interpret it"),
  LOST("a lock or a leadership was lost while its command ran"),
  JOB_FAILED("a job of a queue has failed, and is retried or set aside"),
  OUTAGE("a request of a lasting worker has failed, and the worker goes on"),
  LATE_NODES("some nodes may not know a change of the tokens yet"),
  RESTORED_TOKENS("a restore has brought back tokens that may have been revoked"),
  SCRIPT("a line of a scenario has failed"),
  PROTOCOL("a program of `test-raft` has ended, hangs or prints other text");

  private final String meaning;

  WarningCode(String meaning) {
    this.meaning = meaning;
  }

  /// The text for docs/reference/errors.md.
  public String meaning() {
    return meaning;
  }
}
