package io.raftctl.service.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.api.BlockedLinks;
import io.raftctl.api.status.ClusterStatus;
import io.raftctl.api.status.NodeReport;
import io.raftctl.api.status.Observation;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.role.NodeRole;
import io.raftctl.server.TestNodes;
import io.raftctl.service.Admission;
import io.raftctl.service.Background;
import io.raftctl.service.Blocking;
import io.raftctl.service.admin.Peers.StatusAnswer;
import io.raftctl.transport.Link;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A view of the cluster follows from the status of its nodes.
class ClusterStatusTest {
  private static final Map<NodeId, Address> MEMBERS =
      new TreeMap<>(
          Map.of(
              new NodeId("1"), new Address("127.0.0.1", 8081),
              new NodeId("2"), new Address("127.0.0.1", 8082),
              new NodeId("3"), new Address("127.0.0.1", 8083)));

  private static NodeReport node(String id, String role, long term, String leader, String... cut) {
    List<String> links = List.of(cut);
    return new NodeReport(
        id,
        NodeRole.of(role),
        term,
        leader.isEmpty() ? null : leader,
        0,
        0,
        0,
        0,
        links.contains("all"),
        Set.copyOf(links),
        NodeReport.Details.NONE);
  }

  private static ClusterStatus view(Set<String> silent, NodeReport... nodes) {
    Map<String, String> addresses = new TreeMap<>();
    MEMBERS.forEach((node, address) -> addresses.put(node.value(), address.toString()));
    Observation seen =
        new Observation(new TreeSet<>(addresses.keySet()), List.of(nodes), new TreeSet<>(silent));
    return ClusterStatus.of("test", addresses, seen);
  }

  @Test
  void termIsThatOfTheLeader() {
    ClusterStatus view =
        view(
            Set.of(),
            node("1", "candidate", 6, ""),
            node("2", "leader", 4, "2"),
            node("3", "follower", 4, "2"));
    assertThat(view.leader()).isEqualTo("2");
    assertThat(view.term()).isEqualTo(4);
  }

  @Test
  void termWithoutALeaderIsTheHighest() {
    ClusterStatus view =
        view(
            Set.of(),
            node("1", "leader", 4, "1", "all"),
            node("2", "follower", 4, "1"),
            node("3", "candidate", 6, ""));
    assertThat(view.leader()).isNull();
    assertThat(view.term()).isEqualTo(6);
  }

  @Test
  void leaderNeedsLinksToAMajority() {
    NodeReport leader = node("1", "leader", 4, "1", "1>2");
    NodeReport follower = node("2", "follower", 4, "1");
    assertThat(view(Set.of(), leader, follower).leader()).isNull();
    assertThat(view(Set.of(), leader, follower, node("3", "follower", 4, "1")).leader())
        .isEqualTo("1");
  }

  @Test
  void silentNodesMayRun() {
    NodeReport follower = node("1", "follower", 4, "2");
    assertThat(view(Set.of("2"), follower).leader()).isEqualTo("2");
    assertThat(view(Set.of("3"), follower).leader()).as("2 is not running").isNull();
  }

  @Test
  void lagCountsCommittedEntriesThatANodeHasNotApplied() {
    ClusterStatus view =
        view(
            Set.of(),
            new NodeReport(
                "1",
                NodeRole.LEADER,
                4,
                "1",
                10,
                10,
                12,
                4,
                false,
                Set.of(),
                NodeReport.Details.NONE),
            new NodeReport(
                "2",
                NodeRole.FOLLOWER,
                4,
                "1",
                12,
                7,
                12,
                4,
                false,
                Set.of(),
                NodeReport.Details.NONE));
    assertThat(view.nodes()).extracting(ClusterStatus.Row::lag).containsExactly(2L, 5L, 0L);
    assertThat(view.nodes().get(2).report()).isNull();
  }

  /// The view of node 1 while it still loads its data.
  private static ClusterStatus viewOfStartingNode(Function<NodeId, StatusAnswer> peers) {
    NodeId self = new NodeId("1");
    LocalMember served =
        LocalMember.withoutPort(
            "test", new TreeMap<>(MEMBERS), TestNodes.starting(self), null, List::of);
    Peers others =
        new Peers() {
          @Override
          public CompletableFuture<?> introduce(Address member, Address own, long incarnation) {
            throw new UnsupportedOperationException();
          }

          @Override
          public CompletableFuture<StatusAnswer> status(NodeId node) {
            return Blocking.start(() -> peers.apply(node));
          }

          @Override
          public BlockedLinks changeLinks(NodeId node, @Nullable Link link, boolean cuts) {
            throw new AssertionError("a view changes nothing");
          }

          @Override
          public CompletableFuture<?> changeMembers(
              NodeId leader, MemberRequest change, long incarnation) {
            throw new AssertionError("a view changes nothing");
          }
        };
    Background atOnce =
        new Background() {
          @Override
          public long nanos() {
            return 0;
          }

          @Override
          public void after(Duration delay, Runnable action) {
            action.run();
          }
        };
    Admission admission = new Admission(served.node(), served.members(), null, 1, 1);
    return new AdminService(served, admission, others, atOnce).cluster().join();
  }

  private static StatusAnswer answer(NodeReport node) {
    return new StatusAnswer(node, false);
  }

  @Test
  void nodeThatLoadsItsDataSeesTheLeader() {
    ClusterStatus view =
        viewOfStartingNode(peer -> {
          String role = peer.value().equals("2") ? "leader" : "follower";
          return answer(node(peer.value(), role, 4, "2"));
        });
    assertThat(view.leader()).isEqualTo("2");
  }

  /// Node 2 follows the silent node 3 at first, and leads once node 3 has not answered in time.
  @Test
  void silentLeaderIsNotNamedIfTheOthersHaveReplacedIt() {
    AtomicInteger asked = new AtomicInteger();
    ClusterStatus view =
        viewOfStartingNode(peer -> {
          if (peer.value().equals("3")) {
            return new StatusAnswer(null, true);
          }
          return answer(
              asked.incrementAndGet() == 1
                  ? node("2", "follower", 4, "3")
                  : node("2", "leader", 5, "2"));
        });
    assertThat(view.leader()).isEqualTo("2");
    assertThat(asked).hasValue(2);
  }
}
