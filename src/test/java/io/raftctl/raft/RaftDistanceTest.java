package io.raftctl.raft;

import static io.raftctl.raft.kit.Shorthand.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.raft.kit.CoreNode;
import io.raftctl.raft.kit.Shorthand;
import io.raftctl.raft.role.NodeRole;
import io.raftctl.testing.Depth;
import io.raftctl.testing.LongRun;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clusters in which a round trip may take longer than the shortest election timeout.
class RaftDistanceTest {
  private record DelayedMessage(long arrives, Message message) {}

  private final Deque<DelayedMessage> delayed = new ArrayDeque<>();
  private long now;

  /// Lets time pass at all nodes. Each message takes half of a round trip.
  private void pass(CoreCluster cluster, int ticks, int roundTripTicks) {
    for (int tick = 0; tick < ticks; tick++) {
      now++;
      for (CoreNode node : cluster.nodes()) {
        if (node.up()) {
          node.step(new Input.Clock(1_000 * now));
          cluster.tick(Integer.parseInt(node.id.value()), 1);
        }
      }
      cluster
          .take(_ -> true)
          .forEach(it -> delayed.add(new DelayedMessage(now + roundTripTicks / 2, it)));
      while (!delayed.isEmpty() && delayed.getFirst().arrives <= now) {
        Message message = delayed.removeFirst().message;
        if (cluster.node(message.to()).up()) {
          cluster.deliver(message);
        }
      }
    }
  }

  private static void measure(CoreCluster cluster, int roundTripTicks) {
    for (CoreNode node : cluster.nodes()) {
      TreeMap<NodeId, Long> roundTrips = new TreeMap<>();
      cluster.nodes().forEach(peer -> roundTrips.put(peer.id, 1_000L * roundTripTicks));
      roundTrips.remove(node.id);
      node.step(new Input.RoundTrips(roundTrips));
    }
  }

  private static CoreNode leader(CoreCluster cluster) {
    return cluster.nodes().stream()
        .filter(node -> node.up() && node.raft().leads())
        .max((one, other) -> Long.compare(one.raft().term(), other.raft().term()))
        .orElseThrow(() -> new AssertionError("nobody leads"));
  }

  /// An election timeout has ten ticks. If it is 300 ms, 14 ticks are 420 ms.
  @ParameterizedTest
  @ValueSource(ints = {2, 6, 10, 14})
  @LongRun
  void distantLeaderStays(int roundTripTicks) {
    for (int nodes : new int[] {3, 5}) {
      CoreCluster cluster = new CoreCluster(RaftConfig.Features.DEFAULT, nodes);
      delayed.clear();
      measure(cluster, roundTripTicks);
      pass(cluster, 400, roundTripTicks);
      long term = leader(cluster).raft().term();
      pass(cluster, Depth.count(500, 2_000), roundTripTicks);
      assertThat(leader(cluster).raft().term()).isEqualTo(term);
    }
  }

  /// Before the first connections no round trip is known.
  @Test
  void leaderStaysAlthoughRoundTripsWereUnknownAtFirst() {
    CoreCluster cluster = new CoreCluster(RaftConfig.Features.DEFAULT, 3);
    pass(cluster, 30, 14);
    measure(cluster, 14);
    pass(cluster, 300, 14);
    long term = leader(cluster).raft().term();
    pass(cluster, 1_000, 14);
    assertThat(leader(cluster).raft().term()).isEqualTo(term);
  }

  /// The lease of its leader may depend on that.
  @Test
  void followerDoesNotCampaignWhileItIgnoresCandidates() {
    CoreCluster cluster = new CoreCluster(RaftConfig.Features.DEFAULT, 3);
    cluster.campaign(1);
    TreeMap<NodeId, Long> roundTrips = new TreeMap<>();
    roundTrips.put(id(1), 14_000L);
    cluster.node(2).step(new Input.RoundTrips(roundTrips));
    // Without node 3, a majority is far away. So later timeouts are longer than the running one.
    cluster.change(1, "1,2", "");
    cluster.deliver(CoreCluster.every(Message.AppendEntries.class));
    assertThat(cluster.raft(2).members().voters()).containsExactly(id(1), id(2));
    measure(cluster, 0);
    cluster.tick(2, Shorthand.ELECTION_TICKS - 1);
    assertThat(cluster.raft(2).role()).isEqualTo(NodeRole.FOLLOWER);
  }

