package io.raftctl.lab.simulation.disk;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The content of a file: as a process sees it, and as it is stored on the disk.
final class Content {
  private static final int SECTOR = 512;
  private static final byte[] ZEROS = new byte[SECTOR];

  /// One in this many of the unsynced sectors that survive a power loss is torn, on average.
  private static final int SECTORS_PER_TORN_ONE = 4;

  private byte[] bytes = {};
  private int size;
  private byte[] platter = {};
  private int platterSize;

  /// The unsynced sectors, each with its content after each write.
  private NavigableMap<Integer, List<byte[]>> unsynced = new TreeMap<>();

  /// The last write to each stored sector since the second-to-last power loss; null if writes are
  /// not remembered.
  private final @Nullable NavigableMap<Integer, LastWrite> lastWrites;

  /// @param moment a number that grows with time
  /// @param before the previous content of the sector
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record LastWrite(long moment, byte[] before) {}

  /// @param remembers whether stored writes can later turn out to be misdirected
  Content(boolean remembers) {
    lastWrites = remembers ? new TreeMap<>() : null;
  }

  /// A copy without the remembered writes.
  Content copy() {
    Content copy = new Content(false);
    copy.bytes = bytes.clone();
    copy.size = size;
    copy.platter = platter.clone();
    copy.platterSize = platterSize;
    unsynced.forEach((sector, versions) -> copy.unsynced.put(sector, new ArrayList<>(versions)));
    return copy;
  }

  int size() {
    return size;
  }

  /// The whole content, as a process sees it.
  byte[] bytes() {
    return Arrays.copyOf(bytes, size);
  }

  /// Replaces the content, as if the new one had been synced.
  void become(byte[] other) {
    size = 0;
    write(ByteBuffer.wrap(other), 0);
    unsynced.forEach((sector, versions) -> settle(sector, versions.getLast()));
    unsynced.clear();
    platterSize = size;
  }

  /// The complete sectors whose last write is remembered, with its moment.
  NavigableMap<Integer, Long> lastWrites() {
    NavigableMap<Integer, Long> moments = new TreeMap<>();
    if (lastWrites != null) {
      lastWrites
          .headMap(platterSize / SECTOR)
          .forEach((sector, write) -> moments.put(sector, write.moment));
    }
    return moments;
  }

  /// The content of a sector before its last write, which must be remembered.
  byte[] before(int sector) {
    LastWrite write = lastWrites == null ? null : lastWrites.get(sector);
    if (write == null) {
      throw new IllegalArgumentException("nothing is known of a write to sector " + sector);
    }
    return write.before;
  }

  /// Replaces the content of a sector, in memory and on the disk, and forgets its last write.
  void put(int sector, byte[] other) {
    if (lastWrites != null) {
      lastWrites.remove(sector);
    }
    settle(sector, other);
    System.arraycopy(other, 0, bytes, sector * SECTOR, SECTOR);
  }

  int read(ByteBuffer target, long position) {
    int from = (int) Math.min(position, size);
    int length = Math.min(target.remaining(), size - from);
    target.put(bytes, from, length);
    return length;
  }

  void write(ByteBuffer source, int position) {
    int end = position + source.remaining();
    bytes = grown(bytes, end);
    size = Math.max(size, end);
    source.get(bytes, position, end - position);
    for (int sector = position / SECTOR; sector * SECTOR < end; sector++) {
      unsynced.computeIfAbsent(sector, _ -> new ArrayList<>(1)).add(version(sector));
    }
  }

  /// The current content of a sector, which must not be changed. Most written sectors are zeros of
  /// a new segment.
  private byte[] version(int sector) {
    int from = sector * SECTOR;
    boolean blank = Arrays.equals(bytes, from, from + SECTOR, ZEROS, 0, SECTOR);
    return blank ? ZEROS : Arrays.copyOfRange(bytes, from, from + SECTOR);
  }

