package io.raftctl.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.storage.log.SegmentName;
import io.raftctl.storage.log.SegmentedLog;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.Depth;
import io.raftctl.testing.LongRun;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/// Damages the disk of a stopped node. A start must find everything that was synced, or refuse with
/// one line and leave the disk unchanged. It never continues with less, and never fails in another
/// way. Only the term and the vote may be lost, which is then reported.
@CpuBound
final class RotTest {
  private static final int SECTOR = 512;

  /// Long runs damage three times as many places.
  private static final int STEP = Depth.count(3, 1);

  @Test
  void changedByteLosesNoSyncedEntry() {
    for (StoreOperations store : scriptsAtRest()) {
      for (String file : store.disk.contents()) {
        int size = store.disk.contents(file).length;
        for (int at = 0; at < size; at += STEP * (at < 1200 || at % SECTOR < 64 ? 3 : 29)) {
          int place = at;
          damage(store, file, "byte " + at, bytes -> flipped(bytes, place));
        }
      }
    }
  }

  @Test
  void lostSectorLosesNoEntryOfAClosedLog() {
    StoreOperations store = closed();
    for (String file : store.disk.contents()) {
      int size = store.disk.contents(file).length;
      for (int at = 0; at < size; at += SECTOR) {
        int from = at;
        damage(store, file, "zeros at " + at, bytes -> zeroed(bytes, from, from + SECTOR));
      }
    }
  }

  /// One copy of each header is left, which identifies the lost data.
  @Test
  @LongRun
  void closedLogOpensInSpiteOfASingleDamage() {
    StoreOperations store = closed();
    for (String file : store.disk.contents().stream().filter(SegmentName::is).toList()) {
      int size = store.disk.contents(file).length;
      for (int at = 0; at < size; at += STEP) {
        int place = at;
        assertThat(damage(store, file, "byte " + at, bytes -> flipped(bytes, place)))
            .as("%s: byte %d", file, at)
            .isTrue();
      }
      for (int at = 0; at < size; at += SECTOR) {
        int from = at;
        assertThat(damage(store, file, "zeros", bytes -> zeroed(bytes, from, from + SECTOR)))
            .as("%s: zeros at %d", file, at)
            .isTrue();
      }
    }
  }

  /// A power loss can destroy the copies of the last headers. A record with a changed byte must
  /// still be distinguished from a torn record, which lacks bytes.
  @Test
  void changedByteAfterAPowerLossLosesNoSyncedEntry() {
    assertThat(refusedAfterPowerLoss(synced(), 7, 1))
        .as("damages of the only copy of a header")
        .isPositive();
  }

  /// Data and headers may have zeros at their ends. These must not be taken for bytes lost in a
  /// power loss, whatever else is damaged.
  @Test
  @LongRun
  void writtenZerosAreNotTakenForATornRecord() {
    refusedAfterPowerLoss(endingWithZeros(26), 5, 5);
    refusedAfterPowerLoss(endingWithZeros(700), 5, 1); // Whole sectors of zeros.
  }

  /// Damages `count` adjacent bytes at a time, after power losses that destroyed different copies
  /// of headers. Long runs do this at every `step`th position of the log, other runs at every third
  /// of these.
  ///
  /// @return how often the log could not be opened
  private static int refusedAfterPowerLoss(StoreOperations before, int step, int count) {
    int refused = 0;
    for (int seed = 0; seed < 4; seed++) {
      StoreOperations store =
          new StoreOperations(before.disk.copy(new SplittableRandom(seed)), before.twin);
      store.disk.crash();
      for (String file : store.disk.contents().stream().filter(SegmentName::is).toList()) {
        int size = store.disk.contents(file).length;
        for (int at = 0; at + count <= size; at += STEP * step) {
          int place = at;
          boolean opened =
              damage(store, file, "byte " + at, bytes -> flipped(bytes, place, place + count));
          refused += opened ? 0 : 1;
        }
      }
    }
    return refused;
  }