  /// A long round trip may have been measured at a busy moment.
  @Test
  void shorterRoundTripsShortenTheTimeout() {
    CoreCluster cluster = new CoreCluster(RaftConfig.Features.DEFAULT, 3);
    measure(cluster, 14);
    measure(cluster, 0);
    cluster.tick(2, 2 * Shorthand.ELECTION_TICKS);
    assertThat(cluster.raft(2).role()).isEqualTo(NodeRole.PRE_CANDIDATE);
  }

  /// Four of five nodes are near each other, and are a majority without the fifth.
  @Test
  void oneDistantNodeDoesNotDelayTheOthers() {
    CoreCluster cluster = new CoreCluster(RaftConfig.Features.DEFAULT, 5);
    TreeMap<NodeId, Long> roundTrips = new TreeMap<>();
    roundTrips.put(id(5), 14_000L);
    cluster.node(2).step(new Input.RoundTrips(roundTrips));
    cluster.tick(2, 2 * Shorthand.ELECTION_TICKS);
    assertThat(cluster.raft(2).role()).isEqualTo(NodeRole.PRE_CANDIDATE);
  }

  @Test
  void changeOfVotersWaitsForDistantAnswers() {
    CoreCluster cluster =
        new CoreCluster(RaftConfig.Features.DEFAULT, RaftConfig.Limits.DEFAULT, 3, 4);
    measure(cluster, 14);
    pass(cluster, 400, 14);
    CoreNode leader = leader(cluster);
    int number = Integer.parseInt(leader.id.value());
    int leaves = number % 3 + 1;
    int stays = (number + 1) % 3 + 1;
    long ticket = cluster.requestChange(number, number + "," + stays, "");
    pass(cluster, 200, 14);
    assertThat(leader.accepted).containsKey(ticket);
    assertThat(cluster.raft(number).committedMembers().votes(id(leaves))).isFalse();
  }

  /// While clients write, a distant node always lacks the entries of the last round trip. Here they
  /// have more than 1 MiB.
  @Test
  void distantNodeJoinsWhileClientsWrite() {
    int roundTripTicks = 14;
    CoreCluster cluster =
        new CoreCluster(RaftConfig.Features.DEFAULT, RaftConfig.Limits.DEFAULT, 3, 4);
    cluster.campaign(1);
    TreeMap<NodeId, Long> roundTrips = new TreeMap<>();
    roundTrips.put(id(4), 1_000L * roundTripTicks);
    cluster.node(1).step(new Input.RoundTrips(roundTrips));
    cluster.join(1, "1,2,3", "4");
    String command = "x".repeat(100 << 10);
    for (int tick = 0; tick < 20 * roundTripTicks && !cluster.raft(1).members().votes(id(4)); ) {
      tick++;
      now++;
      cluster.tick(1, 1);
      cluster.propose(1, command);
      while (!delayed.isEmpty() && delayed.getFirst().arrives <= now) {
        cluster.deliver(delayed.removeFirst().message);
      }
      while (!cluster.wire().isEmpty()) {
        cluster
            .take(CoreCluster.to(4).or(CoreCluster.sentBy(4)))
            .forEach(it -> delayed.add(new DelayedMessage(now + roundTripTicks / 2, it)));
        cluster.deliver(_ -> true);
      }
    }
    assertThat(cluster.raft(1).members().votes(id(4))).isTrue();
  }

  @Test
  void leadershipIsTransferredToADistantNode() {
    CoreCluster cluster = new CoreCluster(RaftConfig.Features.DEFAULT, 3);
    measure(cluster, 14);
    pass(cluster, 400, 14);
    CoreNode leader = leader(cluster);
    int number = Integer.parseInt(leader.id.value());
    long ticket = cluster.transfer(number, number % 3 + 1);
    pass(cluster, 200, 14);
    assertThat(leader.transferred).containsKey(ticket);
  }

  /// The first follower's election must end before the second one starts its own.
  @ParameterizedTest
  @ValueSource(ints = {2, 6, 10, 14})
  void killedDistantLeaderIsReplacedInOneElection(int roundTripTicks) {
    CoreCluster cluster = new CoreCluster(RaftConfig.Features.DEFAULT, 3);
    measure(cluster, roundTripTicks);
    pass(cluster, 200, roundTripTicks);
    CoreNode killed = leader(cluster);
    long term = killed.raft().term();

    cluster.crash(Integer.parseInt(killed.id.value()));
    pass(cluster, roundTripTicks / 2, roundTripTicks);
    cluster.nodes().stream()
        .filter(CoreNode::up)
        .forEach(node -> node.step(new Input.Unreachable(killed.id)));
    pass(cluster, 200, roundTripTicks);

    assertThat(leader(cluster).raft().term()).isEqualTo(term + 1);
  }
}
