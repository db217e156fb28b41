package io.raftctl.raft;

import static io.raftctl.raft.kit.Shorthand.ELECTION_TICKS;
import static io.raftctl.raft.kit.Shorthand.HEARTBEAT_TICKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.raft.kit.CoreNode;
import io.raftctl.raft.role.NodeRole;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Followers learn that the connection to their leader has failed.
class RaftFailoverTest {
  private static final int SOON_TICKS = ELECTION_TICKS + 2;

  private static CoreCluster ledByNodeOne(RaftConfig.Features features, int nodes) {
    CoreCluster cluster = new CoreCluster(features, nodes);
    cluster.campaign(1);
    cluster.heartbeat(1);
    cluster.deliverAll();
    return cluster;
  }

  private static void loseConnections(CoreCluster cluster, CoreNode to) {
    running(cluster).forEach(node -> node.step(new Input.Unreachable(to.id)));
  }

  private static List<CoreNode> running(CoreCluster cluster) {
    return cluster.nodes().stream().filter(CoreNode::up).toList();
  }

  private static void pass(CoreCluster cluster, int ticks) {
    for (int tick = 0; tick < ticks; tick++) {
      for (CoreNode node : running(cluster)) {
        cluster.tick(Integer.parseInt(node.id.value()), 1);
      }
      cluster.deliverAll();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void eachCrashedLeaderIsReplacedSoonAfterTheShortestTimeout(int nodes) {
    CoreCluster cluster = ledByNodeOne(RaftConfig.Features.DEFAULT, nodes);
    CoreNode leader = cluster.node(1);
    for (int round = 0; round < 20; round++) {
      int number = Integer.parseInt(leader.id.value());
      cluster.heartbeat(number);
      cluster.deliverAll();
      cluster.crash(number);
      loseConnections(cluster, leader);

      pass(cluster, SOON_TICKS);

      List<CoreNode> leaders = running(cluster).stream().filter(it -> it.raft().leads()).toList();
      assertThat(leaders).as("the leaders of round %d", round).hasSize(1);
      leader = leaders.getFirst();
      cluster.restart(number);
      pass(cluster, ELECTION_TICKS - 1);
    }
  }

  /// The leader may still be running, and answer reads by its lease.
  @Test
  void noFollowerCampaignsBeforeTheShortestTimeout() {
    CoreCluster cluster = ledByNodeOne(RaftConfig.Features.DEFAULT, 3);
    cluster.cut("1 | 2 3");
    loseConnections(cluster, cluster.node(1));

    pass(cluster, ELECTION_TICKS - 1);

    assertThat(List.of(cluster.raft(2).role(), cluster.raft(3).role()))
        .containsOnly(NodeRole.FOLLOWER);
  }

  /// The follower whose turn comes first may be down too.
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5})
  void repeatedFailuresDoNotDelayTheElection(int alsoDown) {
    CoreCluster cluster = ledByNodeOne(RaftConfig.Features.DEFAULT, 5);
    cluster.crash(1);
    cluster.crash(alsoDown);

    for (int tick = 0; tick < SOON_TICKS + HEARTBEAT_TICKS; tick++) {
      loseConnections(cluster, cluster.node(1));
      pass(cluster, 1);
    }

    assertThat(running(cluster)).anyMatch(node -> node.raft().leads());
  }

  @Test
  void leaderStaysIfItsMessagesStillArrive() {
    CoreCluster cluster = ledByNodeOne(RaftConfig.Features.DEFAULT, 3);

    for (int tick = 0; tick < 5 * ELECTION_TICKS; tick++) {
      loseConnections(cluster, cluster.node(1));
      pass(cluster, 1);
    }

    assertThat(cluster.raft(1).leads()).isTrue();
    assertThat(cluster.raft(1).term()).isOne();
  }

  @Test
  void timeoutsStayRandomWithoutPreVote() {
    CoreCluster cluster = ledByNodeOne(RaftConfig.Features.PAPER, 7);
    List<Long> before = timeouts(cluster);

    loseConnections(cluster, cluster.node(1));

    assertThat(timeouts(cluster)).isEqualTo(before);
  }

  private static List<Long> timeouts(CoreCluster cluster) {
    return cluster.nodes().stream().map(node -> node.raft().ticksToTimeout()).toList();
  }
}
