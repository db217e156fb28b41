package io.raftctl.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.DiskSpace;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.log.DamagedEntryException;
import io.raftctl.storage.log.SegmentName;
import io.raftctl.storage.log.SegmentedLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// A disk that fills up: a write within the reserved space never fails, and the full disk is
/// reported while there is space for the last entries.
final class FullDiskTest {
  private static final String FIRST = "log-00000001";

  private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));
  private final StoreOperations store = new StoreOperations(disk, new Twin());

  private void fill() {
    store.fill();
  }

  private void makeRoom() {
    disk.limit(Long.MAX_VALUE);
    store.log().makeRoom();
  }

  private DiskSpace reserve(List<Entry> entries) {
    return store.reserve(entries);
  }

  private List<Entry> next(int... lengths) {
    return store.next(lengths);
  }

  private int writeWhatFits(int length) {
    return store.writeWhatFits(length);
  }

  @Test
  void fullDiskIsDetectedOneSegmentEarly() {
    store.start();
    store.write(new HardState(1, null), next(1000, 1000));
    assertThat(reserve(next(1000))).isEqualTo(DiskSpace.AMPLE);
    fill();
    assertThat(writeWhatFits(700)).isGreaterThanOrEqualTo(2);
    store.write(new HardState(2, new NodeId("3")), List.of());
    store.sync();
    disk.crash();
    store.start();
  }

  @Test
  void logContinuesOnceThereIsRoom() {
    store.start();
    fill();
    store.write(null, next(3000));
    writeWhatFits(700);
    DiskSpace room = reserve(next(3000));
    assertThat(room.isShort()).isTrue();
    disk.limit(Long.MAX_VALUE);
    assertThat(reserve(next(3000)).isShort()).as("before it is tried again").isTrue();
    store.log().makeRoom();
    assertThat(reserve(next(3000, 3000, 3000))).isEqualTo(DiskSpace.AMPLE);
    store.write(null, next(3000, 3000, 3000));
    store.sync();
    disk.crash();
    store.start();
  }

  @Test
  void failedSegmentLeavesNoFile() {
    store.start();
    fill();
    disk.limit(disk.used() + 3000);
    store.write(null, next(3000));
    writeWhatFits(700);
    assertThat(disk.contents()).noneMatch(name -> name.endsWith(".tmp"));
    List<String> before = disk.contents();
    for (int attempt = 0; attempt < 5; attempt++) {
      store.log().makeRoom();
      assertThat(reserve(next(3000)).isShort()).isTrue();
    }
    assertThat(disk.contents()).isEqualTo(before);
  }

  @Test
  void entryLargerThanASegmentNeedsFreeSpace() {
    store.start();
    fill();
    DiskSpace room = reserve(next(20_000));
    assertThat(room.isShort()).isTrue();
    assertThat(room.takes(next(20_000).getFirst())).isFalse();
    makeRoom();
    assertThat(reserve(next(20_000, 20_000))).isEqualTo(DiskSpace.AMPLE);
    fill();
    store.write(null, next(20_000, 20_000));
    store.sync();
  }

  @Test
  void fullDiskIsRetriedOnRequestOnly() {
    store.start();
    fill();
    store.write(null, next(3000));
    writeWhatFits(700);
    long operations = disk.operations();
    for (int turn = 0; turn < 100; turn++) {
      reserve(next(3000));
    }
    assertThat(disk.operations()).isEqualTo(operations);
  }

  @Test
  void compactionMakesRoom() {
    store.start();
    store.write(null, next(3000, 3000, 3000, 3000));
    store.sync();
    fill();
    writeWhatFits(700);
    store.sync();
    assertThat(reserve(next(3000)).isShort()).isTrue();
    fill();
    store.compact(store.twin.lastIndex() - 1);
    fill(); // Other programs use the free space; the log reuses a removed segment.
    store.log().makeRoom();
    assertThat(reserve(next(3000))).isEqualTo(DiskSpace.AMPLE);
    store.write(null, next(3000));
    store.sync();
    disk.crash();
    store.start();
  }

  @Test
  void snapshotThatReplacesTheLogMakesRoom() {
    store.start();
    store.write(new HardState(1, null), next(3000, 3000, 3000));
    fill();
    writeWhatFits(700);
    store.sync();
    assertThat(reserve(next(3000)).isShort()).isTrue();
    store.startAfter(new EntryId(2, 40));
    store.sync();
    fill(); // Other programs use the free space; the log reuses a removed segment.
    store.log().makeRoom();
    assertThat(reserve(next(3000))).isEqualTo(DiskSpace.AMPLE);
    store.write(new HardState(2, null), next(3000));
    store.sync();
    disk.crash();
    store.start();
    assertThat(store.twin.lastIndex()).isEqualTo(41);
  }

  /// The last segment may be filled exactly up to the reported space.
  @Test
  void logCanAlwaysStartAnew() {
    for (int length = 0; length < 440; length++) {
      FullDiskTest test = new FullDiskTest();
      test.store.start();
      test.store.write(new HardState(1, null), test.next(3000));
      test.fill();
      test.store.write(null, test.next(1200, length));
      for (int small = 0; small < length % 11; small++) {
        test.store.write(null, test.next(1));
      }
      long rest = test.reserve(List.of()).bytes();
      if (rest >= DiskSpace.OVERHEAD_BYTES) {
        test.store.write(null, test.next((int) rest - DiskSpace.OVERHEAD_BYTES));
      }
      assertThat(test.store.log().canStartNewLog()).as("after %d bytes", length).isTrue();
      test.store.startAfter(new EntryId(2, 50));
      test.store.sync();
      test.disk.crash();
      test.store.start();
    }
  }

  @Test
  void startAtTheEndOfTheLogRemovesEarlierEntries() {
    store.start();
    store.write(new HardState(1, null), next(3000, 3000, 3000));
    fill();
    writeWhatFits(700);
    store.sync();
    store.startAfter(new EntryId(1, store.twin.lastIndex()));
    store.sync();
    store.start();
    assertThat(store.log().terms().base()).isEqualTo(new EntryId(1, store.twin.lastIndex()));
  }

  /// A leader's snapshot may also replace entries after its own last index. These entries must not
  /// be removed before the start of the new log is synced.
  @Test
  void entriesAreKeptUntilTheNewStartIsSynced() {
    for (int seed = 0; seed < 50; seed++) {
      FullDiskTest test = new FullDiskTest();
      test.store.start();
      test.store.write(new HardState(1, null), test.next(3000, 3000, 3000));
      test.fill();
      test.writeWhatFits(700);
      test.store.sync();
      test.store.startAfter(new EntryId(2, 1));
      test.store.log().makeRoom();
      SimulatedDisk torn = test.disk.copy(new SplittableRandom(seed));
      torn.crash();
      try {
        test.store.twin.recover(StoreOperations.open(torn));
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  /// A node that starts may find a snapshot ahead of its log. It then begins a new log without a
  /// reservation.
  @Test
  void logCanStartAnewAfterManyStartsOnAFullDisk() {
    store.start();
    store.write(new HardState(1, null), next(3000, 3000, 3000));
    store.sync();
    fill();
    writeWhatFits(10);
    for (int start = 0; start < 20; start++) {
      store.write(new HardState(2 + start, null), List.of());
      store.sync();
      store.start();
      writeWhatFits(10);
    }
    store.startAfter(new EntryId(2, 1000));
    store.sync();
    disk.crash();
    store.start();
    assertThat(store.twin.lastIndex()).isEqualTo(1000);
  }

  @Test
  void nodeStartsOnAFullDisk() {
    store.start();
    store.write(new HardState(1, null), next(3000));
    store.write(null, next(1000));
    store.sync();
    disk.lose("log-00000003");
    fill();
    disk.crash();
    store.start();
    assertThat(reserve(next(3000)).isShort()).isTrue();
    store.write(new HardState(2, new NodeId("2")), next(10));
    store.sync();
    makeRoom();
    assertThat(reserve(next(3000))).isEqualTo(DiskSpace.AMPLE);
  }

  @Test
  void damagedEntryIsRepairedOnAFullDisk() {
    store.start();
    List<Entry> entries = StoreOperations.entries(1, 1, 200, 200);
    store.write(new HardState(1, null), entries);
    store.sync();
    rot(FIRST, ControlBlock.BYTES + 100); // In the data of the first entry.
    fill();
    assertThatThrownBy(() -> store.log().read(1, 1, 1)).isInstanceOf(DamagedEntryException.class);
    store.log().repair(entries);
    store.sync();
    disk.crash();
    assertThat(store.start().damaged()).isEmpty();
    assertThat(store.log().read(1, 2, 1000)).isEqualTo(entries);
  }

  @Test
  void startRestoresAHeaderOnAFullDisk() {
    store.start();
    store.write(new HardState(1, null), next(200));
    store.stop();
    byte[] before = disk.contents(FIRST);
    rot(FIRST, 20); // In the header of the segment.
    fill();
    store.start();
    assertThat(disk.contents(FIRST)).startsWith(Arrays.copyOf(before, ControlBlock.BYTES));
  }

  private void rot(String file, int at) {
    byte[] bytes = disk.contents(file);
    bytes[at] ^= 1;
    disk.rot(file, bytes);
  }

  /// A file system that copies on write may need space for a new name.
  @Test
  void unneededSegmentIsDeletedIfItCannotBeRenamed() {
    Disk full =
        new PassingDisk(disk) {
          @Override
          public void rename(String from, String to) throws IOException {
            if (SegmentName.isSpare(to)) {
              throw new NoRoomException(from + ": No space left on device");
            }
            super.rename(from, to);
          }
        };
    SegmentedLog log = StoreOperations.open(full);
    log.write(new HardState(1, null), StoreOperations.entries(1, 1, 3000, 3000, 3000));
    log.sync();
    assertThat(disk.contents()).contains(FIRST);
    log.compact(2);
    assertThat(disk.contents()).doesNotContain(FIRST).noneMatch(SegmentName::isSpare);
  }

  @Test
  void firstStartOnAFullDiskIsReported() {
    disk.limit(10_000);
    assertThatThrownBy(store::start)
        .isInstanceOf(StorageException.class)
        .hasMessage(
            "disk/segment.tmp: No space left on device; make room on this file system, then start"
                + " the node again");
    disk.kill();
    disk.limit(Long.MAX_VALUE);
    store.start();
  }

  /// The content after an interrupted write is unknown.
  @Test
  void failedWriteToPreparedSpaceIsFinal() {
    for (int room = 0; room < 1000; room += 50) {
      SimulatedDisk thin = new SimulatedDisk("disk", new SplittableRandom(room));
      StoreOperations written = new StoreOperations(thin, new Twin());
      written.start();
      written.write(new HardState(1, null), StoreOperations.entries(1, 1, 500));
      written.sync();
      thin.copyOnWrite();
      thin.limit(thin.used() + room);
      List<Entry> more = StoreOperations.entries(2, 1, 1000, 1500);
      written.twin.write(null, more);
      assertThatThrownBy(() -> written.log().write(null, more))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("No space left on device; make room");
      assertThatThrownBy(written.log()::sync).isInstanceOf(StorageException.class);
      thin.limit(Long.MAX_VALUE);
      thin.crash();
      written.start();
      written.write(null, StoreOperations.entries(written.twin.lastIndex() + 1, 1, 1500));
      written.sync();
    }
  }

  @Test
  void startTakesTheReserveIfAFullDiskCopiesOnWrite() throws IOException {
    store.start();
    store.write(new HardState(1, null), StoreOperations.entries(1, 1, 500));
    store.sync();
    new ReserveFile(disk).allocate(8192);
    disk.kill();
    disk.copyOnWrite();
    disk.limit(disk.used());

    store.start();

    assertThat(store.log().last().index()).isEqualTo(1);
  }

  @Test
  void otherErrorsAreFinal() {
    store.start();
    disk.failAfter(4); // A write to a segment that is being created.
    assertThatThrownBy(() -> reserve(next(20_000)))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("Input/output error");
    assertThatThrownBy(() -> store.log().reserve(WriteLimits.NOTHING))
        .isInstanceOf(StorageException.class);
  }

  /// The disk fills up and empties at random; the log is replaced, restarts and crashes.
  @Test
  void writeWithinTheReservedSpaceIsNeverRefused() {
    int shortTurns = 0;
    for (int seed = 0; seed < 300; seed++) {
      try {
        shortTurns += walk(new SplittableRandom(seed));
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    assertThat(shortTurns).isGreaterThan(1000);
  }

  private static int walk(SplittableRandom random) {
    FullDiskTest test = new FullDiskTest();
    test.store.start();
    int shortTurns = 0;
    for (int turn = 0; turn < 60; turn++) {
      switch (random.nextInt(8)) {
        case 0 -> test.disk.limit(test.disk.used() + random.nextInt(12_000));
        case 1 -> test.makeRoom();
        case 2 -> test.store.sync();
        case 3 -> {
          if (random.nextInt(4) == 0) {
            test.disk.crash();
            test.store.start();
          }
        }
        case 4 -> {
          boolean anew = random.nextInt(3) == 0;
          if (anew && !test.store.log().reserve(WriteLimits.NOTHING.andNewLog()).isShort()) {
            test.store.startAfter(new EntryId(1, test.store.twin.lastIndex() + 5));
          }
        }
        default -> shortTurns += test.turn(random) ? 1 : 0;
      }
    }
    return shortTurns;
  }

  /// Reserves space for some entries, and writes those that fit, except for some random ones.
  private boolean turn(SplittableRandom random) {
    int[] lengths = new int[1 + random.nextInt(6)];
    for (int i = 0; i < lengths.length; i++) {
      lengths[i] = random.nextInt(random.nextInt(10) == 0 ? 8000 : 1500);
    }
    DiskSpace room = reserve(next(lengths));
    DiskSpace left = room;
    List<Integer> taken = new ArrayList<>();
    for (int length : lengths) {
      Entry entry = next(length).getFirst();
      boolean skipped = random.nextInt(5) == 0;
      if (!skipped && left.takes(entry)) {
        left = left.without(entry);
        taken.add(length);
      }
    }
    store.write(null, next(taken.stream().mapToInt(it -> it).toArray()));
    return room.isShort();
  }
}
