package io.raftctl.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.Disk;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.PassingDisk;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Segments whose zeros the file system allocates, on a real disk.
class AllocatedSegmentTest {
  private static final LogOptions OPTIONS = new LogOptions(256 << 10, Runnable::run);

  private int allocations;

  private LogStore open(Disk real) {
    Disk counting =
        new PassingDisk(real) {
          @Override
          public File create(String name) throws IOException {
            return counted(super.create(name));
          }

          @Override
          public File open(String name) throws IOException {
            return counted(super.open(name));
          }

          private File counted(File file) {
            return new PassingFile(file) {
              @Override
              public boolean allocateZeros(long bytes) {
                allocations++;
                return file.allocateZeros(bytes);
              }
            };
          }
        };
    return DataDirectory.open(counting, "test", new NodeId("1"), 7, OPTIONS);
  }

  private static Entry entry(long index, int bytes) {
    byte[] data = new byte[bytes];
    Arrays.fill(data, (byte) (1 + index % 100));
    return new Entry(new EntryId(1, index), Entry.Kind.COMMAND, data);
  }

  /// The log is compacted as it grows, so it reuses segments that have old records.
  @ParameterizedTest
  @CsvSource({"5000, 16, true", "5000, 2, false", "200, 400, false"})
  void onlyLargeEntriesInLargeBatchesGetThem(
      int entryBytes, int batch, boolean isAllocated, @TempDir Path folder) throws IOException {
    long last = 0;
    try (FileDisk disk = FileDisk.open(folder)) {
      try (LogStore log = open(disk)) {
        for (; last * entryBytes < 3 << 20; last += batch) {
          log.write(
              new HardState(1, null),
              LongStream.rangeClosed(last + 1, last + batch)
                  .mapToObj(index -> entry(index, entryBytes))
                  .toList());
          log.sync();
          log.compact(last);
        }
      }
      assertThat(allocations > 0).isEqualTo(isAllocated);
      try (LogStore log = open(disk)) {
        assertThat(log.last().index()).isEqualTo(last);
        assertThat(log.damaged()).isEmpty();
        assertThat(log.read(last, last, 0)).containsExactly(entry(last, entryBytes));
      }
    }
  }
}
