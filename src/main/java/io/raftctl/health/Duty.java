package io.raftctl.health;

import java.util.Locale;

/// The work that a node has to do all the time. Most incidents stop one of these duties, so they
/// show even if no rule knows their cause.
public enum Duty {
  RUN("run"),
  APPEND("append to its log"),
  COMMIT("commit entries"),
  APPLY("apply entries"),
  SAVE_SNAPSHOTS("save snapshots"),
  FOLLOW("follow its leader"),
  RECEIVE("receive intact messages"),
  ACCEPT_CONNECTIONS("accept all connections"),
  LOAD_CERTIFICATES("load its certificates"),
  WRITE_LOG_LINES("write to its standard error"),
  RUN_PROGRAM("run its --exec program"),
  AGREE("reproduce the results of its --exec program");

  private final String work;

  Duty(String work) {
    this.work = work;
  }

  /// The words after "unable to".
  String work() {
    return work;
  }

  /// The name in JSON and in metrics, such as `save-snapshots`.
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
