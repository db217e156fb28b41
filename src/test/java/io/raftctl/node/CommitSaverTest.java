package io.raftctl.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.EntryId;
import io.raftctl.storage.CommitFile;
import io.raftctl.storage.DataDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class CommitSaverTest {
  private static final EntryId FIRST = new EntryId(2, 5);
  private static final EntryId SECOND = new EntryId(2, 6);

  private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));
  private final CommitFile file = new CommitFile(disk);
  private long nowNanos;

  private final NodeClock clock =
      new NodeClock() {
        @Override
        public long nanos() {
          return nowNanos;
        }

        @Override
        public long systemNanos(long nanos) {
          return nanos;
        }

        @Override
        public long steadyNanos() {
          return nowNanos;
        }
      };

  private final CommitSaver saver = new CommitSaver(file, Runnable::run, clock);

  CommitSaverTest() throws IOException {
    disk.create(DataDirectory.IDENTITY).close();
  }

  private void turnLater(EntryId committed) {
    nowNanos += Duration.ofMillis(500).toNanos();
    saver.turned(committed);
  }

  @Test
  void commitsAreSavedTwiceASecond() {
    saver.turned(FIRST);
    saver.turned(SECOND);
    assertThat(file.read()).isEqualTo(FIRST);

    turnLater(SECOND);
    assertThat(file.read()).isEqualTo(SECOND);
  }

  @Test
  void idleNodeWritesNothing() {
    saver.turned(FIRST);
    long operations = disk.operations();
    turnLater(FIRST);
    saver.close();

    assertThat(disk.operations()).isEqualTo(operations);
  }

  @Test
  void stopSavesTheLastCommitEvenAfterAnElection() {
    saver.turned(FIRST);
    saver.turned(SECOND);
    saver.turned(EntryId.NONE);
    saver.close();

    assertThat(file.read()).isEqualTo(SECOND);
  }

  @Test
  void fullDiskDelaysTheWrite() {
    disk.limit(0);
    saver.turned(FIRST);
    assertThat(file.read()).isEqualTo(EntryId.NONE);

    disk.limit(Long.MAX_VALUE);
    turnLater(FIRST);
    assertThat(file.read()).isEqualTo(FIRST);
  }

  @Test
  void corruptFileNamesNoEntry() {
    saver.turned(FIRST);
    byte[] bytes = disk.contents(CommitFile.NAME);
    bytes[31]++;
    disk.rot(CommitFile.NAME, bytes);

    assertThat(file.read()).isEqualTo(EntryId.NONE);
  }

  @Test
  void emptiedDirectoryStaysEmpty() {
    disk.unlinkAll();
    saver.turned(FIRST);

    assertThat(disk.contents()).isEmpty();
  }
}
