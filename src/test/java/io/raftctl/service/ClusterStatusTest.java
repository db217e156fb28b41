package io.raftctl.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.proto.v1.StatusReply;
import io.raftctl.raft.NodeId;
import io.raftctl.service.PeerAdmin.StatusAnswer;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// A view of the cluster follows from the status of its nodes.
class ClusterStatusTest {
  private static final Map<NodeId, Address> MEMBERS =
      new TreeMap<>(
          Map.of(
              new NodeId("1"), new Address("127.0.0.1", 8081),
              new NodeId("2"), new Address("127.0.0.1", 8082),
              new NodeId("3"), new Address("127.0.0.1", 8083)));

  private static StatusReply.Builder node(String id, String role, long term, String leader) {
    return StatusReply.newBuilder().setId(id).setRole(role).setTerm(term).setLeader(leader);
  }

  private static ClusterStatus view(Set<NodeId> silent, StatusReply.Builder... nodes) {
    Map<NodeId, StatusReply> replies = new TreeMap<>();
    for (StatusReply.Builder node : nodes) {
      replies.put(new NodeId(node.getId()), node.build());
    }
    return ClusterStatus.of("test", MEMBERS, MEMBERS.keySet(), replies, silent);
  }

  @Test
  void termIsThatOfTheLeader() {
    ClusterStatus view =
        view(
            Set.of(),
            node("1", "candidate", 6, ""),
            node("2", "leader", 4, "2"),
            node("3", "follower", 4, "2"));
    assertThat(view.leader()).isEqualTo(new NodeId("2"));
    assertThat(view.term()).isEqualTo(4);
  }

  @Test
  void termWithoutALeaderIsTheHighest() {
    ClusterStatus view =
        view(
            Set.of(),
            node("1", "leader", 4, "1").setBlocked(true),
            node("2", "follower", 4, "1"),
            node("3", "candidate", 6, ""));
    assertThat(view.leader()).isNull();
    assertThat(view.term()).isEqualTo(6);
  }

  @Test
  void leaderNeedsLinksToAMajority() {
    StatusReply.Builder leader = node("1", "leader", 4, "1").addBlockedLinks("1>2");
    StatusReply.Builder follower = node("2", "follower", 4, "1");
    assertThat(view(Set.of(), leader, follower).leader()).isNull();
    assertThat(view(Set.of(), leader, follower, node("3", "follower", 4, "1")).leader())
        .isEqualTo(new NodeId("1"));
  }

  @Test
  void silentNodesMayRun() {
    StatusReply.Builder follower = node("1", "follower", 4, "2");
    assertThat(view(Set.of(new NodeId("2")), follower).leader()).isEqualTo(new NodeId("2"));
    assertThat(view(Set.of(new NodeId("3")), follower).leader()).as("2 is not running").isNull();
  }

  @Test
  void lagCountsCommittedEntriesThatANodeHasNotApplied() {
    ClusterStatus view =
        view(
            Set.of(),
            node("1", "leader", 4, "1").setCommitIndex(10).setAppliedIndex(10),
            node("2", "follower", 4, "1").setCommitIndex(12).setAppliedIndex(7));
    assertThat(view.rows()).extracting(ClusterStatus.Row::lag).containsExactly(2L, 5L, 0L);
    assertThat(view.rows().get(2).status()).isNull();
  }

  /// The view of node 1 while it still loads its data.
  private static ClusterStatus viewOfStartingNode(Function<NodeId, StatusAnswer> peers) {
    NodeId self = new NodeId("1");
    MessageCounts traffic = new MessageCounts();
    ServedNode served =
        new ServedNode(
            "test",
            self,
            new TreeMap<>(MEMBERS),
            new NodeGate(self),
            new FaultControl(
                self, MEMBERS.keySet(), false, new LinkFaults(self), null, null, traffic),
            traffic,
            new MembersWatch(),
            null,
            null,
            () -> MemberAttributes.NONE);
    return ClusterStatus.ask(served, peers);
  }

  private static StatusAnswer answer(StatusReply.Builder node) {
    return new StatusAnswer(node.build(), false);
  }

  @Test
  void nodeThatLoadsItsDataSeesTheLeader() {
    ClusterStatus view =
        viewOfStartingNode(
            peer -> {
              String role = peer.value().equals("2") ? "leader" : "follower";
              return answer(node(peer.value(), role, 4, "2"));
            });
    assertThat(view.leader()).isEqualTo(new NodeId("2"));
  }

  /// Node 2 follows the silent node 3 at first, and leads once node 3 has not answered in time.
  @Test
  void silentLeaderIsNotNamedIfTheOthersHaveReplacedIt() {
    AtomicInteger asked = new AtomicInteger();
    ClusterStatus view =
        viewOfStartingNode(
            peer -> {
              if (peer.value().equals("3")) {
                return new StatusAnswer(null, true);
              }
              return answer(
                  asked.incrementAndGet() == 1
                      ? node("2", "follower", 4, "3")
                      : node("2", "leader", 5, "2"));
            });
    assertThat(view.leader()).isEqualTo(new NodeId("2"));
    assertThat(asked).hasValue(2);
  }
}
