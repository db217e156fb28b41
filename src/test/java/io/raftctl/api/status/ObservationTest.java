package io.raftctl.api.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.status.Observation.Leader;
import io.raftctl.raft.role.NodeRole;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ObservationTest {
  @Test
  void leaderIsFollowedByAMajority() {
    Observation view = view(node("1", "leader", 2, "1"), node("2", "follower", 2, "1"));
    assertThat(view.leader()).contains(new Leader("1", 2));
  }

  @Test
  void leaderWithoutFollowersIsNotTheLeader() {
    Observation view =
        view(
            node("1", "leader", 2, "1"),
            node("2", "candidate", 3, null),
            node("3", "pre-candidate", 2, null));
    assertThat(view.leader()).isEmpty();
    assertThat(view.majorityIsConnected()).isTrue();
  }

  @Test
  void leaderWithCutLinksIsNotTheLeader() {
    Observation view =
        view(
            cut(node("1", "leader", 2, "1"), "1>2", "2>1", "1>3", "3>1"),
            node("2", "follower", 2, "1"),
            node("3", "follower", 2, "1"));
    assertThat(view.leader()).isEmpty();
  }

  @Test
  void newLeaderLeadsBeforeItsVotersKnowIt() {
    Observation view = view(node("1", "leader", 2, "1"), node("2", "follower", 2, null));
    assertThat(view.leader()).contains(new Leader("1", 2));
  }

  @Test
  void leaderOfTheLatestTermCounts() {
    SortedSet<String> voters = sorted("1", "2", "3");
    NodeReport deposed = node("1", "leader", 2, "1");
    NodeReport leader = node("2", "leader", 3, "2");
    assertThat(new Observation(voters, List.of(deposed, leader), sorted("3")).leader())
        .contains(new Leader("2", 3));
  }

  /// The leader may be too distant to answer in time.
  @Test
  void leaderWithoutAReportLeadsIfItsFollowersSaySo() {
    NodeReport follower = node("1", "follower", 2, "2");
    SortedSet<String> voters = sorted("1", "2", "3");
    assertThat(new Observation(voters, List.of(follower), sorted("2", "3")).leader())
        .contains(new Leader("2", 2));
    assertThat(new Observation(voters, List.of(follower), sorted("3")).leader())
        .as("2 is not running")
        .isEmpty();
    assertThat(new Observation(voters, List.of(cut(follower, "2>1")), sorted("2", "3")).leader())
        .as("no message of node 2 reaches node 1")
        .isEmpty();
  }

  /// It would step down within an election timeout if it had no majority.
  @Test
  void leaderLeadsFollowersWithoutAReport() {
    NodeReport leader = node("1", "leader", 2, "1");
    SortedSet<String> voters = sorted("1", "2", "3");
    assertThat(new Observation(voters, List.of(leader), sorted("2", "3")).leader()).isPresent();
    assertThat(
            new Observation(voters, List.of(cut(leader, "1>2", "3>1")), sorted("2", "3")).leader())
        .isEmpty();
  }

  @Test
  void linkIsCutIfOneDirectionIsCut() {
    Observation view = view(node("1", "leader", 2, "1"), cut(node("2", "follower", 2, "1"), "2>1"));
    assertThat(view.leader()).isEmpty();
  }

  @Test
  void leaderThatDoesNotRunIsNotTheLeader() {
    Observation view = view(node("2", "follower", 2, "1"), node("3", "follower", 2, "1"));
    assertThat(view.leader()).isEmpty();
    assertThat(view.majorityIsConnected()).isTrue();
  }

  @Test
  void minorityIsNotAConnectedMajority() {
    assertThat(view(node("1", "leader", 2, "1")).majorityIsConnected()).isFalse();
  }

  @Test
  void clusterConvergesOnTheSameLog() {
    Observation even = view(node("1", "leader", 2, "1"), node("2", "follower", 2, "1"));
    assertThat(even.converged(Set.of("1", "2"))).isTrue();
    assertThat(even.converged(Set.of("1", "2", "3"))).as("3 runs and did not answer").isFalse();
    NodeReport behind =
        new NodeReport(
            "2", NodeRole.FOLLOWER, 2, "1", 6, 6, 7, 2, false, Set.of(), NodeReport.Details.NONE);
    assertThat(view(node("1", "leader", 2, "1"), behind).converged(Set.of("1", "2"))).isFalse();
  }

  @Test
  void nodesHaveCaughtUpAtTheIndex() {
    NodeReport leader = node("1", "leader", 2, "1");
    NodeReport behind =
        new NodeReport(
            "2", NodeRole.FOLLOWER, 2, "1", 6, 6, 7, 2, false, Set.of(), NodeReport.Details.NONE);
    assertThat(view(leader, behind).caughtUp(Set.of("1", "2"), 6)).isTrue();
    assertThat(view(leader, behind).caughtUp(Set.of("1", "2"), 7)).isFalse();
    assertThat(view(leader, behind).caughtUp(Set.of("1", "2", "3"), 6)).as("no answer").isFalse();
    NodeReport elsewhere =
        new NodeReport(
            "3", NodeRole.CANDIDATE, 3, null, 7, 7, 7, 2, false, Set.of(), NodeReport.Details.NONE);
    assertThat(view(leader, behind, elsewhere).caughtUp(Set.of("3"), 6)).as("new term").isFalse();
    assertThat(view(behind).caughtUp(Set.of("2"), 6)).as("nobody leads").isFalse();
  }

  /// During writes the leader's log is nearly always longer than the others.
  @Test
  void convergenceIsReachedUnderSteadyWrites() {
    Convergence convergence = new Convergence();
    assertThat(convergence.reached(writing(100, 90), Set.of("1", "2"))).isFalse();
    assertThat(convergence.reached(writing(109, 99), Set.of("1", "2"))).isFalse();
    assertThat(convergence.reached(writing(110, 100), Set.of("1", "2", "3"))).isFalse();
    assertThat(convergence.reached(writing(110, 100), Set.of("1", "2"))).isTrue();
    assertThat(convergence.index()).isEqualTo(100);
  }

  private static Observation writing(long leader, long follower) {
    return view(
        new NodeReport(
            "1",
            NodeRole.LEADER,
            2,
            "1",
            leader,
            leader,
            leader,
            2,
            false,
            Set.of(),
            NodeReport.Details.NONE),
        new NodeReport(
            "2",
            NodeRole.FOLLOWER,
            2,
            "1",
            follower,
            follower,
            leader,
            2,
            false,
            Set.of(),
            NodeReport.Details.NONE));
  }

  @Test
  void convergenceWithANewLeaderNeedsItsEntries() {
    Convergence convergence = new Convergence();
    assertThat(convergence.reached(writing(100, 90), Set.of())).isFalse();
    assertThat(convergence.reached(view(node("2", "follower", 3, "3")), Set.of())).isFalse();
    Observation next = view(node("3", "leader", 3, "3"), node("2", "follower", 3, "3"));
    assertThat(convergence.reached(next, Set.of())).isTrue();
    assertThat(convergence.term()).isEqualTo(3);
    assertThat(convergence.index()).isEqualTo(7);
  }

  @Test
  void learnersDoNotCountForTheMajority() {
    NodeReport leader = node("1", "leader", 2, "1");
    NodeReport learner = node("4", "learner", 2, "1");
    assertThat(view(leader, learner).leader()).as("one vote of three").isEmpty();
    assertThat(view(leader, learner).majorityIsConnected()).isFalse();
    NodeReport voter = node("2", "follower", 2, "1");
    assertThat(view(leader, learner, voter).leader()).isPresent();
    Observation four = new Observation(sorted("1", "2", "4", "5"), List.of(leader, voter));
    assertThat(four.voters()).hasSize(4);
    assertThat(four.leader()).as("two votes of four").isEmpty();
  }

  @Test
  void learnerDoesNotConnectAMajority() {
    Observation view =
        view(
            cut(node("1", "follower", 2, null), "1>2", "1>3"),
            cut(node("2", "follower", 2, null), "2>3"),
            node("3", "follower", 2, null),
            node("4", "learner", 2, null));
    assertThat(view.majorityIsConnected()).isFalse();
  }

  @Test
  void removedLeaderLeadsWhileAMajorityFollowsIt() {
    NodeReport leaving = node("9", "leader", 2, "9");
    assertThat(view(leaving, node("1", "follower", 2, "9")).leader()).isEmpty();
    assertThat(view(leaving, node("1", "follower", 2, "9"), node("2", "follower", 2, "9")).leader())
        .contains(new Leader("9", 2));
  }

  private static Observation view(NodeReport... nodes) {
    return new Observation(sorted("1", "2", "3"), List.of(nodes));
  }

  private static SortedSet<String> sorted(String... ids) {
    return new TreeSet<>(List.of(ids));
  }

  private static NodeReport node(String id, String role, long term, String leader) {
    return new NodeReport(
        id, NodeRole.of(role), term, leader, 7, 7, 7, 2, false, Set.of(), NodeReport.Details.NONE);
  }

  private static NodeReport cut(NodeReport node, String... links) {
    return new NodeReport(
        node.id(),
        node.role(),
        node.term(),
        node.leader(),
        7,
        7,
        7,
        2,
        false,
        Set.of(links),
        NodeReport.Details.NONE);
  }
}
