package io.raftctl.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.RestoreOptions;
import io.raftctl.storage.StorageException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// The data directory of a new cluster's node, created from a snapshot.
class RestoreTest {
  private static final NodeId NODE = new NodeId("1");

  private final SimulatedDisk target = new SimulatedDisk("target", new SplittableRandom(1));

  /// A snapshot of the cluster `old`.
  private static byte[] snapshot() throws IOException {
    SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));
    SnapshotStore.open(disk, "old")
        .save(
            new EntryId(1, 10),
            new byte[0],
            writer -> {
              try (OutputStream section = writer.section(SnapshotFormat.STATE)) {
                section.write(new byte[1000]);
              }
            });
    return disk.contents(disk.contents().getFirst());
  }

  private void restore(String cluster, byte[] source) throws IOException {
    new Restore(target, cluster, NODE, 7, new RestoreOptions(true, false))
        .from(new ByteArrayInputStream(source), "-");
  }

  /// A connection may break before the first byte of the snapshot.
  @Test
  void nodeDoesNotStartBeforeAFailedRestoreIsRepeated() throws IOException {
    byte[] whole = snapshot();
    for (int length : new int[] {0, 10, whole.length / 2, whole.length - 1}) {
      assertThatThrownBy(() -> restore("new", Arrays.copyOf(whole, length)))
          .isInstanceOf(SnapshotDamagedException.class);
      assertUnfinished();
    }
    assertThatThrownBy(() -> restore("old", whole)).hasMessageContaining("another name");
    assertUnfinished();
    restore("new", whole);
    assertThat(DataDirectory.identity(target).cluster()).isEqualTo("new");
    assertThat(SnapshotNames.names(target)).hasSize(1);
  }

  /// Release 0.2.0 knows only version 2, and would start without raising the revision.
  @Test
  void restoredIdentityHasANewVersion() throws IOException {
    restore("new", snapshot());
    assertThat(ByteBuffer.wrap(target.contents("identity")).getInt(4)).isEqualTo(3);
  }

  private void assertUnfinished() {
    LogOptions options = new LogOptions(LogOptions.SEGMENT_BYTES_DEFAULT, Runnable::run);
    assertThatThrownBy(() -> DataDirectory.open(target, "new", NODE, 7, options))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("'raftctl snapshot restore' has not finished; repeat that command");
  }
}
