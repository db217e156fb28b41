package io.raftctl.raft;

import static io.raftctl.raft.RaftRepairTest.letTimePass;
import static io.raftctl.raft.kit.CoreCluster.every;
import static io.raftctl.raft.kit.CoreCluster.sentBy;
import static io.raftctl.raft.kit.CoreCluster.to;
import static io.raftctl.raft.kit.Shorthand.ELECTION_TICKS;
import static io.raftctl.raft.kit.Shorthand.at;
import static io.raftctl.raft.kit.Shorthand.id;
import static io.raftctl.raft.kit.Shorthand.nodes;
import static io.raftctl.raft.kit.Shorthand.requestVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.Message.AppendAccepted;
import io.raftctl.raft.Message.AppendEntries;
import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.raft.role.NodeRole;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// Changes of the members (section 6 of the paper, section 4 of the thesis). Nodes 1 to 3 are the
/// cluster, nodes 4 and 5 wait to be added. See [RaftPaperTest] first.
class RaftMembershipTest {
  private final CoreCluster cluster =
      new CoreCluster(RaftConfig.Features.DEFAULT, RaftConfig.Limits.DEFAULT, 3, 5);

  @BeforeEach
  void elect() {
    cluster.campaign(1);
  }

  private Effects.Reason refusal(long ticket) {
    return cluster.node(1).refused.get(ticket).reason();
  }

  /// Adds learners and lets them catch up.
  private void learn(String learners) {
    cluster.change(1, "1,2,3", learners);
    cluster.deliverAll();
    cluster.heartbeat(1);
    cluster.deliverAll();
  }

  @Nested
  class Growing {
    @Test
    void learnerGetsTheLogAndDoesNotCount() {
      cluster.propose(1, "x");
      learn("4");
      assertThat(cluster.node(4).log()).isEqualTo(cluster.node(1).log());
      assertThat(cluster.node(4).applied).isEqualTo(cluster.node(1).applied);

      cluster.cut("1 4 | 2 | 3");
      cluster.propose(1, "y");
      cluster.deliverAll();
      assertThat(cluster.raft(1).commitIndex()).isEqualTo(3);
    }

    @Test
    void learnerNeverCampaignsButAnswersVoteRequests() {
      learn("4");
      cluster.tick(4, 5 * ELECTION_TICKS);
      assertThat(cluster.raft(4).role()).isEqualTo(NodeRole.LEARNER);
      // It may have been promoted by an entry that it has not seen yet.
      cluster.deliver(requestVote(2, 4, 2, cluster.raft(1).last()));
      assertThat(cluster.raft(4).vote()).isEqualTo(id(2));
    }

    @Test
    void learnerThatHasCaughtUpIsPromotedAndCountsAtOnce() {
      learn("4");
      cluster.change(1, "1,2,3,4", "");
      assertThat(cluster.raft(1).members().voters()).isEqualTo(nodes("1,2,3,4"));
      cluster.deliver(to(2));
      cluster.deliver(to(1));
      assertThat(cluster.raft(1).commitIndex()).as("two of four").isEqualTo(2);
      cluster.deliverAll();
      assertThat(cluster.raft(1).commitIndex()).isEqualTo(3);
    }

    /// A few large entries take as long as many small ones.
    @Test
    void learnerThatLacksManyBytesIsNotPromoted() {
      learn("4");
      cluster.cut("1 2 3 | 4");
      cluster.propose(1, "x".repeat(600 << 10));
      cluster.deliverAll();
      cluster.propose(1, "y".repeat(600 << 10));
      cluster.deliverAll();
      assertThat(refusal(cluster.change(1, "1,2,3,4", ""))).isEqualTo(Effects.Reason.NOT_CAUGHT_UP);
    }

    @Test
    void learnerThatHasNotCaughtUpIsNotPromoted() {
      assertThat(refusal(cluster.change(1, "1,2,3,4", ""))).isEqualTo(Effects.Reason.NOT_CAUGHT_UP);
      learn("4");
      cluster.cut("1 2 3 | 4");
      cluster.tickWithHeartbeats(1, ELECTION_TICKS);
      assertThat(refusal(cluster.change(1, "1,2,3,4", ""))).isEqualTo(Effects.Reason.NOT_CAUGHT_UP);
    }
  }

