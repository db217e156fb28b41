package io.raftctl.raft.kit;

import io.raftctl.raft.Entry;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.members.Configuration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The properties that must always hold (Figure 3), checked on the state of all nodes and its
/// changes.
final class CoreInvariants {
  /// The numbers of a node at the last check.
  private record Seen(
      long term, long commitIndex, Map<NodeId, Long> matchIndexes, Configuration members) {}

  private final Map<Long, NodeId> leaders = new TreeMap<>();
  private final List<Entry> committed = new ArrayList<>();

  /// The term in which an entry was first seen to be committed; often later than its own.
  private final List<Long> committedIn = new ArrayList<>();

  private final Map<NodeId, Seen> seen = new TreeMap<>();

  /// A leader may still count the acceptances of these lost or rolled-back disks.
  private final Map<NodeId, List<MemoryDisk>> formerDisks = new TreeMap<>();

  void keepFormerDisk(CoreNode node) {
    formerDisks.computeIfAbsent(node.id, _ -> new ArrayList<>()).add(node.disk.copy());
  }

  /// Called after a crash, in which the node may lose unsynced data.
  void forget(NodeId node) {
    seen.remove(node);
  }

  void check(Collection<CoreNode> nodes) {
    for (CoreNode node : nodes) {
      if (node.up()) {
        diskAgrees(node);
        indexesNeverDecrease(node);
        oneLeaderPerTerm(node);
        appliedEntriesAreCommitted(node, nodes);
      }
    }
    for (CoreNode node : nodes) {
      if (node.up() && node.raft().leads()) {
        require(!node.raft().damage().any(), node, "the leadership and a damaged log");
        leaderHoldsWhatIsCommitted(node);
      }
      nodes.forEach(other -> logsMatch(node, other));
    }
  }

  /// Checks that the core and the disk have the same log after each turn.
  private void diskAgrees(CoreNode node) {
    List<Entry> entries = node.disk.entries();
    Raft raft = node.raft();
    long first = raft.firstIndex();
    require(first == node.disk.base().index() + 1, node, "another first entry than its disk");
    require(raft.last().index() == first - 1 + entries.size(), node, "another last entry");
    for (Entry entry : entries) {
      require(raft.idAt(entry.index()).equals(entry.id()), node, "another log than its disk");
    }
  }

  private void indexesNeverDecrease(CoreNode node) {
    Raft raft = node.raft();
    Seen now = new Seen(raft.term(), raft.commitIndex(), raft.matchIndexes(), raft.members());
    Seen before = seen.put(node.id, now);
    if (before != null) {
      require(before.term <= now.term, node, "a lower term than before");
      require(before.commitIndex <= now.commitIndex, node, "a lower commit index than before");
      if (before.term == now.term) {
        before.matchIndexes.forEach((peer, match) ->
            require(
                match <= now.matchIndexes.getOrDefault(peer, match)
                    || now.members.rejoinsOf(peer) > before.members.rejoinsOf(peer),
                node,
                "a lower match index than before"));
      }
    }
  }

  /// Election Safety (§5.2).
  private void oneLeaderPerTerm(CoreNode node) {
    if (node.raft().leads()) {
      NodeId other = leaders.putIfAbsent(node.raft().term(), node.id);
      require(other == null || other.equals(node.id), node, "another leader in its term: " + other);
    }
  }

  /// State Machine Safety (§5.4.3); also checks that a majority of disks have the committed
  /// entries.
  private void appliedEntriesAreCommitted(CoreNode node, Collection<CoreNode> nodes) {
    for (Entry entry : node.applied.subList(0, Math.min(node.applied.size(), committed.size()))) {
      Entry first = committed.get((int) entry.index() - 1);
      if (!first.equals(entry)) {
        throw violation(node, "applied " + entry + " where others applied " + first);
      }
    }
    for (int index = committed.size(); index < node.applied.size(); index++) {
      Entry entry = node.applied.get(index);
      require(entry.index() == index + 1, node, "applied " + entry + " out of order");
      List<NodeId> holders =
          nodes.stream().filter(it -> hasSynced(it, entry)).map(it -> it.id).toList();
      boolean decided = node.raft().members().hasQuorum(holders::contains);
      require(decided, node, "committed " + entry + " on the disks of " + holders + " only");
      committed.add(entry);
      committedIn.add(node.raft().term());
    }
  }

  private boolean hasSynced(CoreNode node, Entry entry) {
    return node.disk.keeps(entry)
        || formerDisks.getOrDefault(node.id, List.of()).stream().anyMatch(it -> it.keeps(entry));
  }

  /// Leader Completeness (§5.4), for the leaders of later terms.
  private void leaderHoldsWhatIsCommitted(CoreNode node) {
    for (int index = 0; index < committed.size(); index++) {
      Entry entry = committed.get(index);
      boolean later = node.raft().term() > committedIn.get(index);
      if (later && !held(node.disk, entry)) {
        throw violation(node, "lost committed " + entry);
      }
    }
  }

  /// Log Matching (§5.3).
  private void logsMatch(CoreNode one, CoreNode other) {
    long base = Math.max(one.disk.base().index(), other.disk.base().index());
    List<Entry> left = after(base, one.disk);
    List<Entry> right = after(base, other.disk);
    int count = Math.min(left.size(), right.size());
    while (count > 0 && !left.get(count - 1).id().equals(right.get(count - 1).id())) {
      count--;
    }
    if (!left.subList(0, count).equals(right.subList(0, count))) {
      throw violation(one, "another prefix than " + other.id + " before entry " + (base + count));
    }
  }

  private static List<Entry> after(long index, MemoryDisk disk) {
    List<Entry> entries = disk.entries();
    int skipped = (int) Math.min(index - disk.base().index(), entries.size());
    return entries.subList(skipped, entries.size());
  }

  /// Whether the disk has the entry in its log or in a snapshot.
  private static boolean held(MemoryDisk disk, Entry entry) {
    return entry.index() <= disk.base().index() || disk.entries().contains(entry);
  }

  private static void require(boolean condition, CoreNode node, String otherwise) {
    if (!condition) {
      throw violation(node, otherwise);
    }
  }

  private static AssertionError violation(CoreNode node, String what) {
    return new AssertionError("node " + node.id + " has " + what);
  }
}
