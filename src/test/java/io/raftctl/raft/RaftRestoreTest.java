package io.raftctl.raft;

import static io.raftctl.raft.kit.CoreCluster.every;
import static io.raftctl.raft.kit.CoreCluster.to;
import static io.raftctl.raft.kit.Shorthand.ELECTION_TICKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.raft.kit.CoreNode;
import io.raftctl.raft.members.RestoreEntry;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/// Each node of a restored cluster would write its own [RestoreEntry]: node N one with revision N.
/// All nodes apply the same one, once, and before any new command.
class RaftRestoreTest {
  private static void elect(CoreCluster cluster, int leader) {
    for (int node = 1; node <= 3; node++) {
      cluster.tick(node, ELECTION_TICKS); // Before that, it may have had a message from a leader.
    }
    cluster.drop(_ -> true);
    for (int round = 1; !cluster.raft(leader).leads(); round++) {
      assertThat(round).as("rounds of pre-votes").isLessThan(20);
      cluster.timeout(leader);
      cluster.deliverAll();
    }
  }

  private static void deliverAllButEntries(CoreCluster cluster) {
    Predicate<Message> others = every(Message.AppendEntries.class).negate();
    while (cluster.wire().stream().anyMatch(others)) {
      cluster.deliver(others);
    }
  }

  private static void commit(CoreCluster cluster, int leader) {
    assertThat(cluster.raft(leader).leads()).isTrue();
    cluster.propose(leader, "new");
    cluster.deliverAll();
    cluster.heartbeat(leader);
    cluster.deliverAll();
  }

  private static void assertAllApply(CoreCluster cluster, long revision) {
    for (CoreNode node : cluster.nodes()) {
      assertThat(restoreEntries(node.applied)).containsExactly(new RestoreEntry(revision, false));
      assertThat(restoreEntries(node.applied.subList(3, 4))).hasSize(1);
      assertThat(node.applied.getLast().kind()).isEqualTo(Entry.Kind.COMMAND);
    }
  }

  private static List<RestoreEntry> restoreEntries(List<Entry> entries) {
    return entries.stream()
        .filter(entry -> entry.kind() == Entry.Kind.NO_OP)
        .map(entry -> RestoreEntry.decode(entry.data()))
        .filter(Objects::nonNull)
        .toList();
  }

  @Test
  void firstLeaderDecidesAndLaterOnesAddNothing() {
    CoreCluster cluster = CoreCluster.restored(3, "1 1", 2);
    elect(cluster, 2);
    commit(cluster, 2);
    cluster.transfer(2, 3);
    cluster.deliverAll();
    commit(cluster, 3);
    assertAllApply(cluster, 2);
  }

  /// Otherwise a new watch would begin at a revision that the restore is about to skip.
  @Test
  void readWaitsForTheEntry() {
    CoreCluster cluster = CoreCluster.restored(3, "1 1", 2);
    for (int node = 1; node <= 3; node++) {
      cluster.tick(node, ELECTION_TICKS);
    }
    cluster.drop(_ -> true);
    while (!cluster.raft(1).leads()) {
      cluster.timeout(1);
      deliverAllButEntries(cluster);
    }
    long ticket = cluster.read(1);
    // Node 2 gets only the entry that opens the term, without the next one.
    Message.AppendEntries both =
        (Message.AppendEntries)
            cluster.take(to(2).and(every(Message.AppendEntries.class))).getFirst();
    cluster.drop(_ -> true);
    cluster.deliver(
        new Message.AppendEntries(
            both.from(),
            both.to(),
            both.term(),
            both.previous(),
            both.entries().subList(0, 1),
            both.commitIndex()));
    deliverAllButEntries(cluster);
    assertThat(cluster.node(1).applied).hasSize(3);

    commit(cluster, 1);
    assertThat(cluster.node(1).readable.get(ticket)).isGreaterThanOrEqualTo(4);
  }

  @Test
  void leaderThatHasOnlyTheOpeningEntryOfItsPredecessorDecides() {
    CoreCluster cluster = CoreCluster.restored(3, "1 1 2", 2);
    elect(cluster, 3);
    commit(cluster, 3);
    assertAllApply(cluster, 3);
  }
}