  @Test
  void fileOfAnotherSizeLosesNoSyncedEntry() {
    for (StoreOperations store : scriptsAtRest()) {
      for (String file : store.disk.contents()) {
        int size = store.disk.contents(file).length;
        for (int length : new int[] {0, 1, 511, 512, 513, size / 2, size - SECTOR, size - 1}) {
          damage(store, file, "cut to " + length, bytes -> Arrays.copyOf(bytes, length));
        }
        damage(store, file, "longer", bytes -> Arrays.copyOf(bytes, size + 1));
      }
    }
  }

  @Test
  void missingFileLosesNoSyncedEntry() {
    for (StoreOperations store : scriptsAtRest()) {
      for (String file : store.disk.contents()) {
        SimulatedDisk disk = store.disk.copy(new SplittableRandom(1));
        disk.lose(file);
        requireAllOrRefusal(store, disk, file + ": missing");
      }
    }
  }

  @Test
  void misplacedSectorsLoseNoEntryOfAClosedLog() {
    StoreOperations store = closed();
    for (String file : store.disk.contents()) {
      int sectors = store.disk.contents(file).length / SECTOR;
      for (int from = 0; from < sectors; from++) {
        for (int to = 0; to < sectors; to++) {
          int one = from;
          int other = to;
          damage(store, file, one + " and " + other + " swapped", it -> swapped(it, one, other));
          damage(store, file, one + " copied to " + other, it -> copied(it, one, other));
        }
      }
    }
  }

  @Test
  void copyOfAnotherFileLosesNoSyncedEntry() {
    for (StoreOperations store : scriptsAtRest()) {
      for (String from : store.disk.contents()) {
        for (String to : store.disk.contents()) {
          byte[] bytes = store.disk.contents(from);
          damage(store, to, "copied from " + from, _ -> bytes);
        }
      }
    }
  }

  @Test
  void fileOfAnotherNodeIsRefused() {
    StoreOperations ours = closed();
    SimulatedDisk theirs = new SimulatedDisk("theirs", new SplittableRandom(1));
    DataDirectory.open(theirs, "test", new NodeId("2"), 7, StoreOperations.OPTIONS).close();
    for (String file : theirs.contents()) {
      SimulatedDisk disk = ours.disk.copy(new SplittableRandom(1));
      disk.rot(file, theirs.contents(file));
      requireRefusal(disk, file);
    }
  }

  /// A closed log, one whose process ended after a sync, and one that a snapshot has replaced on a
  /// full disk. The last one begins in the middle of a segment and continues in a reused segment.
  private static StoreOperations[] scriptsAtRest() {
    return new StoreOperations[] {closed(), synced(), startedAnew()};
  }

  private static StoreOperations startedAnew() {
    StoreOperations store =
        new StoreOperations(new SimulatedDisk("disk", new SplittableRandom(1)), new Twin());
    store.start();
    store.write(new HardState(1, new NodeId("1")), StoreOperations.entries(1, 1, 3000, 3000, 300));
    store.sync();
    store.fill();
    store.writeWhatFits(600);
    store.startAfter(new EntryId(2, 40));
    store.sync();
    store.log().makeRoom();
    store.write(new HardState(2, new NodeId("3")), StoreOperations.entries(41, 2, 40, 1000, 600));
    store.sync();
    store.disk.limit(Long.MAX_VALUE);
    return store;
  }

  private static StoreOperations closed() {
    StoreOperations store = synced();
    store.stop();
    return store;
  }

  private static StoreOperations synced() {
    StoreOperations store =
        new StoreOperations(new SimulatedDisk("disk", new SplittableRandom(1)), new Twin());
    store.start();
    store.write(new HardState(1, new NodeId("1")), StoreOperations.entries(1, 1, 100, 0, 600, 600));
    store.sync();
    store.write(null, StoreOperations.entries(5, 1, 100, 2000));
    store.sync();
    store.write(new HardState(2, new NodeId("3")), StoreOperations.entries(4, 2, 40, 1000, 1200));
    store.sync();
    store.write(new HardState(3, null), StoreOperations.entries(7, 3, 5, 6));
    store.sync();
    return store;
  }

