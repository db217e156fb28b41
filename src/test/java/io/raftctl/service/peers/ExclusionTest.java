package io.raftctl.service.peers;

import static io.raftctl.raft.kit.Shorthand.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.DivergenceCheck;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.TermOpenings;
import io.raftctl.raft.members.TermOpenings.Opening;
import io.raftctl.transport.Expulsion;
import io.raftctl.transport.RefusalKind;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// When the answers of its peers end a node.
class ExclusionTest extends PeeringFixture {
  /// Another process has led term 1 in the peers' logs.
  @Nested
  class DivergedLogs {
    private final Opening theirs = new Opening(new EntryId(1, 1), 7);
    private final Configuration otherLog = OURS.withOpenings(new TermOpenings(List.of(theirs)));

    private void openOwnTerm() {
      var own = new TreeMap<>(Map.of(1L, new Opening(theirs.id(), 8)));
      one.node.divergence = new DivergenceCheck(own, EntryId.NONE, 1);
    }

    @Test
    void areRefused() {
      assertThat(refusal(greeting(2, 12, otherLog, false))).isNull();
      openOwnTerm();
      assertThat(refusal(greeting(2, 12, otherLog, false))).isEqualTo(RefusalKind.DIVERGED);
    }

    @Test
    void endANodeOnlyIfTheyAreAMajority() {
      refuses(2, member(2), RefusalKind.DIVERGED);
      one.passSeconds(60);
      assertThat(peering.expulsion()).isNotDone();

      openOwnTerm();
      answers(greeting(3, 13, otherLog, false));
      one.passSeconds(1);
      assertThat(peering.expulsion()).isCompletedWithValueMatching(Expulsion::outdatesDirectory);
    }

    @Test
    void ofAnotherClusterEndNoNode() {
      openOwnTerm();
      answers(greeting(2, 22, FOREIGN.withOpenings(otherLog.openings()), false));
      answers(greeting(3, 23, FOREIGN.withOpenings(otherLog.openings()), false));
      one.passSeconds(60);
      assertThat(peering.expulsion()).isNotDone();
    }
  }

  @Nested
  class Ending {
    @ParameterizedTest
    @EnumSource(RefusalKind.class)
    void onePeerDoesNotEndANodeWithALeader(RefusalKind kind) {
      one.node.leader = id(3);
      refuses(2, member(2), kind);
      one.passSeconds(60);
      assertThat(peering.expulsion()).isNotDone();
    }

    @Test
    void removedNodeWithoutALeaderBelievesOnePeerOfItsHistory() {
      refuses(2, old(member(2)), RefusalKind.EXCLUDED);
      one.passSeconds(5);
      assertThat(peering.expulsion()).isNotDone();
      refuses(2, member(2), RefusalKind.EXCLUDED);
      one.passSeconds(1);
      assertThat(peering.expulsion()).isDone();
    }

    @Test
    void refusalsFromBeforeTheReturnOfANodeDoNotEndIt() {
      refuses(2, member(2), RefusalKind.EXCLUDED);
      refuses(3, member(3), RefusalKind.EXCLUDED);
      runWith(OURS.rejoining(id(1), 11), 11, false);
      one.passSeconds(60);
      assertThat(peering.expulsion()).isNotDone();

      refuses(2, member(2), RefusalKind.EXCLUDED);
      one.passSeconds(1);
      assertThat(peering.expulsion()).isDone();
    }

    @Test
    void copyEndsWhenAMajorityRefusesIt() {
      refuses(2, member(2), RefusalKind.DUPLICATE);
      one.passSeconds(5);
      assertThat(peering.expulsion()).isNotDone();
      refuses(3, member(3), RefusalKind.DUPLICATE);
      one.passSeconds(1);
      assertThat(peering.expulsion()).isDone();
    }

    @ParameterizedTest
    @EnumSource(names = {"OTHER_HISTORY", "LOST_DISK"})
    void lastCopySurvivesAMajorityOfAnotherHistory(RefusalKind kind) {
      refuses(2, null, kind);
      refuses(3, null, kind);
      one.passSeconds(60);
      assertThat(peering.expulsion()).isNotDone();
      assertThat(peering.mismatched()).isNotDone();
    }

    @Test
    void mismatchNeedsAMajorityWithAnotherNameAtTheSameTime() {
      refuses(2, null, RefusalKind.OTHER_CLUSTER);
      one.passSeconds(1);
      answers(member(2));
      refuses(3, null, RefusalKind.OTHER_CLUSTER);
      one.passSeconds(1);
      assertThat(peering.mismatched()).isNotDone();
      refuses(2, null, RefusalKind.OTHER_CLUSTER);
      one.passSeconds(1);
      assertThat(peering.mismatched()).isDone();
    }

    @Test
    void oneOfTwoMembersIsNoMajority() {
      refuses(2, null, RefusalKind.OTHER_CLUSTER);
      refuses(3, null, RefusalKind.OTHER_CLUSTER);
      one.remove(id(3));
      one.passSeconds(1);
      assertThat(peering.mismatched()).isNotDone();
    }

    @Test
    void leaderAloneShowsThatANodeIsNoMember() {
      refuses(2, member(2), RefusalKind.UNKNOWN_NODE);
      one.passSeconds(1);
      assertThat(peering.mismatched()).isDone();
    }
  }
}
