package io.raftctl.lab.testraft.sample;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A mistake that [SampleRaft] can make, with the rule that `test-raft` must name.
@SuppressWarnings("ImmutableEnumChecker") // The list is immutable.
public enum Bug {
  SECOND_VOTE("one-vote"),
  NO_OWN_VOTE("one-vote"),
  HEARTBEAT_CLEARS_VOTE("one-vote"),
  YIELDING_CLEARS_VOTE("one-vote"),
  SMALL_MAJORITY("majority-vote"),
  COUNTS_VOTE_TWICE("majority-vote"),
  COUNTS_OLD_VOTES("reply-term"),
  LEADS_ON_IN_NEW_TERM("one-leader"),
  TERM_GOES_BACK("rising-term"),
  ACCEPTS_OLD_TERM("old-term"),
  IGNORES_LOG_OF_CANDIDATE("up-to-date-vote"),
  NAMES_CURRENT_TERM("up-to-date-vote"),
  COMPARES_ONLY_LENGTH("up-to-date-vote"),
  COMPARES_ONLY_LAST_TERM("up-to-date-vote"),
  IGNORES_PREDECESSOR("log-matching"),
  IGNORES_TERM_OF_PREDECESSOR("log-matching"),
  ALWAYS_TRUNCATES("truncate-at-conflict"),
  COMMITS_WITH_MINORITY("majority-commit"),
  ANSWERS_BEFORE_COMMIT("majority-commit"),
  MATCHES_WHOLE_LOG("majority-commit"),
  BELIEVES_OLD_CONFIRMATION("majority-commit"),
  CONFIRMS_WHOLE_LOG("majority-commit"),
  KEEPS_MATCH_INDEX("majority-commit"),
  COMMITS_WITHOUT_MINIMUM("linearizability"),
  CHECKS_TERM_OF_LAST_ENTRY("own-term-commit"),
  COMMITS_OLD_TERM("own-term-commit"),
  COMMITS_OLD_TERM_WITH_ONE_COPY("own-term-commit"),
  LEADER_DROPS_UNCOMMITTED("leader-completeness"),

  FORGETS_VOTE("stored-vote"),
  SAVES_VOTE_ONLY_WITH_NEW_TERM("stored-vote"),
  FORGETS_OWN_VOTE("stored-vote"),
  FORGETS_TERM("stored-vote"),
  FORGETS_LOG("stored-log"),
  FORGETS_LAST_ENTRY("stored-log"),
  FORGETS_REPLACED_ENTRIES("stored-log"),
  READS_LOCALLY("read-quorum"),
  REFUSES_OPEN_REQUESTS("definite-error"),
  CAS_IGNORES_VALUE("linearizability"),
  CANDIDATE_NEVER_RETRIES("election-timeout"),
  NEVER_CAMPAIGNS("election-timeout"),
  HEARTBEAT_KEEPS_TIMER("timer-reset"),
  ANY_MESSAGE_RESETS_TIMER("timer-reset"),
  OLD_LEADER_RESETS_TIMER("timer-reset"),
  SENDS_ONE_HEARTBEAT("heartbeats"),
  KEEPS_NEXT_INDEX("log-repair"),
  HANGS_AFTER_FIRST_ENTRY("protocol"),
  COMMITS_ONLY_WITH_ALL("client-answer"),
  NEVER_COMMITS("client-answer"),

  SAVES_VOTE_AFTER_REPLY("stored-vote", Kind.LAB),
  SAVES_ENTRIES_AFTER_REPLY("stored-log", Kind.LAB),
  APPLIES_ENTRY_TWICE("apply-order", Kind.LAB),
  APPLIES_REPLACED_ENTRY("same-command", Kind.LAB),
  FORGETS_SNAPSHOT("stored-snapshot", Kind.LAB),
  SENDS_SNAPSHOT_WITH_COMMIT_INDEX("stored-snapshot", Kind.LAB),
  INSTALLS_OLD_SNAPSHOT("stale-snapshot", Kind.LAB),
  SNAPSHOT_CLEARS_LOG("stale-snapshot", Kind.LAB),
  SNAPSHOT_KEEPS_CONFLICTS("stale-snapshot", Kind.LAB),
  CONFIRMS_BEFORE_SNAPSHOT("stored-log", Kind.LAB),
  APPENDS_COMPACTED_ENTRIES("truncate-at-conflict", Kind.LAB),
  GET_STATE_HIDES_LEADER("lab-contract", Kind.LAB),
  REPEATS_SNAPSHOT("log-repair", Kind.LAB),
  SENDS_NO_SNAPSHOT_WITH_EMPTY_LOG("log-repair", Kind.LAB),
  NEVER_SENDS_SNAPSHOT("log-repair", Kind.LAB);

  public final String rule;

  private final List<Kind> kinds;

  /// @param kinds the kind of program in which alone it shows
  Bug(String rule, Kind... kinds) {
    this.rule = rule;
    this.kinds = List.of(kinds);
  }

  /// This bug in a program that can show it.
  public Set<Enum<?>> planted() {
    Set<Enum<?>> choices = new HashSet<>(kinds);
    choices.add(this);
    return choices;
  }
}
