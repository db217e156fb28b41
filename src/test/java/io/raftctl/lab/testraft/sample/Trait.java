package io.raftctl.lab.testraft.sample;

/// A way in which right programs differ.
public enum Trait {
  PRE_VOTE,
  /// A node ignores candidates while it has a leader, and a leader without a majority steps down.
  STICKY_LEADER,
  /// As in Maelstrom's tutorial, a leader sends only two heartbeats in a timeout, and steps down
  /// after one timeout without a reply. A second reply to a request does not count.
  STEPS_DOWN_EARLY,
  NO_OP,
  SNAPSHOTS,
  PIPELINING,
  QUICK_REJECTION,
  ONE_ENTRY_AT_A_TIME,
  /// A leader sends new entries only with its heartbeats.
  LAZY,
  IGNORES_OLD_REQUESTS,
  /// A follower passes requests on, with the client as their sender.
  FORWARDS,
  /// Threads handle inputs, and print outputs, in a slightly different order.
  THREADS,
  NO_IN_REPLY_TO,
  CAMEL_CASE,
  PASCAL_CASE,
  ZERO_BASED,
  DUMMY_ENTRY,
  /// `lastLogIndex` and `leaderCommit` are one higher than `prevLogIndex` of the same entry.
  LENGTHS,
  OMITS_ZEROS,
  /// Each message has the fields of all RPCs.
  ONE_STRUCT,
  /// The fields stand in an object `payload`.
  NESTED,
  EMPTY_HEARTBEATS,
  /// A follower that has confirmed the whole log gets heartbeats of their own type, as in etcd.
  SEPARATE_HEARTBEATS,
  /// A node records its leader as its vote.
  VOTES_FOR_LEADER,
  /// Each reply to AppendEntries has a field `ok` that is always false.
  UNUSED_OK,
  /// Any higher term resets the election timer, as in etcd.
  NEW_TERM_RESETS_TIMER,

  /// The field `success` is called `accepted`.
  ACCEPTED,
  /// A new leader begins with its last entry, not after it.
  REPEATS_LAST_ENTRY,
  /// The fields of Figure 2 are written backwards, except for the term, and `success` is a status.
  OWN_FIELDS,

  /// All names are written backwards, so that nothing is recognized.
  OWN_NAMES,

  /// A candidate raises its term by two.
  SKIPS_TERMS
}
