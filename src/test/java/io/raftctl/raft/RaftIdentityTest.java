package io.raftctl.raft;

import static io.raftctl.raft.kit.CoreCluster.sentBy;
import static io.raftctl.raft.kit.CoreCluster.to;
import static io.raftctl.raft.kit.Shorthand.ELECTION_TICKS;
import static io.raftctl.raft.kit.Shorthand.id;
import static io.raftctl.raft.kit.Shorthand.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.raft.kit.CoreNode;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.role.NodeRole;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Other histories, rollbacks and members that rejoin. Node 1 leads; node `n` has incarnation `100
/// n`, and one more after its disk was wiped.
class RaftIdentityTest {
  private final CoreCluster cluster = founded(upgraded(3));

  private static CoreCluster upgraded(int nodes) {
    CoreCluster fresh = CoreCluster.withIncarnations(nodes, nodes);
    IntStream.rangeClosed(1, nodes).forEach(fresh::upgrade);
    return fresh;
  }

  private static CoreCluster founded(CoreCluster fresh) {
    fresh.campaign(1);
    fresh.propose(1, "x");
    run(fresh, 1, ELECTION_TICKS);
    return fresh;
  }

  private static void run(CoreCluster nodes, int leader, int ticks) {
    for (int tick = 0; tick < ticks; tick++) {
      nodes.tick(leader, 1);
      nodes.deliverAll();
    }
  }

  @Nested
  class Histories {
    /// Its leader is unknown here, and has no record of node 3. Its log has no openings that could
    /// give it away.
    @Test
    void leaderOfAnotherHistoryIsIgnored() {
      CoreCluster other = CoreCluster.withIncarnations(5, 5);
      IntStream.rangeClosed(1, 5).forEach(node -> other.upgrade(node, FormatVersion.RELEASE_0_7));
      other.cut("2 4 5 | 1 3");
      other.campaign(5);
      cluster.node(3).receive(new Message.Heartbeat(id(5), id(3), 9, 1, 0), other.node(5));
      assertThat(cluster.raft(3).term()).isEqualTo(1);
    }

    @Test
    void leaderWithoutAnIdentityCannotLeadALogWithOne() {
      cluster.node(3).receive(new Message.Heartbeat(id(2), id(3), 9, 1, 0), 200);

      assertThat(cluster.raft(3).term()).isEqualTo(1);
    }

    @Test
    void emptyNodeFollowsOnlyTheFirstOfTwoHistories() {
      CoreNode empty = CoreCluster.withIncarnations(3, 6).node(6);
      empty.receive(new Message.Heartbeat(id(1), id(6), 1, 1, 0), cluster.node(1));
      empty.receive(new Message.Heartbeat(id(1), id(6), 9, 1, 0), founded(upgraded(1)).node(1));
      assertThat(empty.raft().term()).isEqualTo(1);
      assertThat(empty.raft().cluster())
          .as("for forwarded requests")
          .isEqualTo(cluster.raft(1).cluster());
    }

    @Test
    void lostSnapshotIsFetchedOnlyFromAPeerThatKnowsTheDirectory() {
      for (String command : List.of("y", "z")) {
        cluster.propose(1, command);
        run(cluster, 1, ELECTION_TICKS);
        cluster.snapshot(3);
      }
      cluster.restartWithoutSnapshots(3, 0);
      CoreNode three = cluster.node(3);
      Snapshot offered = new Snapshot(new EntryId(1, 4), 100, 1);
      Message offer =
          new Message.EntriesReply(
              id(2), id(3), List.of(), List.of(new EntryId(1, 3)), 5, offered, null);
      for (CoreNode sender : List.of(founded(upgraded(2)).node(2), cluster.node(2))) {
        three.tick(3 * ELECTION_TICKS);
        three.receive(offer, sender);
        three.tick(1);
        assertThat(three.takeSent().stream().anyMatch(Message.RequestChunk.class::isInstance))
            .isEqualTo(sender == cluster.node(2));
      }
    }

    @Test
    void oldLogIsNotOverwrittenByALeaderWithAnotherDirectory() {
      CoreCluster old = founded(CoreCluster.withIncarnations(3, 3));
      old.node(3).receive(new Message.Heartbeat(id(2), id(3), 9, 1, 0), 201);
      assertThat(old.raft(3).term()).isEqualTo(1);
    }

    @Test
    void upgradeMakesTheRecordsTheIdentity() {
      CoreCluster old = founded(CoreCluster.withIncarnations(3, 3));
      ClusterIdentity before = old.raft(3).identity().cluster();
      IntStream.rangeClosed(1, 3).forEach(old::upgrade);
      old.tick(2, ELECTION_TICKS);
      assertThat(founded(old).raft(3).committedMembers().identity()).isEqualTo(before);
      assertThat(before.founders()).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void blockedNodeNeitherFoundsNorHelpsToFound(int blocked) {
      CoreCluster fresh = upgraded(2);
      fresh.node(blocked).step(new Input.FoundingBlocked(true));
      for (int round = 0; round < 20; round++) {
        fresh.timeout(1);
        fresh.deliverAll();
      }
      assertThat(fresh.raft(1).term()).isZero();
    }
  }

