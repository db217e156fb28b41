package io.raftctl.raft.members;

import io.raftctl.raft.NodeId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Identifies the history of a cluster by the [incarnations][NodeIncarnation] of its founders.
///
/// Raft assumes that an index and a term name one entry. That holds only within one history: two
/// clusters that were founded apart both have an entry 1 of term 1. So nodes whose identities
/// [conflict][#conflictsWith] exchange nothing.
///
/// The first leader writes the identity into its first entry, and every later configuration repeats
/// it. A node therefore has it from its log or snapshot, and need not know what is committed.
///
/// Why that is safe:
/// - **Rivals of one founding do not conflict.** If a first leader crashes, another one may write
///   another first entry. Each entry records at least the majority that has voted for its leader.
///   The two majorities share a data directory, which remembers its votes and entries. So Raft's
///   own rules apply, and at most one of the two entries is ever committed.
/// - **Two foundings that can both commit conflict.** If they have the same voters, their
///   majorities share an id, and by the first point it has two incarnations. Otherwise the voters
///   differ.
/// - **Restored nodes** have entries before the founding. They conflict unless these entries have
///   the same `origin`.
/// - **A cluster of an earlier release** is identified by the incarnations that its log records,
///   because no member can change its incarnation there. The first leader of a newer release makes
///   these records the permanent identity. The members may differ between two logs, so only the
///   common ones are compared.
///
/// A copy of a whole cluster has the identity of its original. A node whose configurations are all
/// corrupt has no identity until they are repaired. It follows no leader that records another
/// incarnation for it, and fetches a snapshot only from a peer that records its own.
///
/// @param origin the fingerprint of the data from which the cluster was restored; 0 if it began
///   empty, or under an earlier release
/// @param founders the first members. Those that the first leader had not reached have the
///   incarnation [NodeIncarnation#UNKNOWN]
public record ClusterIdentity(Kind kind, long origin, SortedMap<NodeId, Long> founders) {
  /// The identity of an empty node, which fits every cluster.
  public static final ClusterIdentity NONE = unfounded(0);

  /// The source of the founders. The order is part of the wire and disk formats.
  public enum Kind {
    /// There are no founders yet.
    UNFOUNDED,

    /// They are the voters of the cluster's first entry.
    FOUNDED,

    /// They are the members at some time of a cluster that an earlier release has founded.
    UPGRADED,

    /// The same at a node that is still receiving the log, so all of them may have left since.
    PARTIAL;

    /// @throws IllegalArgumentException for an unknown code
    public static Kind of(int code) {
      if (code < 0 || code >= values().length) {
        throw new IllegalArgumentException("an unknown kind of identity: " + code);
      }
      return values()[code];
    }

    public int code() {
      return List.of(values()).indexOf(this);
    }

    private boolean knowsBeginning() {
      return this == UNFOUNDED || this == FOUNDED;
    }
  }

  public ClusterIdentity {
    founders = Collections.unmodifiableSortedMap(new TreeMap<>(founders));
  }

  public static ClusterIdentity unfounded(long origin) {
    return new ClusterIdentity(Kind.UNFOUNDED, origin, new TreeMap<>());
  }

  /// The identity of a cluster that these voters found.
  ///
  /// @param reached the incarnations of those that take part
  public static ClusterIdentity founded(
      long origin, Collection<NodeId> voters, Map<NodeId, Long> reached) {
    TreeMap<NodeId, Long> founders = new TreeMap<>();
    voters.forEach(id -> founders.put(id, reached.getOrDefault(id, NodeIncarnation.UNKNOWN)));
    return new ClusterIdentity(Kind.FOUNDED, origin, founders);
  }

  public boolean isFounded() {
    return kind != Kind.UNFOUNDED;
  }

  public boolean isEmpty() {
    return !isFounded() && origin == 0;
  }

  /// Whether the two identities belong to different histories.
  public boolean conflictsWith(ClusterIdentity other) {
    if (isEmpty() || other.isEmpty()) {
      return false;
    }
    boolean knowBeginnings = kind.knowsBeginning() && other.kind.knowsBeginning();
    if (knowBeginnings && origin != other.origin) {
      return true;
    }
    if (!isFounded() || !other.isFounded()) {
      return false;
    }
    if (knowBeginnings && !founders.keySet().equals(other.founders.keySet())) {
      return true;
    }
    return !hasSameDirectories(other);
  }

  /// Whether the founders have a data directory in common, and no id has two.
  private boolean hasSameDirectories(ClusterIdentity other) {
    boolean overlaps = kind == Kind.PARTIAL || other.kind == Kind.PARTIAL;
    for (Map.Entry<NodeId, Long> founder : founders.entrySet()) {
      long here = founder.getValue();
      long there = other.founders.getOrDefault(founder.getKey(), NodeIncarnation.UNKNOWN);
      if (here != NodeIncarnation.UNKNOWN && there != NodeIncarnation.UNKNOWN) {
        if (here != there) {
          return false;
        }
        overlaps = true;
      }
    }
    return overlaps;
  }
}