  @Nested
  class Joining {
    private static final int STILL_TICKS_MAX = 200 * ELECTION_TICKS;

    @Test
    void joiningNodeVotesOnceItHasCaughtUp() {
      cluster.propose(1, "x");
      cluster.join(1, "1,2,3", "4");
      assertThat(cluster.raft(1).members().voters()).isEqualTo(nodes("1,2,3"));
      cluster.deliverAll();
      cluster.heartbeat(1);
      cluster.deliverAll();
      assertThat(cluster.raft(4).members().voters()).isEqualTo(nodes("1,2,3,4"));
      assertThat(cluster.raft(4).members().joining()).isEmpty();
    }

    @Test
    void nextLeaderContinuesTheJoin() {
      cluster.cut("1 2 3 | 4");
      cluster.join(1, "1,2,3", "4");
      cluster.deliverAll();
      cluster.transfer(1, 2);
      cluster.deliverAll();
      assertThat(cluster.raft(2).leads()).isTrue();
      cluster.heal();
      for (int round = 0; round < 2; round++) {
        cluster.heartbeat(2);
        cluster.deliverAll();
      }
      assertThat(cluster.raft(2).members().voters()).isEqualTo(nodes("1,2,3,4"));
    }

    @Test
    void joiningNodeThatNeverStartsIsRemovedForGood() {
      cluster.cut("1 2 3 | 4");
      cluster.join(1, "1,2,3", "4");
      cluster.deliverAll();
      cluster.tickWithHeartbeats(1, STILL_TICKS_MAX);
      assertThat(cluster.raft(1).members().joining()).isEqualTo(nodes("4"));
      cluster.tickWithHeartbeats(1, 2 * ELECTION_TICKS);
      cluster.deliverAll();
      assertThat(cluster.raft(1).members().learners()).isEmpty();
      assertThat(cluster.raft(1).committedMembers().removed()).isEqualTo(nodes("4"));
    }

    @Test
    void joiningNodeThatNeverCatchesUpIsRemovedToo() {
      cluster.cut("1 2 3 | 4");
      cluster.join(1, "1,2,3", "4");
      cluster.deliverAll();
      cluster.heal();
      cluster.tickWithHeartbeats(1, STILL_TICKS_MAX + 2 * ELECTION_TICKS);
      assertThat(cluster.raft(4).leader()).as("it hears its leader").isEqualTo(id(1));
      cluster.drop(to(4));
      cluster.deliverAll();
      assertThat(cluster.raft(1).committedMembers().removed()).isEqualTo(nodes("4"));
    }
  }

  @Nested
  class OneAtATime {
    @Test
    void changeWaitsForTheCommitOfThePreviousOne() {
      cluster.change(1, "1,2,3", "4");
      assertThat(refusal(cluster.change(1, "1,2,3", "4,5")))
          .isEqualTo(Effects.Reason.CHANGE_UNDER_WAY);
      cluster.deliverAll();
      long next = cluster.change(1, "1,2,3", "4,5");
      assertThat(cluster.node(1).accepted).containsKey(next);
    }

    /// The "single-server bug": a change before the leader's first commit in its term could be one
    /// of two that start from the same configuration.
    @Test
    void leaderWithoutACommitInItsTermRefusesChanges() {
      CoreCluster fresh =
          new CoreCluster(RaftConfig.Features.PAPER, RaftConfig.Limits.DEFAULT, 3, 4);
      fresh.timeout(2);
      fresh.deliver(to(1));
      fresh.deliver(to(2));
      assertThat(fresh.raft(2).leads()).isTrue();
      long early = fresh.change(2, "1,2,3", "4");
      assertThat(fresh.node(2).refused.get(early).reason())
          .isEqualTo(Effects.Reason.CHANGE_UNDER_WAY);
    }

    @Test
    void changeBasedOnOutdatedMembersIsRefused() {
      var before = cluster.raft(1).members();
      learn("4");
      var change = new MembershipChange(nodes("1,2"), nodes(""), nodes(""), new TreeMap<>());
      cluster.node(1).step(new Input.ChangeMembers(99, before, change));
      assertThat(refusal(99)).isEqualTo(Effects.Reason.MEMBERS_CHANGED);
    }

