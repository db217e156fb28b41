package io.raftctl.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.lab.simulation.disk.SimulatedDisk.SimulatedCrash;
import io.raftctl.raft.DiskSpace;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.storage.log.SegmentedLog;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A store on a simulated disk and its twin, with the same operations on both.
final class StoreOperations {
  static final LogOptions OPTIONS = new LogOptions(5120, Runnable::run);
  static final NodeId NODE = new NodeId("1");

  final SimulatedDisk disk;
  final Twin twin;
  private @Nullable SegmentedLog log;

  StoreOperations(SimulatedDisk disk, Twin twin) {
    this.disk = disk;
    this.twin = twin;
  }

  static SegmentedLog open(Disk disk) {
    return DataDirectory.open(disk, "test", NODE, 7, OPTIONS);
  }

  /// Starts a store, and checks its recovered content.
  SegmentedLog start() {
    SegmentedLog started = open(disk);
    twin.recover(started);
    log = started;
    return started;
  }

  void write(@Nullable HardState state, List<Entry> entries) {
    twin.write(state, entries);
    log().write(state, entries);
    assertThat(log().hardState()).isEqualTo(twin.state());
  }

  void startAfter(EntryId last) {
    twin.startAfter(last);
    log().startAfter(last);
  }

  void compact(long last) {
    twin.compact(last);
    log().compact(last);
  }

  void sync() {
    log().sync();
    twin.sync();
  }

  void stop() {
    log().close();
    twin.sync();
  }

  SegmentedLog log() {
    if (log == null) {
      throw new IllegalStateException("not started");
    }
    return log;
  }

  /// Writes, syncs and restarts a store, with about 150 operations of the disk.
  void runAll() {
    start();
    write(new HardState(1, new NodeId("1")), List.of());
    sync();
    write(null, entries(1, 1, 10, 0, 100, 30));
    sync();
    write(null, entries(4, 1, 700));
    write(null, entries(5, 1, 1, 511, 512));
    sync();
    write(null, entries(8, 1, 900, 900, 900, 900, 900));
    sync();
    write(new HardState(2, null), List.of());
    write(new HardState(2, new NodeId("3")), entries(13, 2, 40, 40));
    sync();
    write(null, entries(7, 2, 300, 40)); // Replaces entries in two segments.
    write(null, entries(9, 2, 6000, 20)); // An entry larger than a segment.
    sync();
    stop();
    start();
    write(new HardState(3, null), entries(10, 3, 1000, 1000, 1000, 1000, 1000));
    write(null, entries(12, 4, 8, 8)); // Replaces entries that were never synced.
    start(); // The previous process was killed.
    write(new HardState(5, new NodeId("2")), entries(twin.lastIndex() + 1, 5, 64, 3500));
    sync();
    write(null, entries(twin.lastIndex() + 1, 5, 2000, 2, 2, 2));
  }

  /// Operations that remove the first segments of a log: compaction, and a leader's snapshot that
  /// replaces the whole log.
  void runSnapshots() {
    start();
    write(new HardState(1, new NodeId("1")), entries(1, 1, 900, 900, 900, 900, 900, 900));
    sync();
    write(null, entries(7, 1, 900, 900, 900, 900, 900));
    compact(5); // Removes the first segment.
    sync();
    write(
        new HardState(2, null),
        entries(10, 2, 900, 900, 900, 900)); // Across the border of a segment.
    compact(9);
    sync();
    write(null, entries(14, 2, 2000, 2000, 2000, 2000));
    compact(17); // Takes effect only after the sync of entry 17.
    sync();
    stop();
    start();
    write(null, entries(18, 2, 50, 50));
    startAfter(new EntryId(3, 40));
    write(new HardState(3, null), entries(41, 3, 700, 50));
    sync();
    startAfter(new EntryId(4, 60));
    start(); // The previous process was killed.
    startAfter(new EntryId(5, 70));
    sync();
    write(new HardState(6, null), entries(71, 6, 3000, 3000));
    write(null, entries(71, 7, 3000, 3000)); // Replaces the last entries before two segments.
    sync();
    compact(72);
    stop();
    start();
  }