  /// @param moment the moment at which the writes are stored
  void sync(long moment) {
    unsynced.forEach((sector, versions) -> settle(sector, versions.getLast(), moment));
    unsynced.clear();
    platterSize = size;
  }

  void failSync(RandomGenerator random, long moment) {
    unsynced.forEach((sector, versions) -> {
      if (random.nextBoolean()) {
        settle(sector, versions.getLast(), moment);
      }
    });
    unsynced.clear();
    platterSize = random.nextBoolean() ? size : platterSize;
  }

  /// @param since the moment of the previous power loss; writes before it can no longer turn out to
  ///   be misdirected
  void crash(RandomGenerator random, double keep, long since, long moment) {
    if (lastWrites != null) {
      lastWrites.values().removeIf(write -> write.moment <= since);
    }
    unsynced.forEach((sector, versions) -> {
      if (random.nextDouble() < keep) {
        settle(sector, survivor(sector, versions, random), moment);
      }
    });
    unsynced.clear();
    if (size > platterSize && random.nextDouble() < keep) {
      platterSize = random.nextBoolean() ? size : random.nextInt(platterSize, size + 1);
    }
    platter = grown(platter, platterSize);
    Arrays.fill(platter, platterSize, platter.length, (byte) 0);
    bytes = platter.clone();
    size = platterSize;
  }

  /// The content of a sector after a power loss: its content after one of the unsynced writes, or
  /// with only some of the bytes of that write, because the device may read the sector during the
  /// write.
  private byte[] survivor(int sector, List<byte[]> versions, RandomGenerator random) {
    int last = random.nextInt(versions.size());
    byte[] after = versions.get(last);
    if (random.nextInt(SECTORS_PER_TORN_ONE) > 0) {
      return after;
    }
    platter = grown(platter, (sector + 1) * SECTOR);
    int at = sector * SECTOR;
    byte[] before =
        last > 0 ? versions.get(last - 1) : Arrays.copyOfRange(platter, at, at + SECTOR);
    return torn(before, after, random);
  }

  /// Applies one contiguous part of a write, which begins and ends at any byte.
  private static byte[] torn(byte[] before, byte[] after, RandomGenerator random) {
    int first = Arrays.mismatch(before, after);
    if (first < 0) {
      return after;
    }
    int end = SECTOR;
    while (before[end - 1] == after[end - 1]) {
      end--;
    }
    int from = random.nextBoolean() ? first : random.nextInt(first, end);
    int to = random.nextBoolean() ? end : random.nextInt(from, end);
    byte[] torn = before.clone();
    System.arraycopy(after, from, torn, from, to - from);
    return torn;
  }

  /// Drops pages from memory that a failed sync has marked as clean. Then the stored bytes are
  /// visible again.
  void dropCleanPages(RandomGenerator random) {
    platter = grown(platter, bytes.length);
    for (int sector = 0; sector * SECTOR < bytes.length; sector++) {
      if (!unsynced.containsKey(sector) && random.nextBoolean()) {
        System.arraycopy(platter, sector * SECTOR, bytes, sector * SECTOR, SECTOR);
      }
    }
  }

  private void settle(int sector, byte[] version, long moment) {
    if (lastWrites != null) {
      platter = grown(platter, (sector + 1) * SECTOR);
      byte[] before = Arrays.copyOfRange(platter, sector * SECTOR, (sector + 1) * SECTOR);
      lastWrites.put(sector, new LastWrite(moment, before));
    }
    settle(sector, version);
  }

  private void settle(int sector, byte[] version) {
    platter = grown(platter, (sector + 1) * SECTOR);
    System.arraycopy(version, 0, platter, sector * SECTOR, SECTOR);
  }

  /// Extends the array to at least `size` bytes, in whole sectors.
  private static byte[] grown(byte[] bytes, int size) {
    if (bytes.length >= size) {
      return bytes;
    }
    int doubled = Math.max(size, 2 * bytes.length);
    return Arrays.copyOf(bytes, (doubled + SECTOR - 1) / SECTOR * SECTOR);
  }
}
