package io.raftctl.raft;

import static io.raftctl.raft.kit.Shorthand.heartbeat;
import static io.raftctl.raft.kit.Shorthand.id;
import static io.raftctl.raft.kit.Shorthand.requestVote;
import static io.raftctl.raft.kit.Shorthand.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.kit.CoreNode;
import io.raftctl.raft.role.NodeRole;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Possible mistakes with pre-votes (thesis §9.6): a pre-vote is not binding, so it must not count
/// as a vote, change one, or be used after its request has ended. [RaftThesisTest] shows the
/// purpose of pre-votes.
class RaftPreVoteHazardTest {
  private final CoreNode node = CoreNode.of(1, 3, new RaftConfig.Features(true, false), "");

  @BeforeEach
  void voteFor2InTerm2() {
    node.receive(requestVote(2, 1, 2, EntryId.NONE));
    assertThat(node.takeSent()).containsExactly(vote(1, 2, 2, true));
  }

  private static Message.PreVoteReply preVote(int from, long term, long askedTerm) {
    return new Message.PreVoteReply(id(from), id(1), term, askedTerm, true);
  }

  private void refusesARivalOfTheSameTerm() {
    node.takeSent();
    node.receive(requestVote(3, 1, 2, EntryId.NONE));
    assertThat(node.takeSent()).containsExactly(vote(1, 3, 2, false));
  }

  @Test
  void grantingAPreVoteKeepsTheVote() {
    node.receive(new Message.RequestPreVote(id(3), id(1), 2, EntryId.NONE));
    assertThat(node.takeSent()).containsExactly(new Message.PreVoteReply(id(1), id(3), 2, 2, true));
    refusesARivalOfTheSameTerm();
  }

  @Test
  void requestingPreVotesKeepsTheVote() {
    node.timeout();
    assertThat(node.raft().role()).isEqualTo(NodeRole.PRE_CANDIDATE);
    node.receive(heartbeat(2, 1, 2, 1, 0));
    refusesARivalOfTheSameTerm();
    node.crash();
    node.restart();
    refusesARivalOfTheSameTerm();
  }

  /// canonical/raft#196: a pre-vote that came twice, or late, was counted as a vote.
  @Test
  void repeatedPreVoteIsNoVote() {
    node.timeout();
    node.receive(preVote(2, 2, 2));
    assertThat(node.raft().role()).isEqualTo(NodeRole.CANDIDATE);
    node.receive(preVote(2, 2, 2));
    node.receive(preVote(3, 2, 2));
    node.receive(preVote(3, 3, 3));
    assertThat(node.raft().role()).isEqualTo(NodeRole.CANDIDATE);
  }

  @Test
  void preVoteForAnEarlierTermDoesNotCount() {
    node.timeout();
    node.receive(vote(3, 1, 5, false));
    node.timeout();
    assertThat(node.raft().role()).isEqualTo(NodeRole.PRE_CANDIDATE);
    node.receive(preVote(2, 2, 2));
    assertThat(node.raft().role()).isEqualTo(NodeRole.PRE_CANDIDATE);
    assertThat(node.raft().term()).isEqualTo(5);
    node.receive(preVote(2, 5, 5));
    assertThat(node.raft().term()).isEqualTo(6);
  }
}
