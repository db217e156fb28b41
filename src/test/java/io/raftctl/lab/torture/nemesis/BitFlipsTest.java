package io.raftctl.lab.torture.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.log.SegmentedLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BitFlipsTest {
  private static final String FIRST_SEGMENT = "log-00000001";
  private static final int ENTRIES = 40;
  private static final int ENTRY_BYTES = 200;
  private static final int FLIPS = 100;

  @TempDir Path folder;

  /// Opens the log as a node does at its start.
  private static SegmentedLog open(FileDisk disk) {
    LogOptions options = new LogOptions(64 << 10, Runnable::run);
    return DataDirectory.open(disk, "test", new NodeId("1"), 7, options);
  }

  private static void writeLog(Path data) {
    try (FileDisk disk = FileDisk.open(data);
        SegmentedLog log = open(disk)) {
      byte[] command = new byte[ENTRY_BYTES];
      Arrays.fill(command, (byte) 'x');
      List<Entry> entries =
          LongStream.rangeClosed(1, ENTRIES)
              .mapToObj(index -> new Entry(new EntryId(1, index), Entry.Kind.COMMAND, command))
              .toList();
      log.write(new HardState(1, null), entries);
      log.sync();
    }
  }

  @Test
  void copiesOfHeadersAreNotChanged() throws Exception {
    writeLog(folder);
    byte[] before = Files.readAllBytes(folder.resolve(FIRST_SEGMENT));
    assertThat(BitFlips.flip(folder, FLIPS, new Random(1))).isEqualTo(FLIPS);

    byte[] after = Files.readAllBytes(folder.resolve(FIRST_SEGMENT));
    assertThat(after).hasSameSizeAs(before);
    int end = 2 * ENTRIES * ENTRY_BYTES; // After the records, and far from the end of the segment.
    assertThat(Arrays.mismatch(before, after)).isBetween(0, end);
    assertThat(Arrays.mismatch(before, end, before.length, after, end, after.length)).isEqualTo(-1);
  }

  @Test
  void nodeCanRestoreAllHeaders() throws Exception {
    for (int seed = 1; seed <= 20; seed++) {
      Path data = Files.createDirectory(folder.resolve("node-" + seed));
      writeLog(data);
      assertThat(BitFlips.flip(data, FLIPS, new Random(seed))).isEqualTo(FLIPS);
      try (FileDisk disk = FileDisk.open(data);
          SegmentedLog log = open(disk)) {
        assertThat(log.terms().lastIndex()).as("seed %d", seed).isEqualTo(ENTRIES);
      }
    }
  }

  @Test
  void otherFilesAreNotChanged() throws Exception {
    for (String name : List.of("identity", "spare-00000002")) {
      Files.write(folder.resolve(name), new byte[] {1, 2, 3});
    }
    assertThat(BitFlips.flip(folder, 8, new Random(1))).isZero();
    assertThat(folder.resolve("identity")).hasBinaryContent(new byte[] {1, 2, 3});
    assertThat(folder.resolve("spare-00000002")).hasBinaryContent(new byte[] {1, 2, 3});
  }

  @Test
  void emptyFilesAreNotChanged() throws Exception {
    assertThat(BitFlips.flip(folder, 8, new Random(1))).isZero();
    Files.write(folder.resolve(FIRST_SEGMENT), new byte[200_000]);
    assertThat(BitFlips.flip(folder, 8, new Random(1))).isZero();
    assertThat(Files.readAllBytes(folder.resolve(FIRST_SEGMENT))).containsOnly(0);
  }
}
