package io.raftctl.lab.simulation.invariants;

import io.raftctl.node.Lifecycle;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.RaftConfig;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.raft.progress.QueuedBytes;
import java.util.List;

/// The invariants of a single node, from its start to its next crash, which must hold after each
/// turn.
public final class NodeInvariants {
  /// The most bytes of an entry that a leader adds on its own, regardless of limits: the entry that
  /// opens its term, and one configuration at a time. Also larger than any command of a simulated
  /// client.
  private static final long ENTRY_BYTES_MAX = 4_096;

  private final Raft raft;
  private final ObservedStore store;
  private final RaftConfig.Limits limits;

  /// The beginning of the log when it was last compared with the disk. The next field is its end.
  private EntryId base = EntryId.NONE;

  private EntryId last = EntryId.NONE;

  private long term;
  private Configuration members = Configuration.EMPTY;
  private List<QueuedBytes.Peer> peers = List.of();

  public NodeInvariants(Raft raft, ObservedStore store, RaftConfig.Limits limits) {
    this.raft = raft;
    this.store = store;
    this.limits = limits;
  }

  /// Called after each turn.
  ///
  /// @param appended the entries of the turn
  /// @param committed the commit index before the turn
  /// @param isWritten whether no entry waits in memory
  public void check(List<Entry> appended, long committed, boolean isWritten) {
    if (!appended.isEmpty()) {
      long first = appended.getFirst().index();
      Violation.unless(
          first > committed,
          "committed prefix: node %s replaces entry %d, and knows that %d are committed",
          raft.id(),
          first,
          committed);
    }
    if (isWritten) {
      compareWithDisk();
    }
    if (!appended.isEmpty() || raft.leads()) {
      QueuedBytes queues = raft.queues();
      checkMatchIndexes(queues.peers());
      checkQueues(queues, Entry.size(appended));
    }
  }

  private void compareWithDisk() {
    EntryId baseNow = store.base();
    EntryId lastNow = raft.last();
    boolean changed = store.takeChanged() || !baseNow.equals(base) || !lastNow.equals(last);
    if (!(changed ? raft.logMatches(store.terms()) : store.last().equals(last))) {
      throw new Violation(
          "cache: node %s has different logs in memory and on disk, up to %s and %s"
              .formatted(raft.id(), lastNow, store.last()));
    }
    base = baseNow;
    last = lastNow;
  }

  /// The match index of a peer never decreases within a term and never exceeds the leader's log.
  private void checkMatchIndexes(List<QueuedBytes.Peer> now) {
    if (raft.term() == term) {
      int at = 0; // Both lists are in the order of the ids.
      for (QueuedBytes.Peer before : peers) {
        while (at < now.size() && now.get(at).id().compareTo(before.id()) < 0) {
          at++;
        }
        boolean stays = at < now.size() && now.get(at).id().equals(before.id());
        boolean rejoins = raft.members().rejoinsOf(before.id()) > members.rejoinsOf(before.id());
        if (stays && !rejoins && now.get(at).matchIndex() < before.matchIndex()) {
          throw new Violation(
              "monotonic: the match index of %s at leader %s went back from %d to %d"
                  .formatted(
                      before.id(), raft.id(), before.matchIndex(), now.get(at).matchIndex()));
        }
      }
    }
    for (QueuedBytes.Peer peer : now) {
      if (peer.matchIndex() > raft.last().index()) {
        throw new Violation(
            "match index: leader %s records that %s has %d entries, but has only %d itself"
                .formatted(raft.id(), peer.id(), peer.matchIndex(), raft.last().index()));
      }
    }
    term = raft.term();
    peers = now;
    members = raft.members();
  }

  /// Checks that all queues are bounded. The cache and the entries on the way to a peer may exceed
  /// their limits by one addition, because the limit is checked before it. The uncommitted entries
  /// may exceed theirs by two entries: a leader's own entries ignore it, and so does a command if
  /// nothing else is uncommitted.
  private void checkQueues(QueuedBytes queues, long appendedBytes) {
    bounded(queues.cacheBytes(), limits.cacheBytesMax() + appendedBytes, "in its cache", "");
    bounded(
        queues.uncommittedBytes(),
        limits.uncommittedBytesMax() + 2 * ENTRY_BYTES_MAX,
        "accepted and not committed",
        "");
    long message = Math.max(limits.messageBytesMax(), ENTRY_BYTES_MAX);
    for (QueuedBytes.Peer peer : queues.peers()) {
      bounded(
          peer.inflightBytes(), limits.inflightBytesMax() + message, "on the way to ", peer.id());
    }
  }

  /// @param peer the peer that the message names after `what`; empty without one
  private void bounded(long bytes, long max, String what, Object peer) {
    if (bytes < 0 || bytes > max) {
      throw new Violation(
          "bounds: node %s has %d bytes %s%s, and may have %d"
              .formatted(raft.id(), bytes, what, peer, max));
    }
  }

  /// Checks that a node is not ready before its promotion is committed.
  ///
  /// @param committed the members by the cluster's committed log
  public void checkReadiness(Lifecycle lifecycle, Configuration committed) {
    if (lifecycle.state() == Lifecycle.State.SERVING && committed.joining().contains(raft.id())) {
      NodeIdentity own = raft.identity();
      // A process from before the member's return does not know of that return.
      boolean isOfThisMember = own.rejoins() == committed.rejoinsOf(own.id());
      Violation.unless(!isOfThisMember, "readiness: node %s is ready, but has no vote", raft.id());
    }
  }
}
