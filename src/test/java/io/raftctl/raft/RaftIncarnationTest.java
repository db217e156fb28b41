package io.raftctl.raft;

import static io.raftctl.raft.kit.CoreCluster.sentBy;
import static io.raftctl.raft.kit.CoreCluster.to;
import static io.raftctl.raft.kit.Shorthand.ELECTION_TICKS;
import static io.raftctl.raft.kit.Shorthand.heartbeat;
import static io.raftctl.raft.kit.Shorthand.id;
import static io.raftctl.raft.kit.Shorthand.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.Message.AppendAccepted;
import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.raft.role.NodeRole;
import io.raftctl.testing.LongRun;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// A member that returns with an empty disk under its old id. It has lost its votes and entries, so
/// it must not count. Nodes 1 to 3 are the cluster, node 4 waits to be added; node `n` has
/// incarnation `100 n`, and one more after its disk was wiped.
class RaftIncarnationTest {
  private final CoreCluster cluster = CoreCluster.withIncarnations(3, 4);

  /// Delivers all messages, until all nodes know the commit index.
  private void settle() {
    cluster.deliverAll();
    cluster.heartbeat(1);
    cluster.deliverAll();
  }

  @Nested
  class Recorded {
    @Test
    void firstEntryRecordsTheIncarnationOfItsLeader() {
      cluster.campaign(1);
      assertThat(cluster.raft(1).membersAt(1).incarnations()).containsEntry(id(1), 100L);
      assertThat(cluster.raft(2).members().incarnations())
          .containsOnlyKeys(id(1), id(2), id(3))
          .containsEntry(id(2), 200L);
      assertThat(cluster.raft(2).members().voters()).isEqualTo(nodes("1,2,3"));
    }

    /// Node 3 is slow to answer. Without a record of node 3, the others could elect no leader.
    @Test
    void firstLeaderMayDieRightAfterItsFirstEntry() {
      cluster.timeout(1);
      Predicate<Message> quick = to(2).or(sentBy(2));
      while (!cluster.raft(1).leads()) {
        cluster.deliverNext(cluster.wire().stream().anyMatch(quick) ? quick : _ -> true);
      }
      cluster.crash(1);
      cluster.deliverAll();
      cluster.tick(3, ELECTION_TICKS);
      cluster.campaign(2);
      assertThat(cluster.raft(2).leads()).isTrue();
    }

