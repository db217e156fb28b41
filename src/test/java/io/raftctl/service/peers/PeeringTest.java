package io.raftctl.service.peers;

import static io.raftctl.raft.kit.Shorthand.id;
import static io.raftctl.raft.kit.Shorthand.nodes;
import static io.raftctl.service.peers.PeeredNode.address;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.Build;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.access.UserTable;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.PeerConnections;
import io.raftctl.transport.PeerRefusal;
import io.raftctl.transport.RefusalKind;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pcollections.TreePMap;

/// Which peers a node admits, and what it reports about the others.
class PeeringTest extends PeeringFixture {
  @Nested
  class Senders {
    @Test
    void unknownNodeIsAnsweredAtItsReportedAddress() {
      assertThat(refusal(member(4))).isNull();
      assertThat(one.temporaryPeers()).containsExactly(Map.entry(id(4), address(id(4))));
    }

    @Test
    void clusterNameAndReceiverMustBeRight() {
      assertThat(refusal(new Greeting("other", id(2), null, 12, 0, 0, null)))
          .isEqualTo(RefusalKind.OTHER_CLUSTER);
      assertThat(peering.admission().refusal(member(2), "3", null).why())
          .contains("are for node '3'");
    }

    @Test
    void leaderRefusesANodeThatIsNotAMember() {
      one.node.role = "leader";
      assertThat(refusal(member(4))).isEqualTo(RefusalKind.UNKNOWN_NODE);
    }

    @Test
    void onlyACommittedRemovalExcludesANode() {
      one.node.role = "leader";
      one.node.committedMembers = OURS;
      one.remove(id(2));
      assertThat(peering.admission().refusal(member(2), "1", null))
          .isEqualTo(new PeerRefusal(RefusalKind.OTHER, "node 2 is being removed"));
      one.node.committedMembers = null;
      assertThat(refusal(member(2))).isEqualTo(RefusalKind.EXCLUDED);
      assertThat(refusal(foreign(2))).isEqualTo(RefusalKind.OTHER_HISTORY);
    }

    @Test
    void secondRemovalExcludesANodeOnlyOnceItIsCommittedToo() {
      Configuration removed = without(OURS, 2);
      Configuration returned =
          new MembershipChange(removed.voters(), nodes("2"), nodes(""), new TreeMap<>())
              .from(removed);
      Greeting two = greeting(2, 12, returned, false);
      one.node.members = without(returned, 2);
      one.node.committedMembers = removed;
      assertThat(refusal(two)).isNull();

      one.node.committedMembers = one.node.members;
      assertThat(refusal(two)).isEqualTo(RefusalKind.EXCLUDED);
    }

    private static Configuration without(Configuration members, int node) {
      TreeSet<NodeId> voters = new TreeSet<>(members.voters());
      voters.remove(id(node));
      return new MembershipChange(voters, nodes(""), nodes(""), new TreeMap<>()).from(members);
    }

    /// Otherwise the acceptance of that entry is lost, and commits wait for an election timeout.
    @Test
    void leaderIsStillAnsweredAfterTheEntryThatRemovesIt() {
      one.node.leader = id(2);
      one.remove(id(2));
      assertThat(one.temporaryPeers()).containsOnlyKeys(id(2));
    }

    @Test
    void nodeLearnsWhenItsLeaderCannotBeReached() {
      one.node.leader = id(2);
      peering.contacted(id(3), null);
      peering.contacted(id(2), null);
      assertThat(one.node.unreachable).containsExactly(id(2));
    }

    @Test
    void startingNodeNeitherRefusesNorBelievesASender() {
      peering.begin(NodeIncarnation.UNKNOWN);
      peering.contacted(id(2), null);
      assertThat(refusal(copy(foreign(2), ELSEWHERE))).isEqualTo(RefusalKind.UNDECIDED);
      assertThat(one.addresses).doesNotContainValue(ELSEWHERE);
    }

    @Test
    void requestOfAnotherHistoryIsRefused() {
      PeerAdmission.requireSameHistory(one.node, OURS.identity());
      assertThatThrownBy(() -> PeerAdmission.requireSameHistory(one.node, FOREIGN.identity()))
          .hasMessageContaining("another cluster");
    }

    @Test
    void emptyDirectoryNeedsTheOptionToRejoin() {
      peering.contacted(id(2), null);
      assertThat(refusal(copy(empty(2), ELSEWHERE))).isEqualTo(RefusalKind.LOST_DISK);
      assertThat(one.addresses).doesNotContainValue(ELSEWHERE);
      assertThat(refusal(greeting(2, 32, EMPTY, true))).isNull();
    }

    @Test
    void newerOfTwoDirectoriesIsTheMember() {
      Configuration rejoined = OURS.rejoining(id(2), 32);
      assertThat(refusal(greeting(2, 32, rejoined, false))).as("at a node that is behind").isNull();
      runWith(rejoined, 11, false);
      assertThat(refusal(member(2))).isEqualTo(RefusalKind.OUTDATED);
    }

