package io.raftctl.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.HardState;
import io.raftctl.storage.log.Inspection;
import io.raftctl.storage.log.LogStart;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// The file `log-start` of a log that has removed its first segments.
final class LogStartTest {
  private static final int COPY_BYTES = 4096;

  private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));
  private final StoreOperations store = new StoreOperations(disk, new Twin());

  /// A log that has removed its first segment.
  private void compacted() {
    store.start();
    store.write(new HardState(1, null), StoreOperations.entries(1, 1, 3000, 3000, 3000, 3000));
    store.sync();
    store.compact(2);
    store.sync();
    store.stop();
  }

  private int owner() throws IOException {
    return DataDirectory.identity(disk).owner();
  }

  private long start() throws IOException {
    return LogStart.read(disk, owner());
  }

  private void rot(int copy) {
    byte[] bytes = disk.contents(LogStart.NAME);
    bytes[copy * COPY_BYTES + 17] ^= 1;
    disk.rot(LogStart.NAME, bytes);
  }

  @Test
  void fileNeverGrows() {
    store.start();
    long before = disk.contents(LogStart.NAME).length;
    store.stop();
    compacted();
    assertThat(disk.contents(LogStart.NAME)).hasSize((int) before).hasSize(2 * COPY_BYTES);
  }

  @Test
  void startRepairsARottenCopyFromTheOther() throws IOException {
    compacted();
    assertThat(start()).isGreaterThan(1);
    for (int copy = 0; copy <= 1; copy++) {
      byte[] before = disk.contents(LogStart.NAME);
      rot(copy);
      try (Inspection log = Inspection.open(disk, DataDirectory.identity(disk))) {
        assertThat(log.rot())
            .containsExactly(
                "disk/log-start: copy %d of the start of the log is not intact; the next start"
                        .formatted(copy)
                    + " repairs it");
      }
      store.start();
      assertThat(disk.contents(LogStart.NAME)).isEqualTo(before);
    }
  }

  @Test
  void logWithoutAnIntactCopyIsRefused() {
    compacted();
    rot(0);
    rot(1);
    assertThatThrownBy(store::start)
        .isInstanceOf(StorageException.class)
        .hasMessageStartingWith(
            "disk/log-start: the start of the log is not intact; if the other nodes have a leader");
  }

  @Test
  void missingFileIsReported() {
    compacted();
    disk.lose(LogStart.NAME);
    assertThatThrownBy(store::start)
        .isInstanceOf(StorageException.class)
        .hasMessageStartingWith(
            "disk/log-start: the file is missing; if the other nodes have a leader");
  }
}
