package io.raftctl.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.NodeId;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterMismatchTest {
  private static final NodeId SELF = new NodeId("1");
  private static final NodeId TWO = new NodeId("2");
  private static final NodeId THREE = new NodeId("3");
  private static final Set<NodeId> PEERS = Set.of(TWO, THREE);
  private static final String FOREIGN = "its cluster is 'a', not 'b'";

  private final ClusterMismatch mismatch = new ClusterMismatch(SELF);

  @Test
  void majorityMustBelongToAnotherClusterAtTheSameTime() {
    mismatch.refused(TWO, FOREIGN, PEERS);
    mismatch.refused(TWO, FOREIGN, PEERS);
    mismatch.accepted(TWO);
    mismatch.refused(THREE, FOREIGN, PEERS);
    mismatch.refused(TWO, "its certificate is that of node 4", PEERS);
    assertThat(mismatch.found()).isNotDone();

    mismatch.refused(TWO, FOREIGN, PEERS);
    assertThat(mismatch.found()).isDone();
  }

  @Test
  void oneOfTwoMembersIsNoMajority() {
    mismatch.refused(THREE, FOREIGN, PEERS);
    mismatch.refused(TWO, FOREIGN, Set.of(TWO));
    assertThat(mismatch.found()).isNotDone();
  }

  @Test
  void leaderAloneShowsThatANodeIsNoMember() {
    mismatch.refused(TWO, "node 1 is not a member; add it with 'raftctl member add'", PEERS);
    assertThat(mismatch.found()).isDone();
  }
}
