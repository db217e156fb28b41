package io.raftctl.lab.simulation.coverage;

import io.raftctl.lab.Named;

/// An event that some seeds must reach. If none of many seeds reaches it, they test nothing about
/// it.
public enum Mark implements Named {
  /// A leader steps down in its own term, for example because no majority answers.
  LEADER_STEPPED_DOWN,
  /// A leader learns that there is a later term.
  LEADER_DEPOSED,
  /// Two nodes lead at once, in different terms.
  TWO_LEADERS,
  /// An election ends without a winner, and a candidate begins the next one.
  ELECTION_WITHOUT_WINNER,
  /// A candidate becomes a follower in its own term, for example because another node leads it.
  CANDIDATE_YIELDS,
  /// A pre-candidate becomes a follower again.
  PRE_CANDIDATE_YIELDS,
  /// A leader is not a voter in the configuration that it has to commit.
  REMOVED_LEADER,
  /// Entries are replaced by those of another leader.
  ENTRIES_REPLACED,
  /// A leader commits entries of older terms with one of its own (§5.4.2).
  OLDER_TERM_COMMITTED,
  /// Twenty entries or more are committed in one turn.
  MANY_COMMITTED,
  /// A joint configuration needs two majorities.
  JOINT_CONFIGURATION,
  /// A leader raises the formats of an old log.
  FORMATS_RAISED,

  /// No node runs.
  ALL_DOWN,
  POWER_FAILED,
  PROCESS_KILLED,
  /// A node crashes while it starts.
  CRASHED_IN_START,
  /// A node crashes in the middle of an operation of its disk.
  CRASHED_IN_OPERATION,
  /// A disk operation fails and ends a node.
  DISK_FAILED,
  NODE_PAUSED,
  MACHINE_SUSPENDED,
  /// A state machine loses its state.
  MACHINE_LOST,
  /// A call to a state machine does not return.
  MACHINE_HUNG,
  /// A state machine gives an invalid answer to the request for a snapshot.
  MACHINE_REFUSED_STATE,
  CUT_FULL,
  CUT_ONE_WAY,
  CUT_BRIDGE,
  CUT_RING,
  LEADER_FLAPPED,
  CRASH_STORM,
  CLOCK_JUMPED,
  ALL_CLOCKS_JUMPED,
  /// An entry is lost on all nodes.
  ENTRY_LOST,
  /// A new cluster was created from one node's data.
  RECOVERED,

  MESSAGE_LOST,
  SNAPSHOT_INSTALLED,
  SNAPSHOT_FALLBACK,
  /// A node whose snapshots were all damaged gets a new one.
  SNAPSHOT_REPLACED,
  /// A snapshot refers to value files.
  CHECKPOINT_WRITTEN,
  /// A value file is removed, because its values are old or were moved.
  VALUE_FILE_REMOVED,
  VALUE_REPAIRED,
  /// A node seals old events into a block, which follows another one.
  BLOCK_SEALED,
  /// A compaction drops a block, and later ones remain.
  BLOCK_DROPPED,
  /// A node frees its memory before it loads a snapshot.
  STATE_DISCARDED,
  DEFRAGMENTED,
  /// A node requests a snapshot, because it cannot continue from its own state.
  STATE_ABANDONED,
  /// Deletions free disks that the data have filled.
  FULL_DISK_FREED,
  /// A majority has an entry of an earlier term, and the leader is cut off before it commits it.
  FIGURE_8,
  MEMBERS_CHANGED,
  NODE_JOINED,
  /// A joining node is removed because it does not catch up.
  JOINER_DISMISSED,
  REMOVED_NODE_RETURNED,
  NODE_MOVED,
  /// A node has lost its term and vote, and takes part in votes again.
  VOTE_LOST_AND_REGAINED,
  ENTRY_REPAIRED,
  WRITE_MISDIRECTED,
  MISDIRECTED_REPAIRED,
  DISK_FULL_AND_HEALED,
  DISK_LOST,
  /// A node notices that its disk is an old copy.
  ROLLBACK_DETECTED,
  /// A node that has lost its disk is a voter again.
  NODE_REJOINED,
  FOREIGN_CLUSTER,
  CLONED_CLUSTER,
  DISK_HUNG,
  DISK_HUNG_FOR_GOOD,
  /// A leader transfers its leadership because its disk hangs.
  HANGING_LEADER_LEFT,
  OWN_SNAPSHOT_WITHOUT_ROOM,
  SENT_SNAPSHOT_WITHOUT_ROOM,
  SNAPSHOT_INSTALLED_ON_FULL_DISK,
  /// A watch goes on at another node.
  WATCH_MOVED,
  /// A watch needs a revision that was compacted.
  WATCH_COMPACTED,
  LEASE_RENEWED,
  /// A lease ends before its client renews it.
  LEASE_ENDED,
  LOCK_WON,
  /// A node has waited for a lock in place of its client.
  LOCK_WON_AT_NODE,
  /// A command of a stream is done.
  STREAM_DONE,
  /// A watch like those of `/kv` reads an event.
  EVENTS_READ,
  /// The key of a lock is gone, and its holder has not noticed that yet.
  LOCK_TAKEN_AWAY,
  JOB_SUCCEEDED,
  /// A job starts again, after its worker has failed, died or lost its lock.
  JOB_RETRIED,
  /// A user sends requests after the loss of the permission.
  USER_REVOKED,
  /// The revocation of an access token is acknowledged.
  TOKEN_REVOKED,

  /// A leader compacts the history because its memory is short.
  MEMORY_COMPACTED,

  /// A node forwards a request to the leader.
  REQUEST_FORWARDED,
  /// A node drops a write, because its client has cancelled it.
  WRITE_CANCELLED,
  /// A request waits for the budget of a node, or a stream is refused.
  BUDGET_USED_UP,
  /// A client never learns whether its write was applied.
  OUTCOME_UNKNOWN,
  /// A write is acknowledged although an earlier attempt had an unknown outcome.
  DONE_AFTER_UNKNOWN_OUTCOME,
  SESSION_EXPIRED
}