    /// Messages arrive in random order. The first leader dies at a random moment, and the other
    /// four nodes elect another one.
    @Test
    @LongRun
    void firstLeaderMayDieAtAnyTime() {
      for (int seed = 1; seed <= 300; seed++) {
        try {
          replaceFirstLeader(new Random(seed));
        } catch (AssertionError | RuntimeException e) {
          throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
      }
    }

    private static void replaceFirstLeader(Random random) {
      CoreCluster five = CoreCluster.withIncarnations(5, 5);
      int dead = 0;
      for (int step = 0; dead == 0 || leader(five, dead) == 0; step++) {
        assertThat(step).as("steps without node %d", dead).isLessThan(50_000);
        List<Message> wire = five.wire();
        int node = 1 + random.nextInt(5);
        if (!wire.isEmpty() && random.nextInt(5) > 0) {
          Message next = wire.get(random.nextInt(wire.size()));
          five.deliverNext(next::equals);
        } else if (node != dead) {
          five.tick(node, 1);
        }
        if (dead == 0 && random.nextInt(20) == 0 && leader(five, 0) != 0) {
          dead = leader(five, 0);
          five.crash(dead);
        }
      }
    }

    private static int leader(CoreCluster cluster, int dead) {
      return IntStream.rangeClosed(1, 5)
          .filter(node -> node != dead && cluster.raft(node).leads())
          .findFirst()
          .orElse(0);
    }

    /// The others do not wait forever for a node that never starts.
    @Test
    void majorityBeginsWithoutAnAbsentMember() {
      cluster.cut("1 2 | 3");
      cluster.campaign(1);
      assertThat(cluster.raft(1).members().incarnations()).containsOnlyKeys(id(1), id(2));
    }

    @Test
    void firstMessageRecordsTheIncarnation() {
      cluster.cut("1 2 | 3");
      cluster.campaign(1);
      assertThat(cluster.raft(1).members().incarnations()).containsOnlyKeys(id(1), id(2));
      cluster.cut("1 2 3");
      cluster.heartbeat(1);
      cluster.deliverAll();
      assertThat(cluster.raft(1).members().incarnations()).containsEntry(id(3), 300L);
    }

    @Test
    void memberWithoutARecordedIncarnationDoesNotCount() {
      cluster.cut("1 2 | 3");
      cluster.campaign(1);
      cluster.cut("1 3 | 2");
      cluster.heartbeat(1);
      cluster.deliver(to(3));
      deliverAnswersOf3WithoutItsIncarnation();
      cluster.propose(1, "x");
      cluster.deliver(to(3));
      deliverAnswersOf3WithoutItsIncarnation();
      assertThat(cluster.node(3).log()).isEqualTo(cluster.node(1).log()).endsWith(":x");
      assertThat(cluster.raft(1).commitIndex()).isEqualTo(1);
      cluster.heartbeat(1);
      cluster.deliverAll();
      assertThat(cluster.raft(1).members().incarnations()).containsEntry(id(3), 300L);
      assertThat(cluster.raft(1).commitIndex()).isEqualTo(cluster.raft(1).last().index());
    }

    /// Node 1 cannot record node 3 then.
    private void deliverAnswersOf3WithoutItsIncarnation() {
      cluster.take(sentBy(3)).forEach(answer -> cluster.node(1).receive(answer));
    }

    @Test
    void changeThatNeedsAnUnrecordedMemberIsRefused() {
      cluster.cut("1 2 | 3");
      cluster.campaign(1);
      settle();
      cluster.cut("1 2 3");
      long ticket = cluster.requestChange(1, "1,3", "");
      cluster.deliver(to(3));
      deliverAnswersOf3WithoutItsIncarnation();
      cluster.cut("1 2 | 3");
      cluster.tickWithHeartbeats(1, 3 * ELECTION_TICKS);
      assertThat(cluster.node(1).refused.get(ticket).reason()).isEqualTo(Effects.Reason.NO_QUORUM);
    }

    @Test
    void learnerIsRecordedBeforeItIsPromoted() {
      cluster.campaign(1);
      cluster.change(1, "1,2,3", "4");
      settle();
      assertThat(cluster.raft(1).members().incarnations()).containsEntry(id(4), 400L);
      cluster.change(1, "1,2,3,4", "");
      cluster.deliverAll();
      assertThat(cluster.raft(4).members().voters()).isEqualTo(nodes("1,2,3,4"));
      assertThat(cluster.raft(4).members().incarnations()).containsEntry(id(4), 400L);
    }

    @Test
    void removedMemberLosesItsRecord() {
      cluster.campaign(1);
      cluster.change(1, "1,2", "");
      settle();
      assertThat(cluster.raft(2).members().incarnations()).containsOnlyKeys(id(1), id(2));
      assertThat(cluster.raft(2).committedMembers().removed()).isEqualTo(nodes("3"));
    }

    /// If only the removed leader has the entry that removes it, it must be able to lead again. So
    /// its record ends when that entry is committed.
    @Test
    void leaderCanLeadAgainWhileItsRemovalIsUncommitted() {
      cluster.campaign(1);
      cluster.change(1, "2,3", "");
      cluster.cut("1 | 2 | 3");
      cluster.crash(1);
      cluster.restart(1);
      assertThat(cluster.raft(1).members().votes(id(1))).isFalse();
      cluster.cut("1 2 3");
      cluster.drop(_ -> true);
      cluster.tick(2, ELECTION_TICKS);
      cluster.tick(3, ELECTION_TICKS);
      cluster.drop(_ -> true);
      cluster.campaign(1);
      cluster.tickWithHeartbeats(1, 2 * ELECTION_TICKS);
      cluster.deliverAll();
      assertThat(cluster.raft(2).committedMembers().removed()).isEqualTo(nodes("1"));
    }
  }

  /// All nodes begin with the same entries. Node 3 has not been started yet.
  @Nested
  class Recovered {
    private final CoreCluster recovered = CoreCluster.recovered(3, "1 1:a");

    Recovered() {
      recovered.cut("1 2 | 3");
      recovered.tick(2, ELECTION_TICKS); // Before that, it may have had a message from a leader.
      for (int round = 1; !recovered.raft(1).leads(); round++) {
        assertThat(round).as("rounds of pre-votes").isLessThan(20);
        recovered.timeout(1);
        recovered.deliverAll();
      }
    }

    @Test
    void firstNewEntryRecordsTheIncarnations() {
      assertThat(recovered.raft(1).membersAt(3).incarnations()).containsOnlyKeys(id(1), id(2));
    }

