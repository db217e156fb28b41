package io.raftctl.raft;

import static io.raftctl.raft.RaftRepairTest.letTimePass;
import static io.raftctl.raft.kit.Shorthand.ELECTION_TICKS;
import static io.raftctl.raft.kit.Shorthand.append;
import static io.raftctl.raft.kit.Shorthand.at;
import static io.raftctl.raft.kit.Shorthand.heartbeat;
import static io.raftctl.raft.kit.Shorthand.id;
import static io.raftctl.raft.kit.Shorthand.nodes;
import static io.raftctl.raft.kit.Shorthand.rejected;
import static io.raftctl.raft.kit.Shorthand.requestVote;
import static io.raftctl.raft.kit.Shorthand.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.Message.AppendAccepted;
import io.raftctl.raft.Message.AppendEntries;
import io.raftctl.raft.Message.HeartbeatReply;
import io.raftctl.raft.Message.RequestTerm;
import io.raftctl.raft.Message.TermReply;
import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.raft.kit.CoreNode;
import io.raftctl.raft.kit.Shorthand;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.raft.members.TermOpenings;
import io.raftctl.raft.role.NodeRole;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A node whose disk has lost its term and vote ([io.raftctl.raft.ReportedTerms]): the actions that
/// it must not take, and the time from which it counts again.
class RaftRejoinTest {
  private static final RaftConfig.Features ALL = RaftConfig.Features.DEFAULT;

  /// Node 1 of three, with a log of term 2.
  private final CoreNode node = forgetful(1, 3, "1 2");

  private static CoreNode forgetful(int node, int nodes, String terms) {
    RaftConfig config = Shorthand.config(node, nodes, ALL, RaftConfig.Limits.DEFAULT);
    return new CoreNode(config, HardState.LOST, Shorthand.log(terms));
  }

  @Test
  void nodeGrantsNoVote() {
    node.receive(requestVote(2, 1, 3, at(9, 2)));
    node.tick(ELECTION_TICKS);
    node.receive(requestVote(2, 1, 4, at(9, 2)));
    assertThat(sent(Message.VoteReply.class)).isNotEmpty().noneMatch(Message.VoteReply::granted);
  }

  @Test
  void nodeGrantsNoPreVote() {
    node.tick(2 * ELECTION_TICKS);
    node.takeSent();
    node.receive(new Message.RequestPreVote(id(2), id(1), 2, at(9, 2)));
    assertThat(sent(Message.PreVoteReply.class))
        .singleElement()
        .returns(false, Message.PreVoteReply::granted);
  }

  @Test
  void nodeNeverCampaigns() {
    node.tick(10 * ELECTION_TICKS);
    assertThat(node.raft().role()).isEqualTo(NodeRole.FOLLOWER);
    node.receive(heartbeat(2, 1, 3, 1, 0));
    node.receive(new Message.TimeoutNow(id(2), id(1), 3));
    assertThat(node.raft().role()).isEqualTo(NodeRole.FOLLOWER);
  }

  @Test
  void nodeConfirmsNoRoundOfItsLeader() {
    node.receive(heartbeat(2, 1, 3, 7, 0));
    assertThat(node.raft().leader()).isEqualTo(id(2));
    assertThat(sent(HeartbeatReply.class)).isEmpty();
  }

  @Test
  void nodeAcceptsEntriesButDoesNotCountForCommits() {
    node.receive(append(2, 1, 3, at(2, 2), "3:x", 0));
    assertThat(node.log()).isEqualTo("1 2 3:x");
    assertThat(sent(AppendAccepted.class))
        .containsExactly(new AppendAccepted(id(1), id(2), 3, 3, 3, false));
  }

  @Test
  void leaderDoesNotCommitWithSuchAnswers() {
    CoreNode leader = CoreNode.of(1, 3, "1");
    leader.timeout();
    leader.receive(vote(2, 1, 2, true));
    assertThat(leader.raft().leads()).isTrue();
    leader.receive(new AppendAccepted(id(2), id(1), 2, 2, 2, false));
    assertThat(leader.raft().commitIndex()).isZero();
    leader.receive(new AppendAccepted(id(2), id(1), 2, 2, 2, true));
    assertThat(leader.raft().commitIndex()).isEqualTo(2);
  }

