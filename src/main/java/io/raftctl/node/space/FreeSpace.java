package io.raftctl.node.space;

import io.raftctl.health.DiskMargin;
import io.raftctl.node.values.ValueOptions;
import io.raftctl.storage.Disk;
import io.raftctl.storage.ReserveFile;
import java.io.IOException;

/// The free space of a node's disk, compared with the space that the node needs to free more: that
/// of a snapshot, and of the values that it copies out of a file.
///
/// The node holds that much in a [ReserveFile]. It also keeps a margin free, in which a follower
/// still accepts entries. So nodes with equal disks get the deletions that follow the last write. A
/// node with little data has neither. Any thread may call.
public final class FreeSpace {
  /// The space for copies is one value file, but at most this part of the data.
  private static final int DATA_DIVISOR = 4;

  private final Disk disk;
  private final ReserveFile reserve;
  private final long valueFileBytes;
  private final long freeBytesMin;

  private volatile Needs needs = Needs.NONE;

  /// The free space and the needed part of the reserve, at the last [#measure]. The rest of a
  /// reserve that is too large is of no use to the log.
  private volatile long availableBytes = Long.MAX_VALUE;

  /// The size of the reserve; negative if it is unknown. Guarded by this object.
  private long heldBytes = -1;

  private volatile boolean isReserveInUse;

  private record Needs(long reserveBytes, long lowBytes, long nearlyFullBytes, long snapshotBytes) {
    static final Needs NONE = new Needs(0, 0, 0, 0);
  }

  public FreeSpace(Disk disk, ValueOptions options) {
    this.disk = disk;
    this.reserve = new ReserveFile(disk);
    this.valueFileBytes = options.fileBytes();
    this.freeBytesMin = options.freeBytesMin();
  }

  /// @param storedBytes the size of the files that deletions can free
  /// @param dataBytes the size of the keys and their history
  /// @param snapshotBytes the size of the newest snapshot's file. The next one may be twice as
  ///   large
  public void plan(long storedBytes, long dataBytes, long snapshotBytes) {
    long copyBytes = Math.min(valueFileBytes, storedBytes / DATA_DIVISOR);
    long reserveBytes = copyBytes + snapshotBytes;
    needs =
        storedBytes < valueFileBytes / 2
            ? Needs.NONE
            : new Needs(
                reserveBytes,
                reserveBytes + 2 * copyBytes + snapshotBytes,
                reserveBytes + DiskMargin.freeBytesMin(freeBytesMin, dataBytes, snapshotBytes),
                snapshotBytes);
  }

  /// The size of a snapshot in the last plan.
  public long snapshotBytes() {
    return needs.snapshotBytes;
  }

  /// Whether the node has enough data for a reserve.
  public boolean isWatched() {
    return needs.reserveBytes > 0;
  }

  /// Whether the node has to free space before its usual snapshots would.
  public boolean isNearlyFull() {
    return availableBytes < needs.nearlyFullBytes;
  }

  /// Whether the margin is in use, so that the data must not grow.
  public boolean isLow() {
    return availableBytes < needs.lowBytes;
  }

  public boolean isReserveInUse() {
    return isReserveInUse;
  }

  /// It may wait for the disk, as do the methods below.
  public synchronized void measure() {
    long freeBytes = disk.freeBytes();
    availableBytes =
        freeBytes == Long.MAX_VALUE
            ? freeBytes
            : freeBytes + Math.min(heldBytes(), needs.reserveBytes);
  }

  /// The space that a cleaning may take. Unless writes have stopped, they get a part of it too.
  public long bytesForCopies(long snapshotBytes) {
    long bytes = disk.freeBytes() - snapshotBytes;
    return isLow() ? bytes - snapshotBytes / 2 : Math.max(bytes / 2, bytes - 4 * valueFileBytes);
  }

  /// Makes the reserve available until the next [#restoreReserve].
  public synchronized void releaseReserve() {
    isReserveInUse = true;
    resize(0);
  }

  /// Creates as much of the reserve as fits, and changes its size if that is far from the needed
  /// one.
  public synchronized void restoreReserve() {
    measure();
    long wanted = Math.min(needs.reserveBytes, availableBytes);
    long held = heldBytes();
    if (wanted > held + held / 8 || wanted < held / 2) {
      resize(wanted);
    }
    isReserveInUse = false;
  }

  /// Shrinks the reserve until a value file would fit beside it. A file of the log is half as
  /// large. The reserve stays if even that cannot fit.
  public synchronized void makeRoomForLog() {
    measure();
    long lacking = valueFileBytes - disk.freeBytes();
    if (lacking > 0 && heldBytes() > 0 && lacking - heldBytes() <= valueFileBytes / 2) {
      resize(Math.max(0, heldBytes() - lacking));
    }
  }

  private void resize(long bytes) {
    heldBytes = -1;
    try {
      if (bytes == 0) {
        reserve.remove();
      } else {
        reserve.allocate(bytes);
      }
    } catch (IOException e) {
      // The node works without a reserve, and tries again. A faulty disk fails other writes too.
    }
  }

  private long heldBytes() {
    try {
      heldBytes = heldBytes < 0 ? reserve.bytes() : heldBytes;
      return heldBytes;
    } catch (IOException e) {
      return 0;
    }
  }
}
