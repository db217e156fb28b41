package io.raftctl.lab.testraft.judge;

import io.raftctl.lab.Named;
import io.raftctl.lab.Resources;
import io.raftctl.lab.testraft.wire.Packet;
import java.util.Optional;

/// A rule that a tested program can break. Rules that `--without` takes away have the same word.
public enum Requirement implements Named {
  ONE_VOTE,
  ONE_LEADER,
  MAJORITY_VOTE,
  REPLY_TERM,
  RISING_TERM,
  OLD_TERM,
  UP_TO_DATE_VOTE,
  LOG_MATCHING,
  TRUNCATE_AT_CONFLICT,
  APPEND_ONLY,
  MAJORITY_COMMIT,
  OWN_TERM_COMMIT,
  LEADER_COMPLETENESS,
  APPLY_ORDER,
  SAME_COMMAND,
  STORED_VOTE,
  STORED_LOG,
  STORED_SNAPSHOT,
  STALE_SNAPSHOT,
  READ_QUORUM,
  DEFINITE_ERROR,
  LINEARIZABILITY,
  ELECTION_TIMEOUT,
  TIMER_RESET,
  HEARTBEATS,
  LOG_REPAIR,
  CLIENT_ANSWER,
  LAB_CONTRACT,
  COURSE_LIMIT,
  /// The program has ended, hangs, or does not speak the protocol. The finding says what to do.
  PROTOCOL;

  /// @param property the property that the rule protects
  public record Teaching(String property, String lesson, String section, String text) {
    /// Whether a finding is about a period without progress, and not about one step.
    public boolean isAboutProgress() {
      return property.equals("Progress");
    }
  }

  /// The row of `rules.txt`; empty for [#PROTOCOL].
  public Optional<Teaching> teaching() {
    return Resources.text(Requirement.class, "rules.txt")
        .lines()
        .map(line -> line.split(" \\| ", -1))
        .filter(row -> row[0].equals(word()))
        .findFirst()
        .map(row -> new Teaching(row[1], row[2], row[3], row[4]));
  }

  /// A finding about the sender of a message.
  ///
  /// @param act the sentence after the name of the node, with `%s` for each value
  @SuppressWarnings("AnnotateFormatMethod") // The annotation would forbid composed sentences.
  Finding brokenBy(Packet culprit, String act, Object... values) {
    return new Finding(this, culprit.from(), culprit.from() + " " + act.formatted(values))
        .with(culprit);
  }
}