  /// A log whose last entry has `length` bytes. Most of these, and of the bytes of its term, are
  /// zeros.
  private static StoreOperations endingWithZeros(int length) {
    StoreOperations store =
        new StoreOperations(new SimulatedDisk("disk", new SplittableRandom(1)), new Twin());
    store.start();
    store.write(new HardState(256, null), StoreOperations.entries(1, 256, 100, 600));
    store.sync();
    byte[] data = Arrays.copyOf(new byte[] {2, 2, 'r', 'a', 'f', 't'}, length);
    store.write(null, List.of(new Entry(new EntryId(256, 3), Entry.Kind.COMMAND, data)));
    store.sync();
    return store;
  }

  private static boolean damage(
      StoreOperations store, String file, String what, UnaryOperator<byte[]> damaging) {
    SimulatedDisk disk = store.disk.copy(new SplittableRandom(1));
    disk.rot(file, damaging.apply(disk.contents(file)));
    return requireAllOrRefusal(store, disk, file + ": " + what);
  }

  /// @return whether the log could be opened
  private static boolean requireAllOrRefusal(
      StoreOperations store, SimulatedDisk disk, String what) {
    SimulatedDisk before = disk.copy(new SplittableRandom(1));
    try {
      SegmentedLog log = StoreOperations.open(disk);
      boolean forgot = log.hardState().lost() && what.startsWith("hard-state: ");
      requireAll(store.twin, log, forgot);
      log.close();
      assertThat(requireAll(store.twin, StoreOperations.open(disk), forgot))
          .as("still damaged")
          .isZero();
      return true;
    } catch (StorageException e) {
      assertThat(e.getMessage()).as(what).startsWith("disk").doesNotContain("\n").contains("; ");
      requireUnchanged(before, disk, what);
      return false;
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError(what, e);
    }
  }

  /// @param forgot whether the term and the vote are lost; nothing else may be
  /// @return how many entries are damaged
  private static int requireAll(Twin twin, SegmentedLog log, boolean forgot) {
    if (!forgot) {
      return twin.requireAllSynced(log);
    }
    twin.requireSyncedEntries(log);
    return 0;
  }

  private static void requireRefusal(SimulatedDisk disk, String what) {
    SimulatedDisk before = disk.copy(new SplittableRandom(1));
    try {
      StoreOperations.open(disk);
      fail(what + " was accepted");
    } catch (StorageException e) {
      requireUnchanged(before, disk, what);
    }
  }

  private static void requireUnchanged(SimulatedDisk before, SimulatedDisk after, String what) {
    assertThat(after.operations()).as(what).isZero();
    assertThat(after.contents()).as(what).isEqualTo(before.contents());
  }

  private static byte[] flipped(byte[] bytes, int at) {
    return flipped(bytes, at, at + 1);
  }

  private static byte[] flipped(byte[] bytes, int from, int to) {
    for (int at = from; at < to; at++) {
      bytes[at] ^=
          (byte) (bytes[at] == 0x41 ? 0x42 : 0x41); // A zero could be the result of a torn write.
    }
    return bytes;
  }

  private static byte[] zeroed(byte[] bytes, int from, int to) {
    Arrays.fill(bytes, from, Math.min(to, bytes.length), (byte) 0);
    return bytes;
  }

  private static byte[] swapped(byte[] bytes, int one, int other) {
    byte[] sector = Arrays.copyOfRange(bytes, one * SECTOR, (one + 1) * SECTOR);
    copied(bytes, other, one);
    System.arraycopy(sector, 0, bytes, other * SECTOR, SECTOR);
    return bytes;
  }

  private static byte[] copied(byte[] bytes, int from, int to) {
    System.arraycopy(bytes, from * SECTOR, bytes, to * SECTOR, SECTOR);
    return bytes;
  }
}
