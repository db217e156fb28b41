package io.raftctl.service.peers;

import static io.raftctl.raft.kit.Shorthand.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.RefusalKind;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// When an empty node may bootstrap a cluster.
class BootstrapTest extends PeeringFixture {
  @Nested
  class FoundingWithAll {
    FoundingWithAll() {
      runWith(EMPTY, 31, false);
    }

    @Test
    void waitsUntilEachPeerHasAnswered() {
      assertThat(one.node.isFoundingBlocked).isTrue();
      answers(empty(2));
      peering.contacted(id(3), null);
      one.passSeconds(3);
      assertThat(one.node.isFoundingBlocked).isTrue();
      assertThat(peering.conflicts())
          .singleElement()
          .asString()
          .contains("waits for node 3 at node-3:1", "--bootstrap-majority")
          .doesNotContain("node 2");

      peering.contacted(id(2), null);
      answers(empty(3));
      assertThat(one.node.isFoundingBlocked).isFalse();
    }

    @Test
    void peerWithDataIsAwaitedAfterItHasStopped() {
      answers(empty(2));
      answers(empty(3));
      answers(greeting(3, 33, EMPTY.withIdentity(ClusterIdentity.unfounded(5)), false));
      peering.contacted(id(3), null);
      assertThat(one.node.isFoundingBlocked).isTrue();
    }

    @Test
    void anotherNodeAtThePeersAddressDoesNotCount() {
      answers(empty(2));
      refuses(3, empty(2), RefusalKind.OTHER);
      assertThat(one.node.isFoundingBlocked).isTrue();
    }

    @Test
    void restoredNodeNeedsOnlyAMajority() {
      runWith(EMPTY.withIdentity(ClusterIdentity.unfounded(5)), 31, false);
      assertThat(one.node.isFoundingBlocked).isFalse();
    }
  }

  @Nested
  class FoundingWithAMajority {
    FoundingWithAMajority() {
      one = new PeeredNode("test", "1", List.of("2", "3"), true);
      peering = one.peering;
      runWith(EMPTY, 31, false);
    }

    @Test
    void waitsForAPeerThatLoadsItsData() {
      answers(
          new Greeting(
              "test", id(2), null, NodeIncarnation.UNKNOWN, FormatVersion.NEWEST, 5, null));
      assertThat(one.node.isFoundingBlocked).isTrue();
      one.passSeconds(3);
      assertThat(peering.conflicts()).singleElement().asString().endsWith("still loading its data");
      answers(empty(2));
      assertThat(one.node.isFoundingBlocked).isFalse();
      assertThat(peering.conflicts()).isEmpty();
    }

    @Test
    void proofOfALostDiskOutlastsItsPeer() {
      answers(member(2));
      peering.contacted(id(2), null);
      one.passSeconds(3);
      assertThat(one.node.isFoundingBlocked).isTrue();
      assertThat(peering.conflicts())
          .containsExactly(
              "does not bootstrap a cluster, because node 2 at node-2:1 knows this node with"
                  + " another data directory");
    }

    @Test
    void leavesTheFoundingToARestoredPeerWhileThatAnswers() {
      answers(greeting(2, 32, EMPTY.withIdentity(ClusterIdentity.unfounded(5)), false));
      assertThat(one.node.isFoundingBlocked).isTrue();
      peering.contacted(id(2), null);
      assertThat(one.node.isFoundingBlocked).isFalse();
    }

    @Test
    void onlyRestoredNodesIgnoreTheirMembersUnderAnotherClusterName() {
      Greeting renamed =
          new Greeting("restored", id(2), null, 12, FormatVersion.NEWEST, 5, member(2).identity());

      refuses(2, renamed, RefusalKind.OTHER_CLUSTER);
      assertThat(one.node.isFoundingBlocked).isTrue();
      one.passSeconds(3);
      assertThat(peering.conflicts().getFirst()).contains("add --rejoin", "--cluster restored");

      runWith(EMPTY.withIdentity(ClusterIdentity.unfounded(5)), 31, false);
      refuses(2, renamed, RefusalKind.OTHER_CLUSTER);
      assertThat(one.node.isFoundingBlocked).isFalse();
    }

    @Test
    void interruptedFoundingIsNoObstacle() {
      answers(greeting(2, 32, founded(31, 32), false));
      assertThat(one.node.isFoundingBlocked).isFalse();
    }
  }
}
