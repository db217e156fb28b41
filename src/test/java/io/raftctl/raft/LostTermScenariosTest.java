package io.raftctl.raft;

import static io.raftctl.raft.RaftRepairTest.recovers;
import static io.raftctl.raft.kit.CoreCluster.sentBy;
import static io.raftctl.raft.kit.CoreCluster.to;
import static io.raftctl.raft.kit.Shorthand.ELECTION_TICKS;
import static io.raftctl.raft.kit.Shorthand.HEARTBEAT_TICKS;
import static io.raftctl.raft.kit.Shorthand.id;
import static io.raftctl.raft.kit.Shorthand.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.Message.AppendEntries;
import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.raft.kit.Shorthand;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The counterexamples of `models/lost-terms.pml`, on the real core. Without its rule, each one
/// ends with two leaders in a term, or with a leader that lacks a committed entry.
class LostTermScenariosTest {
  private static final RaftConfig.Features ALL = RaftConfig.Features.DEFAULT;

  /// Node 3 leads term 2 with the vote of node 2, which has forgotten it. Node 1 is in term 1.
  private static CoreCluster afterForgottenVote(CoreCluster cluster) {
    cluster.cut("1 | 2 3");
    cluster.timeout(3);
    cluster.deliver(to(2));
    cluster.deliver(to(3));
    assertThat(cluster.raft(3).leads()).isTrue();
    cluster.cut("1 2 | 3");
    cluster.restartWithoutHardState(2);
    return cluster;
  }

  private static void passTime(CoreCluster cluster, int... nodes) {
    for (int tick = 0; tick < HEARTBEAT_TICKS; tick++) {
      IntStream.of(nodes).forEach(node -> cluster.tick(node, 1));
      cluster.deliverAll();
    }
  }

  private static void assertNodeOneGetsNoVote(CoreCluster cluster) {
    cluster.campaign(1);

    assertThat(cluster.raft(1).term()).isEqualTo(cluster.raft(3).term());
    assertThat(cluster.raft(1).leads()).isFalse();
  }

  @Test
  void forgottenVoteIsNotRepeatedAtOnce() {
    assertNodeOneGetsNoVote(afterForgottenVote(CoreCluster.ofLogs("1", "1", "1")));
  }

  @Test
  void forgottenVoteIsNotRepeatedAfterTheReportOfAMajority() {
    CoreCluster cluster = afterForgottenVote(CoreCluster.ofLogs("1", "1", "1"));
    passTime(cluster, 2);

    assertNodeOneGetsNoVote(cluster);
  }

  @Test
  void forgottenVoteIsNotRepeatedAfterAllReports() {
    CoreCluster cluster = afterForgottenVote(CoreCluster.ofLogs("1", "1", "1"));
    cluster.cut("1 2 | 2 3");
    passTime(cluster, 2);
    assertThat(cluster.raft(2).awaitedTerms()).isNull();

    assertNodeOneGetsNoVote(cluster);
  }

  @Test
  void deposedLeaderCommitsNothingWithAForgetfulNode() {
    CoreCluster cluster = new CoreCluster(3);
    cluster.campaign(1);
    afterForgottenVote(cluster);

    cluster.propose(1, "x");
    passTime(cluster, 1);

    assertThat(cluster.node(2).log()).isEqualTo("1 1:x");
    assertThat(cluster.raft(1).commitIndex()).isOne();
  }

  /// Node 2 votes for node 4, whose addition it has missed. Node 1 still leads term 1, and would
  /// commit the removal of node 4 with node 2.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void forgottenVoteForAnUnknownMemberIsKept(boolean wasRemovedBefore) {
    CoreCluster cluster = CoreCluster.withIncarnations(wasRemovedBefore ? 4 : 3, 4);
    IntStream.rangeClosed(1, 4).forEach(cluster::upgrade);
    cluster.campaign(1);
    if (wasRemovedBefore) {
      cluster.change(1, "1,2,3", "");
    }
    passTime(cluster, 1);
    passTime(cluster, 1);
    cluster.snapshot(2);
    cluster.cut("1 3 4");
    cluster.join(1, "1,2,3", "4");
    for (int round = 0; round < 5; round++) {
      passTime(cluster, 1);
    }
    assertThat(cluster.raft(4).committedMembers().voters()).contains(id(4));

    cluster.heal();
    cluster.deliver(new Message.TimeoutNow(id(1), id(4), 1)); // The transfer has ended long ago.
    List<Message> lateRequest = cluster.take(sentBy(4).and(to(3)));
    cluster.deliver(sentBy(4).and(to(2)));
    cluster.deliver(sentBy(2).and(to(4)));
    cluster.drop(_ -> true);
    cluster.cut("1 2 3");
    cluster.restartWithoutHardState(2);
    passTime(cluster, 2);
    cluster.cut("1 2 | 3 4");
    lateRequest.forEach(cluster::deliver);
    cluster.deliverAll();
    assertThat(cluster.raft(4).leads()).isTrue();

