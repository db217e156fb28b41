package io.raftctl.storage.offline;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.Disk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.PassingDisk;
import io.raftctl.storage.log.Inspection;
import io.raftctl.storage.log.SegmentName;
import io.raftctl.storage.log.SegmentedLog;
import io.raftctl.storage.snapshot.SnapshotNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Checks data directories while their nodes use them.
final class DirectoryInUseTest {
  private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));

  /// The check reads ahead. So it knows later records before it knows the next one.
  @Test
  void recordsThatAreWrittenDuringTheCheckAreNoDamage() throws IOException {
    LogOptions options = new LogOptions(256 << 10, Runnable::run);
    try (SegmentedLog log = DataDirectory.open(disk, "test", new NodeId("1"), 7, options)) {
      Disk growing = new GrowingLog(disk, log);
      for (int check = 1; check <= 20; check++) {
        long last = log.last().index();
        try (Inspection read = Inspection.open(growing, DataDirectory.identity(disk), true)) {
          assertThat(read.rot()).isEmpty();
          assertThat(read.terms().lastIndex()).isGreaterThanOrEqualTo(last);
        }
      }
      assertThat(Verification.of(growing, true).notes()).isEmpty();
    }
  }

  /// The disk of a node that writes another entry after each read of its log.
  private static final class GrowingLog extends PassingDisk {
    private final SegmentedLog log;

    GrowingLog(Disk disk, SegmentedLog log) {
      super(disk);
      this.log = log;
    }

    @Override
    public File open(String name) throws IOException {
      File file = super.open(name);
      return !SegmentName.is(name)
          ? file
          : new PassingFile(file) {
            @Override
            public int read(ByteBuffer target, long position) throws IOException {
              int length = super.read(target, position);
              append();
              return length;
            }
          };
    }

    private void append() {
      EntryId next = new EntryId(1, log.last().index() + 1);
      log.write(null, List.of(new Entry(next, Entry.Kind.COMMAND, new byte[2000])));
      log.sync();
    }
  }

  /// Only a write in progress can be the reason.
  @Test
  void damageThatChangesWithEachCheckIsNotReported() throws IOException {
    OfflineTest.fill(disk);
    SimulatedDisk other = disk.copy(new SplittableRandom(1));
    rot(disk, "hard-state");
    rot(other, "log-start");
    Disk inUse =
        new PassingDisk(disk) {
          private int checks;

          @Override
          public File open(String name) throws IOException {
            checks += name.equals(DataDirectory.IDENTITY) ? 1 : 0;
            return (checks % 2 == 0 ? disk : other).open(name);
          }
        };
    assertThat(Verification.of(inUse, true).findings()).isEmpty();
    assertThat(Verification.of(inUse, false).findings()).hasSize(1);
  }

  @Test
  void lastingDamageIsReportedWhileTheDirectoryIsInUse() throws IOException {
    OfflineTest.fill(disk);
    rot(disk, "hard-state");
    assertThat(Verification.of(disk, true).findings()).hasSize(1);
  }

  @Test
  void snapshotThatIsRemovedDuringTheCheckIsNoDamage() throws IOException {
    OfflineTest.fill(disk);
    Disk inUse =
        new PassingDisk(disk) {
          @Override
          public File open(String name) throws IOException {
            if (SnapshotNames.isName(name)) {
              disk.lose(name);
            }
            return super.open(name);
          }
        };
    assertThat(Verification.of(inUse, true).intact()).isTrue();
  }

  @Test
  void logFileThatIsRenamedDuringTheCheckIsNoDamage() throws IOException {
    OfflineTest.fill(disk);
    List<String> renamed = new ArrayList<>();
    Disk inUse =
        new PassingDisk(disk) {
          @Override
          public File open(String name) throws IOException {
            if (SegmentName.is(name) && renamed.isEmpty()) {
              renamed.add(name);
              throw new IOException(name + ": no such file");
            }
            return super.open(name);
          }
        };
    assertThat(Verification.of(inUse, true).intact()).isTrue();
    assertThat(renamed).isNotEmpty();
  }

  private static void rot(SimulatedDisk disk, String file) {
    byte[] bytes = disk.contents(file);
    bytes[40] ^= 1;
    disk.rot(file, bytes);
  }
}