    @Test
    void emptyNodeRejoinsOnlyTheClusterAtItsPeersAddresses() {
      runWith(EMPTY, 31, true);
      answers(member(2));
      assertThat(refusal(foreign(3))).isEqualTo(RefusalKind.UNDECIDED);
      assertThat(refusal(member(3))).isNull();
    }
  }

  @Nested
  class Copies {
    private final Greeting second = copy(member(2), ELSEWHERE);

    @Test
    void copyStaysRefusedWhileItsOriginalIsDown() {
      for (int round = 0; round < 3; round++) {
        assertThat(refusal(second)).isEqualTo(RefusalKind.UNDECIDED);
        answers(member(2));
      }
      peering.contacted(id(2), null);
      assertThat(refusal(second)).isEqualTo(RefusalKind.DUPLICATE);
      assertThat(one.addresses).doesNotContainValue(ELSEWHERE);
    }

    @Test
    void copyOfARejoiningMemberIsRefusedBeforeTheLogRecordsItsDirectory() {
      Greeting rejoining = greeting(2, 32, EMPTY, true);
      Greeting itsCopy = copy(rejoining, ELSEWHERE);
      answers(rejoining);
      for (int round = 0; round < 2; round++) {
        assertThat(refusal(itsCopy)).isEqualTo(RefusalKind.UNDECIDED);
        answers(rejoining);
      }
      assertThat(refusal(itsCopy)).isEqualTo(RefusalKind.DUPLICATE);
      assertThat(refusal(rejoining)).isNull();
      assertThat(one.addresses).doesNotContainValue(ELSEWHERE);
    }

    @Test
    void lateAnswerDoesNotMakeAMovedMemberACopy() {
      answers(member(2));
      assertThat(refusal(second)).isEqualTo(RefusalKind.UNDECIDED);
      answers(member(2));
      peering.contacted(id(2), null);
      assertThat(refusal(second)).isNull();
      assertThat(one.addresses).containsEntry(id(2), ELSEWHERE);
    }

    @Test
    void memberMovesOnlyWhenItNoLongerAnswers() {
      answers(member(2));
      assertThatThrownBy(() -> peering.admission().introduced(id(2), ELSEWHERE))
          .hasMessageContaining("may still run at node-2:1");
      assertThatThrownBy(() -> peering.admission().introduced(id(1), ELSEWHERE))
          .hasMessageContaining("may still run at node-1:1");
      answers(foreign(2));
      peering.admission().introduced(id(2), ELSEWHERE);
      assertThat(one.addresses).containsEntry(id(2), ELSEWHERE);
    }
  }

  @Nested
  class WithAuth {
    private static final Configuration CURRENT = OURS.withFormats(FormatVersion.NEWEST);

    WithAuth() {
      runWith(CURRENT, 11, false);
      one.node.access = withKey("key");
    }

    private static AccessTable withKey(String key) {
      return new AccessTable(
          1, TreePMap.empty(), new UserTable(true, 2, key, TreePMap.empty(), TreePMap.empty()));
    }

    private static Peering node(int id, AccessTable access) {
      PeeredNode node = new PeeredNode("test", "" + id, List.of("1"));
      node.node.access = access;
      return node.peering;
    }

    private static Greeting call(Greeting sender, Peering from, int to) {
      return sender.withProof(from.proofFor(id(to)));
    }

    @Test
    void signatureCountsForOneSenderReceiverAndAddress() {
      Peering two = node(2, withKey("key"));

      assertThat(refusal(call(member(2), two, 3))).isNotNull();
      assertThat(refusal(call(member(3), two, 1))).isNotNull();
      assertThat(refusal(call(copy(member(2), ELSEWHERE), two, 1))).isNotNull();
      assertThat(refusal(call(member(2), node(2, withKey("stolen")), 1))).isNotNull();
      assertThat(refusal(call(member(2), two, 1))).isNull();
    }

    @Test
    void nodeWithoutTheKeyCountsOnceItHasAnsweredAtItsAddress() {
      Peering two = node(2, AccessTable.EMPTY);
      Greeting rejoining = greeting(2, 32, EMPTY, true);
      assertThat(refusal(call(rejoining, two, 1))).isEqualTo(RefusalKind.UNDECIDED);

      Greeting answer = rejoining.withProof(two.answerTo(id(1)).proof());
      answers(answer);

      assertThat(refusal(call(rejoining, two, 1))).isNull();
      assertThat(refusal(answer)).as("anybody can get the answer").isNotNull();
      assertThat(refusal(call(rejoining, two, 3))).as("node 3 knows this secret").isNotNull();
    }