  /// A leader with too many uncommitted entries accepts no new commands. So the node's entries must
  /// be acknowledged without new ones, even if a message is lost.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nodeAcknowledgesItsEntriesOnceItCountsAgain(boolean loses) {
    CoreCluster cluster = new CoreCluster(ALL, 2);
    cluster.campaign(1);
    cluster.restartWithoutHardState(2);
    cluster.propose(1, "x");
    cluster.tick(2, 1);
    cluster.deliver(AppendEntries.class::isInstance);
    cluster.deliver(AppendAccepted.class::isInstance);
    assertThat(cluster.raft(1).commitIndex()).isLessThan(cluster.raft(1).last().index());
    assertThat(cluster.raft(2).awaitedTerms()).isNotNull();

    cluster.deliver(RequestTerm.class::isInstance);
    cluster.deliver(TermReply.class::isInstance);
    assertThat(cluster.raft(2).awaitedTerms()).isNull();
    cluster.drop(message -> loses);
    letTimePass(cluster, 2 * ELECTION_TICKS);

    assertThat(cluster.raft(1).commitIndex()).isEqualTo(cluster.raft(1).last().index());
    assertThat(cluster.raft(1).term()).isEqualTo(1);
  }

  @ParameterizedTest
  @MethodSource
  void leaderWithOnlySuchAnswersStepsDown(Message answer) {
    CoreNode leader = CoreNode.of(1, 3, new RaftConfig.Features(false, true), "");
    leader.timeout();
    leader.receive(vote(2, 1, 1, true));
    assertThat(leader.raft().leads()).isTrue();
    for (int tick = 0; tick < 2 * ELECTION_TICKS; tick++) {
      leader.tick(1);
      leader.receive(answer);
    }
    assertThat(leader.raft().leads()).isFalse();
  }

  static List<Message> leaderWithOnlySuchAnswersStepsDown() {
    return List.of(
        new AppendAccepted(id(2), id(1), 1, 1, 1, false),
        rejected(2, 1, 1, at(1, 1), EntryId.NONE),
        new Message.SnapshotStored(id(2), id(1), 1, at(1, 1), 4));
  }

  @Test
  void nodeWritesNoHardStateBeforeItCounts() {
    node.receive(heartbeat(2, 1, 7, 1, 0));
    node.crash();
    node.restart();
    assertThat(node.disk.hardState().lost()).isTrue();
    assertThat(node.raft().awaitedTerms()).isEqualTo(nodes("2,3"));
  }

  @Test
  void nodeNeedsTheTermsOfAllOthers() {
    long number = question();
    node.receive(reply(2, 5, number, "1,2,3"));
    assertThat(node.raft().awaitedTerms()).isEqualTo(nodes("3"));
    node.tick(ELECTION_TICKS); // Until then it ignores candidates.
    node.receive(requestVote(2, 1, 6, at(9, 5)));
    assertThat(sent(Message.VoteReply.class)).isNotEmpty().noneMatch(Message.VoteReply::granted);
  }

  @Test
  void nodeVotesOnlyInTermsAfterTheReportedOnes() {
    long number = question();
    node.receive(reply(2, 5, number, "1,2,3"));
    node.receive(reply(3, 4, number, "1,2,3"));
    assertThat(node.raft().awaitedTerms()).isNull();
    assertThat(node.disk.syncedHardState()).isEqualTo(new HardState(5, id(1)));
    // A leader may still have a lease that relies on this node's last answer before the loss.
    node.tick(ELECTION_TICKS);
    node.takeSent();
    node.receive(requestVote(2, 1, 5, at(9, 5)));
    node.receive(requestVote(3, 1, 6, at(9, 5)));
    assertThat(sent(Message.VoteReply.class))
        .containsExactly(vote(1, 2, 5, false), vote(1, 3, 6, true));
  }

  @Test
  void nodeCountsAtOnceForALeaderOfALaterTerm() {
    long number = question();
    node.receive(heartbeat(2, 1, 6, 1, 0));
    node.receive(reply(2, 5, number, "1,2,3"));
    node.receive(reply(3, 5, number, "1,2,3"));
    node.receive(append(2, 1, 6, at(2, 2), "6:x", 0));
    assertThat(node.disk.syncedHardState()).isEqualTo(new HardState(6, null));
    assertThat(sent(AppendAccepted.class))
        .containsExactly(new AppendAccepted(id(1), id(2), 6, 3, 3, true));
  }

  @Test
  void reportFromBeforeARestartDoesNotCount() {
    long number = question();
    node.crash();
    node.restart();
    node.receive(reply(2, 5, number, "1,2,3"));
    node.receive(reply(3, 5, number, "1,2,3"));
    assertThat(node.raft().awaitedTerms()).isEqualTo(nodes("2,3"));
  }

  @Test
  void membersReportedByOthersAreAskedToo() {
    long number = question();
    node.receive(reply(2, 5, number, "1,2,3,4"));
    node.receive(reply(3, 5, number, "1,2,3"));
    assertThat(node.raft().awaitedTerms()).isEqualTo(nodes("4"));
    node.takeSent();
    node.tick(Shorthand.HEARTBEAT_TICKS);
    assertThat(sent(RequestTerm.class)).extracting(Message::to).containsOnly(id(4));
  }

  /// A removed member may have this node's vote, and win with it as long as the removal is not
  /// committed.
  @Test
  void onlyACommittedRemovalEndsTheWait() {
    long number = question();
    node.receive(reply(2, 3, number, "1,2,3"));
    node.receive(append(2, 1, 3, at(2, 2), "3:x 3:{1,2+~-3}", 3));
    assertThat(node.log()).isEqualTo("1 2 3:x");
    assertThat(node.raft().awaitedTerms()).isEqualTo(nodes("3"));
    node.receive(append(2, 1, 3, at(3, 3), "3:{1,2+~-3}", 4));
    node.tick(Shorthand.HEARTBEAT_TICKS);
    assertThat(node.raft().awaitedTerms()).isNull();
  }

  /// Node 3 was added again by an entry that this node lacks, and may have its vote.
  @Test
  void reportThatRecordsARemovedNodeDoesNotEndTheWait() {
    CoreNode late = forgetful(1, 4, "1 1:{1,2,4+~-3}");
    late.receive(heartbeat(2, 1, 1, 1, 2));
    late.tick(Shorthand.HEARTBEAT_TICKS);
    long number =
        late.takeSent().stream()
            .filter(RequestTerm.class::isInstance)
            .map(RequestTerm.class::cast)
            .findFirst()
            .orElseThrow()
            .number();
    var records = new TreeMap<>(Map.of(id(3), 7L));
    var knowsReturn =
        new NodeIdentity(
            id(2), 5, ClusterIdentity.NONE, records, 0, false, false, TermOpenings.NONE);

    late.receive(reply(4, 1, number, "1,2,4"));
    late.step(
        new Input.Received(
            reply(2, 1, number, "1,2,3,4"),
            NodeIncarnation.UNKNOWN,
            FormatVersion.FIRST,
            knowsReturn));

    assertThat(late.raft().awaitedTerms()).isEqualTo(nodes("2"));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void removedCandidateGetsAVoteOnlyIfItWasAddedAgain(long returns) {
    CoreNode late = CoreNode.of(1, 4, "1 1:{1,2,4+~-3}");
    late.receive(heartbeat(2, 1, 1, 1, 2));
    late.tick(2 * ELECTION_TICKS);
    var candidate =
        new NodeIdentity(
            id(3),
            7,
            ClusterIdentity.NONE,
            new TreeMap<>(),
            returns,
            false,
            false,
            TermOpenings.NONE);

    late.step(
        new Input.Received(
            requestVote(3, 1, 5, at(9, 4)),
            NodeIncarnation.UNKNOWN,
            FormatVersion.FIRST,
            candidate));

    assertThat(id(3).equals(late.raft().vote())).isEqualTo(returns > 0);
  }

  /// Node 4 may have this node's vote, and is a member only by an entry that the leader replaces.
  @Test
  void newMemberIsAskedUntilACommittedEntryReplacesIt() {
    CoreNode other = forgetful(1, 3, "1 1:{1,2,3,4+~-}");
    other.receive(append(2, 1, 2, at(1, 1), "2:x", 1));
    assertThat(other.raft().awaitedTerms()).isEqualTo(nodes("2,3,4"));
    other.receive(append(2, 1, 2, at(1, 1), "2:x", 2));
    assertThat(other.log()).isEqualTo("1 2:x");
    assertThat(other.raft().awaitedTerms()).isEqualTo(nodes("2,3"));
  }

  /// After a restart, no node knows of the commit of the removal, and the removed node has stopped.
  @ParameterizedTest
  @ValueSource(strings = {"1,2", "1,2,3"})
  void nodeDoesNotWaitForeverForARemovedNode(String voters) {
    int last = nodes(voters).size();
    String log = "1 1:{%s+~-%d}".formatted(voters, last + 1);
    String[] logs = Collections.nCopies(last + 1, log).toArray(String[]::new);
    CoreCluster cluster = new CoreCluster(ALL, RaftConfig.Limits.DEFAULT, logs);
    cluster.crash(last + 1);
    cluster.restartWithoutHardState(last);
    letTimePass(cluster, 8 * ELECTION_TICKS);
    assertThat(cluster.raft(last).awaitedTerms()).isNull();
  }

  @Test
  void nodeWaitsAnElectionTimeoutBeforeItVotes() {
    long number = question();
    node.receive(reply(2, 5, number, "1,2,3"));
    node.receive(reply(3, 5, number, "1,2,3"));
    node.takeSent();
    node.receive(requestVote(3, 1, 6, at(9, 5)));
    assertThat(node.takeSent()).isEmpty();
  }

  @Test
  void twoSuchNodesCannotHelpEachOther() {
    node.receive(new RequestTerm(id(2), id(1), 2, 77));
    assertThat(sent(TermReply.class)).isEmpty();
  }

  @Test
  void nodeReportsItsTermOnceItIsSynced() {
    CoreNode other = CoreNode.of(2, 3, "1");
    other.slowDisk();
    other.timeout();
    other.takeSent();
    other.receive(new RequestTerm(id(1), id(2), 0, 77));
    assertThat(other.takeSent()).isEmpty();
    other.sync();
    assertThat(other.takeSent())
        .contains(new TermReply(id(2), id(1), 2, 77, List.copyOf(nodes("1,2,3")), Map.of()));
  }

  @Test
  void clusterOfOneRecoversByItself() {
    CoreNode alone = forgetful(1, 1, "1 2");
    alone.tick(1);
    assertThat(alone.raft().awaitedTerms()).isNull();
    alone.timeout();
    assertThat(alone.raft().leads()).isTrue();
    assertThat(alone.raft().term()).isEqualTo(3);
  }

  /// No other node needs to know the only voter's term. If this voter lost the term, it could lead
  /// it again and send other entries under the same ids.
  @Test
  void onlyVoterSendsNoUnsyncedEntry() {
    CoreNode alone = CoreNode.of(1, 1, "1:{1+~2-}");
    alone.slowDisk();
    alone.timeout();
    alone.sync();
    assertThat(alone.raft().leads()).isTrue();
    assertThat(alone.takeSent()).noneMatch(AppendEntries.class::isInstance);
    alone.sync();
    assertThat(alone.takeSent())
        .filteredOn(AppendEntries.class::isInstance)
        .containsExactly(append(1, 2, 2, at(1, 1), "2", 2));
  }

  @Test
  void onlyVoterLeadsAtOnceAfterARestart() {
    CoreNode alone = CoreNode.of(1, 1, "1:{1+~2-}");
    alone.tick(1);
    assertThat(alone.raft().leads()).isTrue();
  }

  /// The removed voter may still lead, and may rely on this node's timeout for its lease.
  @Test
  void lastVoterWaitsForItsTimeoutWhileItsLogHasAnotherOne() {
    CoreNode last = CoreNode.of(1, 2, "1:{1,2+~-} 1:{1+~-}");
    last.tick(1);
    assertThat(last.raft().leads()).isFalse();
    last.timeout();
    assertThat(last.raft().leads()).isTrue();
  }

  /// The number of node 1's request for terms.
  private long question() {
    node.takeSent();
    node.tick(Shorthand.HEARTBEAT_TICKS);
    List<RequestTerm> asked = sent(RequestTerm.class);
    assertThat(asked).extracting(Message::to).contains(id(2), id(3));
    return asked.getFirst().number();
  }

  private static TermReply reply(int from, long term, long number, String members) {
    return new TermReply(id(from), id(1), term, number, List.copyOf(nodes(members)), Map.of());
  }

  private <M extends Message> List<M> sent(Class<M> kind) {
    return node.takeSent().stream().filter(kind::isInstance).map(kind::cast).toList();
  }
}