    long committed = cluster.raft(1).commitIndex();
    for (int round = 0; round < 10; round++) {
      cluster.requestChange(1, "1,2,3", "");
      passTime(cluster, 1);
    }
    assertThat(cluster.raft(1).commitIndex()).isEqualTo(committed);
  }

  /// Node 3 does not know that its removal is committed, and no node asks it for its term. It must
  /// not collect votes that the others then forget.
  @Test
  void removedNodeGetsNoVoteToForget() {
    String removal = "1 1:{1,2+~-3}";
    CoreCluster cluster = CoreCluster.ofLogs(removal, removal, removal);
    cluster.timeout(3);
    List<Message> lateRequest = cluster.take(to(1));
    cluster.deliverAll();
    cluster.cut("1 2 | 3");
    loseAndRegainHardState(cluster, 2);
    cluster.heal();
    lateRequest.forEach(cluster::deliver);
    cluster.deliver(to(3));
    cluster.cut("1 2 | 3");
    loseAndRegainHardState(cluster, 1);

    cluster.campaign(2);

    assertThat(cluster.raft(2).leads()).isTrue();
    assertThat(cluster.raft(3).leads()).isFalse();
  }

  /// Node 2 votes for node 3 in term 2, and then loses its vote. Node 1 still leads term 1, and
  /// removes node 3 without committing it. Without the answer of node 3, the removal and later
  /// commands would be committed, and node 3 would win its term without them.
  @Test
  void forgottenVoteOfAnUncommittedRemovalOverwritesNothing() {
    CoreCluster cluster = new CoreCluster(ALL, 3);
    cluster.campaign(1);
    cluster.transfer(1, 3);
    List<Message> late = cluster.take(Message.TimeoutNow.class::isInstance);
    cluster.tickWithHeartbeats(1, 2 * ELECTION_TICKS);
    cluster.change(1, "1,2", "");
    List<Message> removal = cluster.take(AppendEntries.class::isInstance);
    assertThat(removal).extracting(Message::to).containsExactly(id(2));
    cluster.drop(_ -> true);

    late.forEach(cluster::deliver);
    cluster.deliver(CoreCluster.to(2));
    List<Message> votes = cluster.take(CoreCluster.to(3));
    assertThat(votes).map(Shorthand::withoutRun).containsExactly(vote(2, 3, 2, true));
    cluster.cut("1 2");
    cluster.restartWithoutHardState(2);
    removal.forEach(cluster::deliver);
    for (int tick = 0; tick < 2 * ELECTION_TICKS; tick++) {
      cluster.tick(1, 1);
      cluster.tick(2, 1);
      cluster.deliverAll();
    }
    cluster.heal();
    votes.forEach(cluster::deliver);
    assertThat(cluster.raft(3).leads()).isTrue();
    recovers(cluster);
  }

  /// Only node 2 lacks its own removal, and it has an entry of a later term. Node 3 votes for it in
  /// term 4, and then loses this vote. If node 3 did not ask node 2, it would vote for node 1 too.
  @Test
  void forgottenVoteForAMemberWithALaterEntryIsNotRepeated() {
    String removal = "1 1:{1,3,4,5+~-2}";
    CoreCluster cluster = CoreCluster.ofLogs(removal + " 3", "1 2", removal, removal, removal);
    cluster.timeout(2);
    List<Message> late = cluster.take(CoreCluster.to(4));
    cluster.deliver(CoreCluster.to(3));
    List<Message> votes = cluster.take(CoreCluster.to(2));
    assertThat(votes).map(Shorthand::withoutRun).containsExactly(vote(3, 2, 4, true));
    cluster.drop(_ -> true);
    cluster.restartWithoutHardState(3);
    for (int question = 0; question < 2; question++) {
      cluster.tick(3, Shorthand.HEARTBEAT_TICKS);
      cluster.deliverAll();
    }
    assertThat(cluster.raft(3).awaitedTerms()).isNull();

    cluster.timeout(1);
    cluster.drop(CoreCluster.to(4));
    cluster.deliverAll();
    assertThat(cluster.raft(1).leads()).isFalse();
    late.forEach(cluster::deliver);
    votes.forEach(cluster::deliver);
    cluster.deliverAll();
    assertThat(cluster.raft(2).leads()).isTrue();
    recovers(cluster);
  }

  /// Node 3 votes twice in term 2, because no node remembers its first vote or the request for it.
  @Test
  void lateVoteDoesNotElectACandidateThatHasLostItsTermSince() {
    CoreCluster cluster = CoreCluster.ofLogs("1", "1", "1");
    cluster.timeout(1);
    Message lateRequest = cluster.take(CoreCluster.to(3)).getFirst();
    loseAndRegainHardState(cluster, 1);
    cluster.deliver(lateRequest);
    Message lateVote = cluster.take(CoreCluster.to(1)).getFirst();
    loseAndRegainHardState(cluster, 3);
    cluster.cut("1 | 2 3");
    cluster.campaign(2);
    cluster.timeout(1);
    cluster.heal();
    assertThat(cluster.raft(2).leads()).isTrue();
    assertThat(cluster.raft(1).term()).isEqualTo(cluster.raft(2).term());

    cluster.deliver(lateVote);

    assertThat(cluster.raft(1).leads()).isFalse();
  }

  /// Other messages that are on their way are lost.
  private static void loseAndRegainHardState(CoreCluster cluster, int node) {
    cluster.drop(_ -> true);
    cluster.restartWithoutHardState(node);
    cluster.tick(node, 1);
    cluster.deliverAll();
    assertThat(cluster.raft(node).awaitedTerms()).isNull();
  }
}