    @Test
    void strangerChangesNoAddress() {
      peering.contacted(id(3), null);

      assertThat(refusal(copy(greeting(3, 33, EMPTY, true), ELSEWHERE)))
          .isEqualTo(RefusalKind.OTHER);
      assertThat(refusal(member(4))).isEqualTo(RefusalKind.OTHER);
      assertThat(one.addresses)
          .containsOnlyKeys(id(1), id(2), id(3))
          .doesNotContainValue(ELSEWHERE);
    }

    @Test
    void restoredNodeWithoutAKeyRefusesStrangers() {
      runWith(EMPTY.withIdentity(ClusterIdentity.unfounded(5)), 31, false);
      one.node.access = withKey("");
      peering.contacted(id(3), null);

      assertThat(refusal(copy(empty(3), ELSEWHERE))).isEqualTo(RefusalKind.OTHER);
    }

    @Test
    void noProofIsNeededDuringTheUpgrade() {
      runWith(OURS.withFormats(FormatVersion.RELEASE_0_7), 11, false);
      assertThat(refusal(member(2))).isNull();
    }
  }

  @Nested
  class OldReleases {
    @Test
    void oldNodeIsReportedOnceWithBothRemedies() {
      assertThat(refusal(old(member(2)))).isEqualTo(RefusalKind.OLD_RELEASE);
      answers(old(member(2)));

      assertThat(one.log)
          .containsExactly(
              "refused node '2': "
                  + Build.version()
                  + " cannot work with releases before 0.7.0; upgrade all nodes to 0.7.0 first,"
                  + " or stop all nodes and start them with "
                  + Build.version());
      assertThat(peering.conflicts()).containsExactlyElementsOf(one.log);

      assertThat(refusal(member(2))).isNull();
      one.passSeconds(10);
      assertThat(peering.conflicts()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(RefusalKind.class)
    void refusalsOfOldNodesEndNoNode(RefusalKind kind) {
      refuses(2, old(member(2)), kind);
      refuses(3, old(member(3)), kind);
      one.passSeconds(60);
      assertThat(peering.expulsion()).isNotDone();
      assertThat(peering.mismatched()).isNotDone();
    }

    @Test
    void emptyNodeFoundsNoClusterUntilTheOldNodeIsUpgraded() {
      runWith(EMPTY, 31, false);
      answers(empty(3));
      peering.contacted(id(2), PeerConnections.Response.withoutGreeting(address(id(2))));
      peering.contacted(id(2), null);
      one.passSeconds(3);
      assertThat(one.node.isFoundingBlocked).isTrue();
      assertThat(peering.conflicts().getFirst()).contains("node 2 at node-2:1 runs an old release");

      answers(empty(2));
      assertThat(one.node.isFoundingBlocked).isFalse();
    }

    @Test
    void loneNodeThatMayRejoinWaitsForTheUpgradeOfItsCaller() {
      PeeredNode lone = new PeeredNode("test", "1", List.of());
      lone.node.identity = greeting(1, 31, lone.node.members, true).identity();
      lone.peering.begin(31);

      assertThat(lone.peering.admission().refusal(old(member(2)), "1", null)).isNotNull();
      lone.passSeconds(60);
      assertThat(lone.node.isFoundingBlocked).isTrue();
      assertThat(lone.peering.expulsion()).isNotDone();

      var _ = lone.peering.admission().refusal(member(2), "1", null);
      lone.passSeconds(1);
      assertThat(lone.peering.expulsion())
          .isCompletedWithValueMatching(it -> it.kind() == RefusalKind.LOST_DISK);
    }
  }

  @Nested
  class Reports {
    @Test
    void otherClusterIsLoggedOnceAndShownWhileItLasts() {
      for (int second = 0; second < 300; second++) {
        PeerRefusal refusal = peering.admission().refusal(foreign(2), "1", null);
        peering.contacted(id(2), new PeerConnections.Response(address(id(2)), foreign(2), refusal));
        one.passSeconds(1);
      }
      assertThat(one.log).singleElement().asString().contains("different clusters");
      assertThat(peering.conflicts()).containsExactlyElementsOf(one.log);
      one.passSeconds(10);
      assertThat(peering.conflicts()).isEmpty();
    }

    @Test
    void lostDiskIsShownUntilTheMemberIsBack() {
      assertThat(refusal(empty(2))).isEqualTo(RefusalKind.LOST_DISK);
      one.passSeconds(300);
      assertThat(peering.conflicts())
          .singleElement()
          .asString()
          .contains("node 2 has lost its data directory");
      answers(member(2));
      assertThat(peering.conflicts()).isEmpty();
    }

    @Test
    void strangersCannotFillTheLog() {
      for (int node = 2; node < 1000; node++) {
        assertThat(refusal(foreign(node))).isEqualTo(RefusalKind.OTHER_HISTORY);
      }
      assertThat(one.log).hasSize(32);
    }
  }
}