  @Nested
  class Rollbacks {
    @ParameterizedTest
    @CsvSource({
      "3, 1, 200, true",
      "2, 2, 200, true",
      "3, 0, 0, true",
      "1, 1, 200, false",
      "3, 1, 199, false"
    })
    void heartbeatProvesOneIfThisDirectoryLacksItsEntry(
        long index, long term, long incarnation, boolean isProof) {
      cluster
          .node(2)
          .receive(
              new Message.Heartbeat(id(1), id(2), 2, 9, index, term, incarnation), cluster.node(1));
      assertThat(cluster.raft(2).identity().isRolledBack()).isEqualTo(isProof);
    }

    @Test
    void heartbeatForAnotherDirectoryIsNotAnswered() {
      CoreNode two = cluster.node(2);

      two.receive(new Message.Heartbeat(id(1), id(2), 2, 9, 2, 1, 199), cluster.node(1));

      assertThat(two.takeSent()).isEmpty();
      assertThat(two.raft().term()).isEqualTo(1);
    }

    /// The leader has compacted the entry, so the follower may have another one at its index.
    @Test
    void heartbeatWithoutTheTermOfItsEntryNeitherCommitsNorProvesOne() {
      cluster.propose(1, "y");
      cluster.deliver(to(2));

      cluster
          .node(2)
          .receive(new Message.Heartbeat(id(1), id(2), 2, 9, 3, 0, 200), cluster.node(1));

      assertThat(cluster.raft(2).last().index()).isEqualTo(3);
      assertThat(cluster.raft(2).commitIndex()).isEqualTo(2);
      assertThat(cluster.raft(2).identity().isRolledBack()).isFalse();
    }

    @Test
    void rolledBackNodeNeitherVotesNorCampaigns() {
      CoreNode two = cluster.node(2);
      two.receive(new Message.Heartbeat(id(1), id(2), 1, 9, 3, 1, 200), cluster.node(1));
      two.tick(5 * ELECTION_TICKS);
      two.receive(
          new Message.RequestVote(id(3), id(2), 2, new EntryId(1, 2), false, 1), cluster.node(3));
      assertThat(two.takeSent()).isEmpty();
    }
  }

  @Nested
  class Rejoining {
    private void runUntilItIsALearner() {
      cluster.wipe(2, true);
      for (int step = 0; cluster.raft(1).members().votes(id(2)); step++) {
        assertThat(step).isLessThan(100);
        if (cluster.wire().isEmpty()) {
          cluster.heartbeat(1);
        }
        cluster.deliverNext(_ -> true);
      }
    }

    @Test
    void memberCatchesUpAndVotesAgain() {
      runUntilItIsALearner();
      run(cluster, 1, 3 * ELECTION_TICKS);
      assertThat(cluster.node(2).log()).isEqualTo(cluster.node(1).log());
      assertThat(cluster.raft(2).committedMembers().voters()).isEqualTo(nodes("1,2,3"));
    }

    @Test
    void newDirectoryCannotCommitItsOwnRecord() {
      runUntilItIsALearner();
      cluster.drop(to(3).or(sentBy(3)));
      cluster.cut("1 2 | 3");
      cluster.deliverAll();
      assertThat(cluster.node(2).log()).isEqualTo(cluster.node(1).log());
      assertThat(cluster.raft(1).commitIndex()).isEqualTo(2);
      cluster.tick(2, 5 * ELECTION_TICKS);
      assertThat(cluster.raft(2).role()).isEqualTo(NodeRole.LEARNER);
    }

    @Test
    void nodeWithoutTheOptionGetsNothing() {
      cluster.wipe(2, false);
      cluster.timeout(2);
      run(cluster, 1, 3 * ELECTION_TICKS);
      assertThat(cluster.raft(1).members().rejoins()).isEmpty();
      assertThat(cluster.raft(2).last()).isEqualTo(EntryId.NONE);
    }

    @Test
    void oneOfTwoVotersCannotReplaceTheOther() {
      CoreCluster two = founded(upgraded(2));
      two.wipe(2, true);
      run(two, 1, 3 * ELECTION_TICKS);
      assertThat(two.raft(1).members().rejoins()).isEmpty();
    }

    @Test
    void stalledMemberIsNotRemoved() {
      runUntilItIsALearner();
      cluster.crash(2);
      run(cluster, 1, 250 * ELECTION_TICKS);
      assertThat(cluster.raft(1).members().joining()).isEqualTo(nodes("2"));
    }

    @Test
    void nodeThatMissedTheRejoinFollowsTheNewDirectory() {
      CoreCluster five = founded(upgraded(5));
      five.cut("1 2 3 4 | 5");
      five.wipe(2, true);
      run(five, 1, 5 * ELECTION_TICKS);
      five.transfer(1, 2);
      five.deliverAll();
      five.heal();
      run(five, 2, 3 * ELECTION_TICKS);
      assertThat(five.node(5).log()).isEqualTo(five.node(2).log());
      assertThat(five.raft(5).leader()).isEqualTo(id(2));
    }
  }
}
