package io.raftctl.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.NodeId;
import io.raftctl.transport.RefusalKind;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterMismatchTest {
  private static final NodeId TWO = new NodeId("2");
  private static final NodeId THREE = new NodeId("3");
  private static final Set<NodeId> PEERS = Set.of(TWO, THREE);

  private final ClusterMismatch mismatch = new ClusterMismatch();

  @Test
  void majorityMustBelongToAnotherClusterAtTheSameTime() {
    mismatch.refused(TWO, RefusalKind.OTHER_CLUSTER, PEERS);
    mismatch.refused(TWO, RefusalKind.OTHER_CLUSTER, PEERS);
    mismatch.accepted(TWO);
    mismatch.refused(THREE, RefusalKind.OTHER_CLUSTER, PEERS);
    mismatch.refused(TWO, RefusalKind.OTHER, PEERS);
    assertThat(mismatch.found()).isNotDone();

    mismatch.refused(TWO, RefusalKind.OTHER_CLUSTER, PEERS);
    assertThat(mismatch.found()).isDone();
  }

  @Test
  void oneOfTwoMembersIsNoMajority() {
    mismatch.refused(THREE, RefusalKind.OTHER_CLUSTER, PEERS);
    mismatch.refused(TWO, RefusalKind.OTHER_CLUSTER, Set.of(TWO));
    assertThat(mismatch.found()).isNotDone();
  }

  @Test
  void leaderAloneShowsThatANodeIsNoMember() {
    mismatch.refused(TWO, RefusalKind.UNKNOWN_NODE, PEERS);
    assertThat(mismatch.found()).isDone();
  }
}
