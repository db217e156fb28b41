package io.raftctl.node;

import io.raftctl.api.NodeLog;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.repair.Damage;
import io.raftctl.raft.role.NodeRole;
import java.util.Objects;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// Reports changes between two statuses to a node's listener.
final class StatusNotices {
  private final NodeListener listener;
  private final NodeLog log;
  private final NodeCounters counters;
  private final long incarnation;

  /// @param incarnation of this node's directory
  StatusNotices(NodeListener listener, NodeLog log, NodeCounters counters, long incarnation) {
    this.incarnation = incarnation;
    this.listener = listener;
    this.log = log;
    this.counters = counters;
  }

  /// Reports the damage that a node has found on its disk.
  void noticeStart(NodeStatus first) {
    noticeDamage(first.id(), Damage.NONE, first.obstacles().damage());
    if (first.obstacles().awaitedTerms() != null) {
      noticeAwaitedTerms(first.obstacles().awaitedTerms());
    }
  }

  void notice(NodeStatus before, NodeStatus now) {
    if (!before.members().hasSameMembers(now.members())) {
      listener.membersChanged(now.members());
      noticeRejoins(now.id(), before.members(), now.members());
    }

    noticeDamage(now.id(), before.obstacles().damage(), now.obstacles().damage());
    if (before.obstacles().damage().front() && !now.obstacles().damage().front()) {
      log.accept("received a snapshot from a peer in place of the lost one");
    }
    if (before.obstacles().diskFull() != now.obstacles().diskFull()) {
      noticeRoom(
          now.obstacles().diskFull(),
          "the disk is full: this node takes no commands until there is space",
          "the disk has space again");
    }
    if (before.obstacles().memoryFull() != now.obstacles().memoryFull()) {
      noticeRoom(
          now.obstacles().memoryFull(),
          "memory is full or at its quota: this node takes at most commands that free some, such as"
              + " deletions",
          "memory is no longer full or at its quota");
    }
    if (!Objects.equals(before.obstacles().awaitedTerms(), now.obstacles().awaitedTerms())) {
      noticeAwaitedTerms(now.obstacles().awaitedTerms());
    }
    boolean sameLeader = Objects.equals(before.leader(), now.leader());
    if (before.role().equals(now.role()) && before.term() == now.term() && sameLeader) {
      return;
    }
    if (now.leader() != null && (!sameLeader || before.term() != now.term())) {
      counters.leaderChanges().increment();
    }
    if (now.role() == NodeRole.CANDIDATE) {
      counters.elections().increment();
    }
    if (now.role().campaigns() && before.role().campaigns()) {
      // Another attempt without a quorum. Only the first one is reported, so that a lone node does
      // not repeat the line forever.
      return;
    }
    NodeId leader = now.leader();
    log.accept(
        "term "
            + now.term()
            + ": "
            + now.role()
            + (leader == null || leader.equals(now.id()) ? "" : " of " + leader));
  }

  /// A node that rejoins may receive the entries of its rejoin and of its promotion in one turn, so
  /// that no status shows it as a learner. It also receives those of its earlier directories.
  private void noticeRejoins(NodeId self, Configuration before, Configuration now) {
    for (NodeId node : now.rejoins().keySet()) {
      if (node.equals(self) && !now.isRecorded(self, incarnation)) {
        continue;
      }
      boolean hasRejoined = now.rejoinsOf(node) > before.rejoinsOf(node);
      boolean wasJoining = before.joining().contains(node) || (hasRejoined && node.equals(self));
      if (hasRejoined && now.learners().contains(node) && !before.removed().contains(node)) {
        log.accept("node " + node + " rejoins with a new data directory, as a learner");
      } else if (wasJoining && now.votes(node)) {
        log.accept("node " + node + " has caught up, and is a voter again");
      }
    }
  }

  private void noticeRoom(boolean isFull, String full, String free) {
    if (isFull) {
      log.warn(full);
    } else {
      log.accept(free);
    }
  }

  void noticeDamage(NodeId id, Damage before, Damage now) {
    if (now.repaired() > before.repaired()) {
      log.accept(
          "repaired entries: %d, with data from %s; still damaged: %d"
              .formatted(
                  now.repaired() - before.repaired(),
                  id.equals(now.repairedFrom()) ? "memory" : "node " + now.repairedFrom(),
                  now.entries()));
    }
    boolean same =
        Objects.equals(before.first(), now.first()) && before.prospect() == now.prospect();
    if (now.any() && !same) {
      log.warn(now.text());
    }
  }

  /// @param awaited null once the node takes part again; empty if it waits for no other node, such
  ///   as the only member, which takes part again at once
  void noticeAwaitedTerms(@Nullable SortedSet<NodeId> awaited) {
    if (awaited == null) {
      log.accept(
          "all members have reported their terms: this node takes part in votes and commits"
              + " again");
    } else if (awaited.isEmpty()) {
      log.warn("its term and vote are lost: it takes no part in votes and commits yet");
    } else {
      log.warn(
          "its term and vote are lost: it takes no part in votes and commits until nodes "
              + awaited
              + " have reported their terms; start them, or remove those that are gone for"
              + " good");
    }
  }
}
