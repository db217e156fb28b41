package io.raftctl.health;

import static io.raftctl.health.Duty.Consequence.ANSWERS_NOTHING;
import static io.raftctl.health.Duty.Consequence.DELAYS_COMMITS;
import static io.raftctl.health.Duty.Consequence.HANDS_OVER;
import static io.raftctl.health.Duty.Consequence.NOT_READY;
import static io.raftctl.health.Duty.Consequence.NO_SUCCESSOR;
import static io.raftctl.health.Duty.Consequence.STORES_NOTHING;

import java.util.List;
import java.util.Locale;

/// The work that a node has to do all the time, and the consequences if it cannot. Most incidents
/// stop one of these duties, so they show even if no rule knows their cause.
public enum Duty {
  RUN("run", DELAYS_COMMITS, HANDS_OVER, NO_SUCCESSOR),
  /// The core itself ends the leadership of such a node, because it knows sooner.
  APPEND("append to its log", NOT_READY, STORES_NOTHING, NO_SUCCESSOR),
  COMMIT("commit entries"),
  /// Such a follower may take over, because it may only be waiting for its leader's program.
  APPLY("apply entries", NOT_READY, ANSWERS_NOTHING, HANDS_OVER),
  SAVE_SNAPSHOTS("save snapshots"),
  FOLLOW("follow its leader", NOT_READY, STORES_NOTHING, NO_SUCCESSOR),
  RECEIVE("receive intact messages"),
  ACCEPT_CONNECTIONS("accept all connections"),
  ACCEPT_REQUESTS("accept all requests"),
  LOAD_CERTIFICATES("load its certificates"),
  WRITE_LOG_LINES("write to its standard error"),
  RUN_PROGRAM("run its --exec program", NOT_READY, ANSWERS_NOTHING, HANDS_OVER, NO_SUCCESSOR),
  AGREE("reproduce the results of its --exec program");

  /// A consequence for a node that reports a duty.
  public enum Consequence {
    /// It is not ready, with the exception of [DutyReport#endsReadiness].
    NOT_READY,
    /// As a leader, it transfers its leadership, with the exception of [DutyReport#endsLeadership].
    HANDS_OVER,
    /// No leader transfers its leadership to it.
    NO_SUCCESSOR,
    /// It does not count for the quorum of writes.
    STORES_NOTHING,
    /// Writes do not work while it leads.
    ANSWERS_NOTHING,
    /// It does not count as a spare node.
    DELAYS_COMMITS
  }

  private final String work;

  @SuppressWarnings("ImmutableEnumChecker") // The list is immutable.
  private final List<Consequence> consequences;

  Duty(String work, Consequence... consequences) {
    this.work = work;
    this.consequences = List.of(consequences);
  }

  /// The words after "unable to".
  String work() {
    return work;
  }

  boolean has(Consequence consequence) {
    return consequences.contains(consequence);
  }

  /// The name in JSON and in metrics, such as `save-snapshots`.
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
