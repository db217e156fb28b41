package io.raftctl.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.NodeLog;
import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.DivergenceCheck;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.raft.repair.Damage;
import io.raftctl.raft.role.NodeRole;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The lines for the operator about changes of a node's status.
class StatusNoticesTest {
  private static final NodeId REJOINER = new NodeId("2");
  private static final Configuration FOUNDED =
      Configuration.of(List.of(new NodeId("1"), REJOINER, new NodeId("3")));
  private static final Configuration REJOINING = FOUNDED.rejoining(REJOINER, 7);
  private static final Configuration PROMOTED =
      MembershipChange.promotion(REJOINING, REJOINER).from(REJOINING);

  private final List<String> lines = new ArrayList<>();

  private final NodeListener listener =
      new NodeListener() {
        @Override
        public void begins(long incarnation) {}

        @Override
        public NodeLog log() {
          return line -> {
            lines.add(line);
          };
        }

        @Override
        public void membersChanged(Configuration members) {}

        @Override
        public void halted(String reason, Throwable cause) {}
      };

  private final StatusNotices notices =
      new StatusNotices(listener, listener.log(), new NodeCounters(NodeClock.SYSTEM), 7);

  private String aboutLostVote(String... awaited) {
    TreeSet<NodeId> nodes = new TreeSet<>();
    for (String id : awaited) {
      nodes.add(new NodeId(id));
    }
    notices.noticeAwaitedTerms(nodes);
    return lines.getLast();
  }

  @Test
  void onlyMemberThatLostItsVoteWaitsForNoOtherNode() {
    assertThat(aboutLostVote())
        .isEqualTo("its term and vote are lost: it takes no part in votes and commits yet");
    assertThat(aboutLostVote("2", "3")).contains("until nodes [2, 3] have reported their terms");
  }

  @Test
  void rejoinAndPromotionAreReported() {
    notices.notice(status(REJOINER, FOUNDED), status(REJOINER, REJOINING));
    notices.notice(status(REJOINER, REJOINING), status(REJOINER, PROMOTED));

    assertThat(lines)
        .containsExactly(
            "node 2 rejoins with a new data directory, as a learner",
            "node 2 has caught up, and is a voter again");
  }

  @Test
  void ownPromotionIsReportedIfItArrivesTogetherWithTheRejoin() {
    notices.notice(status(REJOINER, FOUNDED), status(REJOINER, PROMOTED));

    assertThat(lines).containsExactly("node 2 has caught up, and is a voter again");
  }

  @Test
  void rejoinOfAnEarlierDirectoryIsNotReported() {
    Configuration earlier = FOUNDED.rejoining(REJOINER, 6);
    Configuration promoted = MembershipChange.promotion(earlier, REJOINER).from(earlier);
    notices.notice(status(REJOINER, FOUNDED), status(REJOINER, earlier));
    notices.notice(status(REJOINER, earlier), status(REJOINER, promoted));

    assertThat(lines).isEmpty();
  }

  @Test
  void newMemberDoesNotReportAnEarlierRejoin() {
    NodeId added = new NodeId("4");
    notices.notice(status(added, Configuration.EMPTY), status(added, PROMOTED));

    assertThat(lines).isEmpty();
  }

  private static NodeStatus status(NodeId id, Configuration members) {
    return new NodeStatus(
        id,
        NodeRole.FOLLOWER,
        0,
        null,
        null,
        new NodeStatus.Log(1, 0, 0, 0, 0, 0),
        new NodeStatus.Obstacles(Damage.NONE, false, false, null),
        members,
        members,
        new TreeSet<>(),
        DivergenceCheck.NONE);
  }
}