    @Test
    void changeWithoutARespondingMajorityIsRefused() {
      cluster.cut("1 2 | 3");
      cluster.tickWithHeartbeats(1, ELECTION_TICKS);
      long ticket = cluster.change(1, "1,3", "");
      cluster.tickWithHeartbeats(1, 3 * ELECTION_TICKS);
      assertThat(refusal(ticket)).isEqualTo(Effects.Reason.NO_QUORUM);
    }
  }

  @Nested
  class Jointly {
    @BeforeEach
    void learnBoth() {
      learn("4,5");
    }

    @Test
    void changeOfSeveralVotersNeedsBothMajorities() {
      cluster.change(1, "1,4,5", "");
      assertThat(cluster.raft(1).members().joint()).isTrue();
      cluster.cut("1 4 5 | 2 3");
      cluster.deliverAll();
      assertThat(cluster.raft(1).members().joint()).as("the old ones decide too").isTrue();
      cluster.heal();
      cluster.tickWithHeartbeats(1, 3 * ELECTION_TICKS);
      cluster.deliverAll();
      assertThat(cluster.raft(1).members().joint()).isFalse();
      assertThat(cluster.raft(1).members().voters()).isEqualTo(nodes("1,4,5"));
      assertThat(cluster.raft(1).members().removed()).isEqualTo(nodes("2,3"));

      cluster.cut("1 4 5 | 2 3");
      cluster.propose(1, "x");
      cluster.deliverAll();
      assertThat(cluster.node(5).log()).endsWith(":x");
      assertThat(cluster.raft(1).commitIndex()).isEqualTo(cluster.raft(1).last().index());
    }

    @Test
    void nextLeaderFinishesAJointChange() {
      cluster.change(1, "1,4,5", "");
      cluster.deliver(every(AppendEntries.class));
      cluster.drop(every(AppendAccepted.class));
      cluster.crash(1);
      cluster.tick(2, ELECTION_TICKS);
      cluster.tick(3, ELECTION_TICKS);
      cluster.tick(4, ELECTION_TICKS);
      cluster.tick(5, ELECTION_TICKS);
      cluster.campaign(4);
      assertThat(cluster.raft(4).leads()).isTrue();
      cluster.tickWithHeartbeats(4, ELECTION_TICKS);
      cluster.deliverAll();
      assertThat(cluster.raft(4).members().voters()).isEqualTo(nodes("1,4,5"));
      assertThat(cluster.raft(4).members().joint()).isFalse();
    }
  }

  @Nested
  class InTheLog {
    @Test
    void removedConfigurationNoLongerApplies() {
      cluster.cut("1 | 2 3 4");
      cluster.change(1, "1,2,3", "4");
      assertThat(cluster.raft(1).members().learners()).isEqualTo(nodes("4"));
      cluster.tick(2, ELECTION_TICKS);
      cluster.tick(3, ELECTION_TICKS);
      cluster.campaign(2);
      cluster.propose(2, "x");
      cluster.deliverAll();
      cluster.heal();
      cluster.tickWithHeartbeats(2, 3 * ELECTION_TICKS);
      cluster.deliverAll();
      assertThat(cluster.node(1).log()).isEqualTo(cluster.node(2).log());
      assertThat(cluster.raft(1).members().learners()).isEmpty();
    }

    @Test
    void restartUsesTheLastConfigurationInTheLog() {
      cluster.change(1, "1,2,3", "4");
      cluster.crash(1);
      cluster.restart(1);
      assertThat(cluster.raft(1).members().learners()).isEqualTo(nodes("4"));
    }

    private void shortenLog() {
      for (int snapshot = 0; snapshot < 2; snapshot++) {
        cluster.propose(1, "s" + snapshot);
        cluster.deliverAll();
        cluster.snapshot(1);
      }
    }

