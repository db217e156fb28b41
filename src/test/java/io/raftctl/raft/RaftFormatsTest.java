package io.raftctl.raft;

import static io.raftctl.raft.kit.Shorthand.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.raft.kit.Shorthand;
import io.raftctl.raft.members.FormatVersion;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The version of the shared formats rises to the floor with a term, and beyond it once all members
/// understand it.
class RaftFormatsTest {
  private final CoreCluster cluster = CoreCluster.withIncarnations(3, 4);

  private void settle(int leader) {
    cluster.deliverAll();
    cluster.heartbeat(leader);
    cluster.deliverAll();
  }

  private int formats(int node) {
    return cluster.raft(node).committedMembers().formats();
  }

  /// The version after the newest one stands for a later release.
  @Test
  void silentMemberHoldsBackNewerFormats() {
    IntStream.rangeClosed(1, 3).forEach(cluster::upgrade);
    cluster.campaign(1);
    settle(1);
    cluster.cut("1 2 | 3");
    cluster.upgrade(1, FormatVersion.NEWEST + 1);
    cluster.upgrade(2, FormatVersion.NEWEST + 1);
    cluster.tick(2, Shorthand.ELECTION_TICKS);

    cluster.campaign(1);
    settle(1);

    assertThat(formats(1)).isEqualTo(FormatVersion.NEWEST);
    assertThat(cluster.raft(1).membersWithOldFormats()).containsExactly(id(3));
  }

  @Test
  void memberThatHasNeverRunHoldsNothingBack() {
    cluster.upgrade(1, FormatVersion.NEWEST + 1);
    cluster.upgrade(2);
    cluster.cut("1 2 | 3");

    cluster.campaign(1);
    settle(1);

    assertThat(cluster.raft(1).membersWithOldFormats()).containsExactly(id(2));
  }

  @Test
  void newClusterStartsWithTheNewestVersion() {
    for (int node = 1; node <= 3; node++) {
      cluster.upgrade(node);
    }
    cluster.campaign(1);
    settle(1);
    long last = cluster.raft(1).last().index();
    assertThat(cluster.raft(1).members().formats()).isEqualTo(FormatVersion.NEWEST);

    settle(1);
    assertThat(cluster.raft(1).last().index()).isEqualTo(last).isLessThanOrEqualTo(2);
  }

  @Test
  void majorityFoundsAClusterWithTheNewestVersion() {
    cluster.upgrade(1);
    cluster.upgrade(2);
    cluster.cut("1 2 | 3");
    cluster.campaign(1);
    assertThat(cluster.raft(1).membersAt(1).formats()).isEqualTo(FormatVersion.NEWEST);
  }

  @Test
  void entryThatOpensATermRaisesAnOldLogToTheFloorWhileAMemberIsDown() {
    cluster.campaign(1);
    settle(1);
    for (int node = 1; node <= 2; node++) {
      cluster.upgrade(node);
    }
    cluster.cut("1 2 | 3");
    cluster.tick(2, Shorthand.ELECTION_TICKS);
    long opening = cluster.raft(1).last().index() + 1;
    assertThat(cluster.raft(1).members().formats()).isEqualTo(FormatVersion.FIRST);

    cluster.campaign(1);
    settle(1);

    assertThat(cluster.raft(1).last().index()).isEqualTo(opening);
    assertThat(formats(2)).isEqualTo(FormatVersion.FLOOR);
    assertThat(cluster.raft(2).members().identity().founders()).hasSize(3);
  }

  @Test
  void changesOfMembersKeepTheVersion() {
    for (int node = 1; node <= 4; node++) {
      cluster.upgrade(node);
    }
    cluster.campaign(1);
    settle(1);
    cluster.change(1, "1,2,3", "4");
    settle(1);
    cluster.change(1, "1,2,4", "");
    settle(1);
    settle(1);
    assertThat(cluster.raft(1).members().voters()).contains(id(4)).doesNotContain(id(3));
    assertThat(formats(1)).isEqualTo(FormatVersion.NEWEST);
  }
}
