package io.raftctl.raft;

import static io.raftctl.raft.kit.Shorthand.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.raft.kit.Shorthand;
import io.raftctl.raft.members.FormatVersion;
import org.junit.jupiter.api.Test;

/// The version of the shared formats rises once all members understand it.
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

  @Test
  void versionRisesWithTheLastUpgrade() {
    cluster.upgrade(1);
    cluster.upgrade(2);
    cluster.campaign(1);
    settle(1);
    assertThat(formats(1)).isEqualTo(FormatVersion.FIRST);
    assertThat(cluster.raft(1).membersWithOldFormats()).containsExactly(id(3));

    cluster.upgrade(3);
    settle(1);
    settle(1);
    for (int node = 1; node <= 3; node++) {
      assertThat(formats(node)).isEqualTo(FormatVersion.NEWEST);
    }
    assertThat(cluster.raft(1).membersWithOldFormats()).isEmpty();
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
  void versionDoesNotRiseBeforeAllRecordedMembersAreReached() {
    cluster.campaign(1);
    settle(1);
    for (int node = 1; node <= 2; node++) {
      cluster.upgrade(node);
    }
    cluster.cut("1 2 | 3");
    cluster.tick(2, Shorthand.ELECTION_TICKS);
    cluster.campaign(1);
    settle(1);
    assertThat(formats(1)).isEqualTo(FormatVersion.FIRST);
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