    @Test
    void memberThatLosesItsDiskDoesNotCount() {
      recovered.wipe(2);
      recovered.tickWithHeartbeats(1, 3 * ELECTION_TICKS);
      assertThat(recovered.raft(1).leads()).isFalse();
    }
  }

  @Nested
  class Wiped {
    /// Node 2 holds `x` with the leader, node 3 lags; then node 2 loses its disk.
    private void loseOneOfTwoCopies() {
      cluster.campaign(1);
      settle();
      cluster.cut("1 2 | 3");
      cluster.propose(1, "x");
      cluster.deliverAll();
      assertThat(cluster.raft(1).commitIndex()).isEqualTo(cluster.raft(1).last().index());
      cluster.wipe(2);
    }

    @Test
    void voteIsNotCounted() {
      loseOneOfTwoCopies();
      cluster.cut("1 | 2 3");
      cluster.tick(3, ELECTION_TICKS);
      cluster.timeout(3);
      cluster.deliverAll();
      assertThat(cluster.raft(3).leads()).as("without the committed x").isFalse();
    }

    /// The node campaigns again in the same term, while a vote for its lost log is still on the
    /// way.
    @Test
    void voteForItsPreviousIncarnationDoesNotElectIt() {
      cluster.campaign(1);
      settle();
      cluster.transfer(1, 2);
      cluster.deliver(Message.TimeoutNow.class::isInstance);
      cluster.deliver(to(3).and(Message.RequestVote.class::isInstance));
      cluster.wipe(2);
      cluster.deliver(heartbeat(1, 2, 1, 1, 0));
      cluster.deliver(new Message.TimeoutNow(id(1), id(2), 1)); // A late repetition.
      assertThat(cluster.raft(2).term()).isEqualTo(2);
      cluster.deliver(to(2).and(Message.VoteReply.class::isInstance));
      assertThat(cluster.raft(2).leads()).as("without the committed log").isFalse();
    }

    @Test
    void doesNotLeadEvenWithTheWholeLog() {
      loseOneOfTwoCopies();
      List<Entry> whole = cluster.node(1).disk.entries();
      // The leader ignores the answers of node 2, so it would not send all of this.
      cluster.deliver(new Message.AppendEntries(id(1), id(2), 1, EntryId.NONE, whole, 0));
      assertThat(cluster.node(2).log()).isEqualTo(cluster.node(1).log());
      cluster.tick(2, 5 * ELECTION_TICKS);
      assertThat(cluster.raft(2).role()).as("does not even campaign").isEqualTo(NodeRole.FOLLOWER);
    }

    @Test
    void acceptanceCommitsNothing() {
      cluster.campaign(1);
      settle();
      cluster.wipe(2);
      cluster.cut("1 2 | 3");
      long before = cluster.raft(1).commitIndex();
      cluster.propose(1, "x");
      cluster.deliverAll();
      cluster.deliver(
          // Even an acceptance that claims to count.
          new AppendAccepted(id(2), id(1), 1, before + 1, before + 1, true));
      assertThat(cluster.raft(1).commitIndex()).isEqualTo(before);
    }

    @Test
    void doesNotCountForTheLeadersQuorum() {
      cluster.campaign(1);
      settle();
      cluster.wipe(2);
      cluster.cut("1 2 | 3");
      cluster.tickWithHeartbeats(1, 3 * ELECTION_TICKS);
      assertThat(cluster.raft(1).leads()).isFalse();
    }

    @Test
    void deposesNoLeader() {
      cluster.campaign(1);
      settle();
      cluster.wipe(2);
      // Without a transfer of the leadership, a leader ignores the requests of all nodes.
      cluster.deliver(new Message.RequestVote(id(2), id(1), 9, EntryId.NONE, true, 1));
      assertThat(cluster.raft(1).leads()).isTrue();
      assertThat(cluster.raft(1).term()).isEqualTo(1);
    }

    @Test
    void clusterWorksWithoutItAndCanRemoveIt() {
      loseOneOfTwoCopies();
      cluster.cut("1 2 3");
      cluster.heartbeat(1);
      cluster.deliverAll();
      cluster.propose(1, "y");
      settle();
      assertThat(cluster.raft(3).commitIndex()).isEqualTo(cluster.raft(1).last().index());
      cluster.change(1, "1,3", "");
      settle();
      assertThat(cluster.raft(3).committedMembers().removed()).isEqualTo(nodes("2"));
    }
  }
}
