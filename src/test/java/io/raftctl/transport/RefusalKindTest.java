package io.raftctl.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusalKindTest {
  private static final NodeId SELF = new NodeId("1");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          its cluster is 'a', not 'b'                              | OTHER_CLUSTER
          node 1 is not a member; add it with 'raftctl member add' | UNKNOWN_NODE
          node 1 was removed, and its id cannot be used again      | EXCLUDED
          node 1 has lost its data directory, which contained      | LOST_DISK
          node 2 was removed, and its id cannot be used again      | OTHER
          node 1 is not a member as far as the receiver knows      | OTHER
          """)
  void refusalOfAnEarlierReleaseIsRecognizedByItsText(String reason, RefusalKind kind) {
    assertThat(RefusalKind.OTHER.orOfEarlierRelease(reason, SELF)).isEqualTo(kind);
  }

  @Test
  void sentKindCountsWhateverTheText() {
    assertThat(RefusalKind.EXCLUDED.orOfEarlierRelease("its cluster is 'a'", SELF))
        .isEqualTo(RefusalKind.EXCLUDED);
  }
}
