package io.raftctl.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.Entry;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.log.DamagedEntry;
import io.raftctl.raft.log.DamagedEntryException;
import io.raftctl.storage.log.LogStart;
import io.raftctl.storage.log.SegmentedLog;
import io.raftctl.storage.offline.Verification;
import io.raftctl.testing.LongRun;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Damaged entries, and their repair with a peer's copies.
final class RepairTest {
  private static final String FIRST = "log-00000001";

  @Test
  void powerLossDuringARepairAffectsNoOtherEntry() {
    long operations = operationsOfARepair(damaged(new SplittableRandom(1)));
    assertThat(operations).isGreaterThan(8);
    for (long operation = 1; operation <= operations; operation++) {
      for (int seed = 0; seed < 32; seed++) {
        try {
          powerLossDuringARepair(operation, seed);
        } catch (RuntimeException | AssertionError e) {
          throw new AssertionError("crash at operation " + operation + ", seed " + seed, e);
        }
      }
    }
  }

  private static void powerLossDuringARepair(long operation, int seed) {
    StoreOperations store = damaged(new SplittableRandom(operation * 1000 + seed));
    store.disk.crashAfter(operation);
    assertThat(StoreOperations.crashes(() -> repair(store))).isTrue();
    store.disk.crash();
    try (SegmentedLog log = StoreOperations.open(store.disk)) {
      store.twin.requireAllSynced(log);
    }
    assertThat(store.twin.requireAllSynced(StoreOperations.open(store.disk))).isZero();
  }

  /// After a failed sync the data exist only in memory, although they look intact.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @LongRun
  void intactEntriesSurviveAFailedRepair(boolean full) {
    long operations = operationsOfARepair(longer(new SplittableRandom(1), full));
    int whole = 0;
    for (long operation = 1; operation <= operations; operation++) {
      for (int seed = 0; seed < 32; seed++) {
        StoreOperations store = longer(new SplittableRandom(operation * 1000 + seed), full);
        store.disk.failAfter(operation);
        assertThatThrownBy(() -> repair(store)).isInstanceOf(StorageException.class);
        store.disk.kill();
        List<DamagedEntry> damaged = StoreOperations.open(store.disk).damaged();
        store.disk.crash();
        SegmentedLog log = StoreOperations.open(store.disk);
        assertThat(log.damaged()).as("operation %d", operation).isEqualTo(damaged);
        store.twin.requireAllSynced(log);
        assertThat(store.disk.contents()).noneMatch(name -> name.startsWith("repair"));
        whole += damaged.isEmpty() ? 1 : 0;
      }
    }
    assertThat(whole).as("repairs that read as if they were done").isGreaterThan(10);
  }

  @Test
  void replacedEntriesAreNoLongerDamaged() {
    StoreOperations store = damaged(new SplittableRandom(1));
    SegmentedLog log = StoreOperations.open(store.disk);
    assertThat(log.damaged()).extracting(DamagedEntry::index).containsExactly(3L, 5L);
    log.write(null, StoreOperations.entries(3, 2, 10));
    log.repair(StoreOperations.entries(1, 1, 100, 0, 600, 600, 1500));
    log.close();
    log = StoreOperations.open(store.disk);
    assertThat(log.damaged()).isEmpty();
    assertThat(Twin.contents(log))
        .isEqualTo(
            List.of(
                StoreOperations.entries(1, 1, 100).getFirst(),
                StoreOperations.entries(2, 1, 300).getFirst(),
                StoreOperations.entries(3, 2, 10).getFirst()));
  }

  @Test
  void entriesInUnreadableSectorsAreRepaired() {
    StoreOperations store = closed(new SplittableRandom(1));
    int size = store.disk.contents(FIRST).length;
    int refused = 0;
    for (int at = 0; at < size; at += ControlBlock.BYTES) {
      SimulatedDisk copy = store.disk.copy(new SplittableRandom(1));
      Disk disk = new UnreadableDisk(copy, FIRST, at);
      try (SegmentedLog log = StoreOperations.open(disk)) {
        store.twin.requireAllSynced(log);
      } catch (StorageException e) {
        // At the end of the log it is unknown whether there was another record.
        assertThat(e).hasMessageContaining("the record after entry 6 is lost");
        refused++;
        continue;
      }
      assertThat(store.twin.requireAllSynced(StoreOperations.open(copy)))
          .as("sector at %d", at)
          .isZero();
    }
    assertThat(refused).isEqualTo(1);
  }

  /// The term and vote and the start of the log have two copies, each in a block of its own.
  @ParameterizedTest
  @ValueSource(strings = {HardStateFile.NAME, LogStart.NAME})
  void unreadableCopyIsRestoredFromTheOther(String file) throws IOException {
    StoreOperations store = closed(new SplittableRandom(1));
    byte[] before = store.disk.contents(file);
    for (int at = 0; at < before.length; at += ControlBlock.BYTES) {
      SimulatedDisk copy = store.disk.copy(new SplittableRandom(1));
      Disk disk = new UnreadableDisk(copy, file, at);
      boolean used = at % UnreadableDisk.BLOCK == 0;
      assertThat(Verification.of(disk, false).findings())
          .as("sector at %d", at)
          .hasSize(used ? 1 : 0)
          .allMatch(it -> it.endsWith("is not intact; the next start repairs it"));
      try (SegmentedLog log = StoreOperations.open(disk)) {
        assertThat(store.twin.requireAllSynced(log)).isZero();
      }
      assertThat(Verification.of(disk, false).findings()).isEmpty();
      assertThat(copy.contents(file)).isEqualTo(before);
    }
  }