    @Test
    void leaderWantsARecentSnapshotOnlyForANewMemberThatNeedsOne() {
      learn("4");
      assertThat(cluster.node(1).snapshotNeeds).isEmpty();

      shortenLog();
      learn("4,5");
      assertThat(cluster.node(1).snapshotNeeds).containsExactly(SnapshotWork.Need.RECENT);

      learn("5");
      assertThat(cluster.node(1).snapshotNeeds).hasSize(1);
    }

    /// The new snapshot would remove the entries that node 3 is about to get.
    @Test
    void newMemberCausesNoSnapshotWhileAnotherOneCatchesUp() {
      cluster.cut("1 2 4 5 | 3");
      shortenLog();

      learn("4");

      assertThat(cluster.raft(1).members().learners()).hasSize(1);
      assertThat(cluster.node(1).snapshotNeeds).isEmpty();
    }

    @Test
    void snapshotContainsTheMembers() {
      cluster.change(1, "1,2,3", "4");
      cluster.cut("1 2 3 | 4 | 5");
      cluster.deliverAll();
      shortenLog();
      cluster.heal();
      cluster.tickWithHeartbeats(1, 3 * ELECTION_TICKS);
      cluster.deliverAll();
      assertThat(cluster.node(4).applied).isEqualTo(cluster.node(1).applied);
      assertThat(cluster.raft(4).members()).isEqualTo(cluster.raft(1).members());
      cluster.crash(4);
      cluster.restart(4);
      assertThat(cluster.raft(4).members()).isEqualTo(cluster.raft(1).members());
    }
  }

  @Nested
  class Leaving {
    @Test
    void removedLeaderTransfersItsLeadershipAfterTheCommit() {
      cluster.change(1, "2,3", "");
      assertThat(cluster.raft(1).leads()).isTrue();
      cluster.deliver(every(AppendEntries.class));
      assertThat(cluster.raft(1).leads()).isTrue();
      cluster.deliverAll();
      assertThat(cluster.raft(1).leads()).isFalse();
      assertThat(cluster.nodes()).filteredOn(node -> node.raft().leads()).hasSize(1);
    }

    /// Only node 1 has the entry that removes it from the voters. The others cannot win against its
    /// longer log. So it must lead once more, without counting itself.
    @Test
    void leaderWhoseRemovalNoPeerHasCanLeadAgain() {
      CoreCluster two =
          new CoreCluster(RaftConfig.Features.DEFAULT, RaftConfig.Limits.DEFAULT, 2, 2);
      two.campaign(1);
      two.change(1, "2", "");
      two.cut("1 | 2");
      two.tick(1, 2 * ELECTION_TICKS);
      assertThat(two.raft(1).leads()).isFalse();
      two.heal();
      for (int tick = 0; tick < 8 * ELECTION_TICKS; tick++) {
        two.tick(1, 1);
        two.tick(2, 1);
        two.deliverAll();
      }
      assertThat(two.raft(2).leads()).isTrue();
      assertThat(two.raft(2).members().voters()).isEqualTo(nodes("2"));
      assertThat(two.raft(2).commitIndex()).isEqualTo(two.raft(2).last().index());
    }

    @Test
    void removedLeaderDoesNotCountItself() {
      cluster.change(1, "2,3", "");
      long index = cluster.raft(1).last().index();
      cluster.deliver(to(2));
      cluster.deliver(sentBy(2));
      assertThat(cluster.raft(1).commitIndex()).isLessThan(index);
      cluster.deliver(to(3));
      cluster.deliver(sentBy(3));
      assertThat(cluster.raft(1).commitIndex()).isEqualTo(index);
    }

    /// Followers of a leader ignore all candidates, except after a transfer of the leadership.
    /// Without a leader, they ignore removed nodes.
    @Test
    void voteRequestsOfARemovedNodeAreAlwaysIgnored() {
      cluster.change(1, "1,2", "");
      cluster.deliverAll();
      cluster.heartbeat(1);
      cluster.deliverAll();
      cluster.cut("1 | 2 | 3");
      cluster.tick(2, ELECTION_TICKS);
      cluster.heal();
      cluster.deliver(requestVote(3, 2, 9, at(1_000, 8)));
      assertThat(cluster.raft(2).term()).isEqualTo(1);
      assertThat(cluster.raft(2).vote()).isNotEqualTo(id(3));
    }