  /// Operations on a full disk. A leader's snapshot replaces the log while there is no space for
  /// another segment. Segments that the snapshot or a compaction makes unnecessary are reused.
  /// Other programs use the rest of the space.
  void runOnFullDisk() {
    start();
    write(new HardState(1, NODE), entries(1, 1, 900, 900, 900, 900, 900, 900));
    sync();
    fill();
    writeWhatFits(900);
    sync();
    startAfter(new EntryId(2, 40)); // In the middle of the last segment.
    write(new HardState(2, null), List.of());
    sync();
    fill();
    log().makeRoom();
    writeWhatFits(900); // In the former first segment.
    sync();
    compact(twin.lastIndex() - 1);
    sync();
    fill();
    log().makeRoom();
    long last = Math.max(twin.lastIndex(), twin.firstReplaceable());
    write(new HardState(3, NODE), entries(last, 3, 900, 900)); // Across the border of a segment.
    sync();
    stop();
    start(); // Still on a full disk.
    writeWhatFits(900);
    startAfter(new EntryId(4, twin.firstReplaceable())); // The log has another term at this index.
    log().makeRoom();
    sync();
    start(); // The previous process was killed.
    fill();
    log().makeRoom();
    writeWhatFits(900);
    startAfter(new EntryId(5, 70)); // Not synced by this process.
    start();
    compact(70);
    fill();
    log().makeRoom();
    writeWhatFits(1200);
    sync();
    stop();
    start();
  }

  /// Other programs use the free space.
  void fill() {
    disk.limit(disk.used());
  }

  DiskSpace reserve(List<Entry> entries) {
    WriteLimits demand = WriteLimits.NOTHING;
    for (Entry entry : entries) {
      demand = demand.andData(entry.data().length);
    }
    return log().reserve(demand);
  }

  /// The next entries, with data of these lengths.
  List<Entry> next(int... lengths) {
    return entries(twin.lastIndex() + 1, Math.max(1, twin.lastTerm()), lengths);
  }

  /// Writes entries with `length` bytes of data until the reserved space is too small for another.
  ///
  /// @return the number of entries written since the disk was reported as full
  int writeWhatFits(int length) {
    int count = 0;
    DiskSpace room = reserve(next(length));
    while (room.takes(next(length).getFirst())) {
      count += room.isShort() ? 1 : 0;
      write(null, next(length));
      room = reserve(next(length));
    }
    return count;
  }

  /// The operations of a node after a crash: it recovers on a disk that is as full as before, and
  /// continues once there is space.
  void recoverAndContinue(RandomGenerator random) {
    start();
    reserve(List.of());
    disk.limit(Long.MAX_VALUE);
    log().makeRoom();
    for (int i = 0; i < 3; i++) {
      randomStep(random);
    }
  }

  /// Runs a random operation. Few of them replace the whole log.
  void randomStep(RandomGenerator random) {
    switch (random.nextInt(8)) {
      case 6 -> compact(twin.lastIndex());
      case 7 -> {
        if (random.nextInt(4) == 0) {
          startAfter(new EntryId(twin.lastTerm() + 1, twin.lastIndex() + random.nextInt(1, 9)));
        }
      }
      case 0 -> sync();
      case 1 -> {
        long term = twin.state().term() + 1;
        write(new HardState(term, random.nextBoolean() ? null : NODE), List.of());
      }
      case 2 -> {
        long last = twin.lastIndex();
        long from =
            Math.max(
                twin.firstReplaceable(), last + 1 - random.nextInt(1 + (int) Math.min(last, 12)));
        write(null, randomEntries(random, from, twin.lastTerm() + 1));
      }
      default ->
          write(null, randomEntries(random, twin.lastIndex() + 1, Math.max(1, twin.lastTerm())));
    }
  }

  /// Runs steps until the disk crashes.
  ///
  /// @return whether it crashed
  static boolean crashes(Runnable steps) {
    try {
      steps.run();
      return false;
    } catch (SimulatedCrash e) {
      return true;
    }
  }

  /// Entries of a term with data of these lengths. No byte of the data is zero, so zeros in place
  /// of a lost sector always differ from it.
  static List<Entry> entries(long first, long term, int... lengths) {
    List<Entry> entries = new ArrayList<>();
    for (int length : lengths) {
      EntryId id = new EntryId(term, first + entries.size());
      byte[] data = new byte[length];
      int value = (int) ((31 * id.index() + 7 * term) % 255);
      for (int i = 0; i < length; i++) {
        value = value == 255 ? 1 : value + 1;
        data[i] = (byte) value;
      }
      entries.add(new Entry(id, Entry.Kind.COMMAND, data));
    }
    return entries;
  }

  private static List<Entry> randomEntries(RandomGenerator random, long first, long term) {
    int[] lengths = new int[1 + random.nextInt(5)];
    for (int i = 0; i < lengths.length; i++) {
      lengths[i] = random.nextInt(random.nextInt(20) == 0 ? 6000 : 600);
    }
    return entries(first, term, lengths);
  }
}