  /// A misdirected write leaves an intact record at a wrong place. The entry there is lost, and a
  /// peer sends it; the node continues.
  @Test
  void misplacedRecordIsADamagedEntry() {
    StoreOperations store =
        new StoreOperations(new SimulatedDisk("disk", new SplittableRandom(1)), new Twin());
    SegmentedLog log = store.start();
    List<Entry> entries = StoreOperations.entries(1, 1, 300, 300, 300);
    store.write(new HardState(1, null), entries);
    store.sync();
    byte[] bytes = store.disk.contents(FIRST);
    int second = placeOf(entries.get(1), bytes);
    int third = placeOf(entries.get(2), bytes);
    int header = placeOf(entries.getFirst(), bytes) - ControlBlock.BYTES;
    System.arraycopy(bytes, third - header, bytes, second - header, header + 300);
    store.disk.rot(FIRST, bytes);
    assertThatThrownBy(() -> log.read(2, 3, 1 << 20)).isInstanceOf(DamagedEntryException.class);
    assertThat(log.read(3, 3, 1 << 20)).containsExactly(entries.get(2));
    log.repair(entries);
    log.sync();
    assertThat(log.read(1, 3, 1 << 20)).isEqualTo(entries);
  }

  /// The position of an entry's data in a segment.
  private static int placeOf(Entry entry, byte[] segment) {
    String all = new String(segment, StandardCharsets.ISO_8859_1);
    return all.indexOf(new String(entry.data(), StandardCharsets.ISO_8859_1));
  }

  private static long operationsOfARepair(StoreOperations store) {
    long before = store.disk.operations();
    repair(store);
    return store.disk.operations() - before;
  }

  private static void repair(StoreOperations store) {
    SegmentedLog log = StoreOperations.open(store.disk);
    log.repair(entries());
    log.sync();
  }

  private static List<Entry> entries() {
    return StoreOperations.entries(1, 1, 100, 300, 600, 600, 1500, 8);
  }

  /// A closed log with two damaged entries: one by a sector of zeros, one by a changed byte.
  private static StoreOperations damaged(SplittableRandom random) {
    StoreOperations store = closed(random);
    rot(store.disk);
    return store;
  }

  /// The same with a second segment, which proves that the first one was synced.
  ///
  /// @param full whether the disk is full
  private static StoreOperations longer(SplittableRandom random, boolean full) {
    StoreOperations store = closed(random);
    store.start();
    store.write(null, StoreOperations.entries(7, 1, 900, 900));
    store.stop();
    rot(store.disk);
    if (full) {
      store.fill();
    }
    return store;
  }

  private static void rot(SimulatedDisk disk) {
    byte[] bytes = disk.contents(FIRST);
    Arrays.fill(bytes, 1024, 1536, (byte) 0);
    bytes[512 + 5 * 48 + 100 + 300 + 600 + 600 + 700] ^= 1;
    disk.rot(FIRST, bytes);
  }

  private static StoreOperations closed(SplittableRandom random) {
    StoreOperations store = new StoreOperations(new SimulatedDisk("disk", random), new Twin());
    store.start();
    store.write(new HardState(1, new NodeId("1")), entries());
    store.stop();
    return store;
  }

  /// A disk with an unreadable sector. Reads of the sector fail until it is written, and so do
  /// writes to a part of its block of 4 KiB.
  private static final class UnreadableDisk extends PassingDisk {
    private static final int BLOCK = 4096;

    private final String name;
    private final int sector;
    private boolean lost = true;

    UnreadableDisk(Disk disk, String name, int sector) {
      super(disk);
      this.name = name;
      this.sector = sector;
    }

    @Override
    public File open(String file) throws IOException {
      return file.equals(name) ? new UnreadableFile(super.open(file)) : super.open(file);
    }

    private final class UnreadableFile extends PassingFile {
      UnreadableFile(File file) {
        super(file);
      }

      @Override
      public int read(ByteBuffer target, long position) throws IOException {
        if (touches(sector, ControlBlock.BYTES, position, target.remaining())) {
          throw new IOException("Input/output error");
        }
        return super.read(target, position);
      }

      @Override
      public void write(ByteBuffer source, long position) throws IOException {
        int block = sector - sector % BLOCK;
        long blockBytes = Math.min(BLOCK, size() - block);
        long end = position + source.remaining();
        if (touches(block, blockBytes, position, source.remaining())) {
          if (position > block || end < block + blockBytes) {
            throw new IOException("Input/output error (a part of a block)");
          }
          lost = false;
        }
        super.write(source, position);
      }

      private boolean touches(long from, long bytes, long position, int length) {
        return lost && position < from + bytes && position + length > from;
      }
    }
  }
}
