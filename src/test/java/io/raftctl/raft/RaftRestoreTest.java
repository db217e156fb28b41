package io.raftctl.raft;

import static io.raftctl.raft.kit.Shorthand.ELECTION_TICKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.raft.kit.CoreNode;
import io.raftctl.raft.members.RestoreEntry;
import java.util.List;
import java.util.Objects;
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

  @Test
  void leaderThatHasOnlyTheOpeningEntryOfItsPredecessorDecides() {
    CoreCluster cluster = CoreCluster.restored(3, "1 1 2", 2);
    elect(cluster, 3);
    commit(cluster, 3);
    assertAllApply(cluster, 3);
  }
}
