package io.raftctl.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotScheduleTest {
  /// The node takes a snapshot after 100,000 bytes of log, and these entries count as one byte.
  @ParameterizedTest
  @CsvSource({"1000, 900, true", "1000, 500, false", "100, 100, false"})
  void snapshotIsDueOnceMostOfALargeStoreIsGone(int keys, int deleted, boolean isDue) {
    var disk = new SimulatedDisk("disk", new SplittableRandom(1));
    ValueNode node = new ValueNode(disk, ValueNode.ALL_IN_HEAP, 100_000);
    node.allow(FormatVersion.NEWEST);
    for (int key = 0; key < keys; key++) {
      node.put((key < deleted ? "old/" : "kept/") + key, key);
    }
    node.compact();
    node.applied(1);

    node.apply(new Request.DeleteRange(KeyRange.prefix(Bytes.of("old/")), false));
    node.compact();
    node.applied(1);

    assertThat(node.store.snapshots()).hasSize(isDue ? 1 : 0);
  }
}