    /// After its restart, node 2 does not know that the removal is committed.
    @Test
    void removedNodeIsIgnoredAfterARestartToo() {
      cluster.change(1, "1,2", "");
      cluster.deliverAll();
      cluster.crash(1);
      cluster.crash(2);
      cluster.restart(2);
      cluster.tick(2, ELECTION_TICKS);
      cluster.deliver(requestVote(3, 2, 9, at(1_000, 1)));
      assertThat(cluster.raft(2).commitIndex()).isZero();
      assertThat(cluster.raft(2).term()).isEqualTo(1);
    }

    /// Only node 1 has the entry that removes node 3. Nodes 2 and 3 elect a leader without node 1.
    /// Then node 2 fails, and node 3 cannot win without the vote of node 1.
    @Test
    void nodeVotesForAMemberWhoseRemovalIsNotCommitted() {
      cluster.change(1, "1,2", "");
      cluster.cut("1 | 2 3");
      cluster.tick(2, ELECTION_TICKS);
      cluster.tick(3, ELECTION_TICKS);
      cluster.campaign(2);
      cluster.propose(2, "x");
      cluster.deliverAll();
      cluster.crash(2);
      cluster.heal();
      assertThat(cluster.raft(1).members().removed()).isEqualTo(nodes("3"));
      letTimePass(cluster, 8 * ELECTION_TICKS);
      assertThat(cluster.raft(3).leads()).isTrue();
      assertThat(cluster.node(1).log()).isEqualTo(cluster.node(3).log()).contains("2:x");
      assertThat(cluster.raft(1).members().voters()).isEqualTo(nodes("1,2,3"));
    }

    @Test
    void nodeThatKnowsOfItsCommittedRemovalDoesNotCampaign() {
      cluster.change(1, "2,3", "");
      cluster.deliverAll();

      cluster.tick(1, 4 * ELECTION_TICKS);

      assertThat(cluster.take(sentBy(1))).isEmpty();
    }

    @Test
    void removedNodeDisturbsNoLeader() {
      cluster.change(1, "1,2", "");
      cluster.deliverAll();
      cluster.heartbeat(1);
      cluster.deliverAll();
      cluster.tick(3, 20 * ELECTION_TICKS);
      cluster.deliverAll();
      cluster.deliver(requestVote(3, 2, 9, cluster.raft(1).last()));
      cluster.deliverAll();
      assertThat(cluster.raft(1).leads()).isTrue();
      assertThat(cluster.raft(2).term()).isEqualTo(1);
    }

    @Test
    void unknownNodeDisturbsNoFollowerWithALeader() {
      cluster.heartbeat(1);
      cluster.deliverAll();
      cluster.deliver(requestVote(9, 2, 8, cluster.raft(2).last()));
      assertThat(cluster.raft(2).term()).isEqualTo(1);
      assertThat(cluster.wire()).isEmpty();
    }

    /// Node 3 lacks the entry that replaces nodes 1 and 2 by nodes 4 and 5. Only nodes 3 and 5
    /// still run.
    @Test
    void nodeVotesForANewerMember() {
      learn("4,5");
      cluster.cut("1 2 4 5 | 3");
      cluster.change(1, "3,4,5", "");
      cluster.tickWithHeartbeats(1, 3 * ELECTION_TICKS);
      cluster.deliverAll();
      assertThat(cluster.raft(5).members().voters()).isEqualTo(nodes("3,4,5"));
      assertThat(cluster.raft(3).members().contains(id(5))).isTrue();
      cluster.cut("3 5 | 1 | 2 | 4");
      for (int tick = 0; tick < 6 * ELECTION_TICKS; tick++) {
        cluster.tick(3, 1);
        cluster.tick(5, 1);
        cluster.deliverAll();
      }
      assertThat(cluster.raft(5).leads()).isTrue();
    }

    @Test
    void removedNodeCannotReturnAsAVoter() {
      cluster.change(1, "1,2", "");
      cluster.deliverAll();
      assertThat(refusal(cluster.change(1, "1,2,3", ""))).isEqualTo(Effects.Reason.INVALID_CHANGE);
    }
  }
}
