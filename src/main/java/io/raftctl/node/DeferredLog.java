package io.raftctl.node;

import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.DiskSpace;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.log.DamagedEntry;
import io.raftctl.raft.log.TermRuns;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.WriteLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A log whose appends wait in memory until the next sync, so that the thread that syncs writes
/// them. A write can block as long as a sync, and the loop's thread also serves the sockets.
///
/// A write promises nothing before its sync, so the delay changes no guarantee. The space for the
/// waiting entries is reserved ahead. Once it is used up, [#reserve] waits for the disk, which
/// limits their memory.
final class DeferredLog implements LogStore {

  /// A reservation is repeated after this time, so that an idle node notices a full disk too.
  private static final long RESERVATION_NANOS = Duration.ofMillis(250).toNanos();

  private final LogStore disk;
  private final WriteLimits ahead;
  private final NodeClock clock;

  /// Held while a thread writes to `disk`, or reserves its space.
  private final Object writing = new Object();

  // The fields below are guarded by this object, which is never held during input or output.
  private List<Write> waiting = new ArrayList<>();

  /// The space that the entries in `waiting` need.
  private long waitingBytes;

  /// The lowest index that is not written yet, also while its write is in progress.
  private long firstUnwritten = Long.MAX_VALUE;

  /// The space that is certain for further entries.
  private long reservedBytes;

  private long reservedNanos;

  private record Write(@Nullable HardState hardState, List<Entry> entries) {}

  /// @param aheadBytes the space that is reserved for waiting entries
  DeferredLog(LogStore disk, int aheadBytes, NodeClock clock) {
    this.ahead = new WriteLimits(aheadBytes, aheadBytes, false);
    this.clock = clock;
    this.disk = disk;
  }

  /// Whether a turn can reserve and write this many bytes without the disk.
  synchronized boolean takesAtOnce(long bytes) {
    return isReserved(bytes, RESERVATION_NANOS);
  }

  /// While entries wait, the next sync repeats the reservation.
  private boolean isReserved(long bytes, long ageNanosMax) {
    return bytes <= reservedBytes
        && (firstUnwritten != Long.MAX_VALUE || clock.steadyNanos() - reservedNanos < ageNanosMax);
  }

  @Override
  public DiskSpace reserve(WriteLimits demand) {
    synchronized (this) {
      // The longer age keeps the promise of a recent `takesAtOnce`.
      if (!demand.newLog() && isReserved(demand.bytes(), 2 * RESERVATION_NANOS)) {
        return DiskSpace.AMPLE;
      }
    }
    synchronized (writing) {
      writeWaiting();
      reserveAhead();
      return disk.reserve(demand);
    }
  }

  private void reserveAhead() {
    boolean isShort = disk.reserve(ahead).isShort();
    synchronized (this) {
      reservedBytes = isShort ? 0 : ahead.bytes() - waitingBytes;
      reservedNanos = clock.steadyNanos();
    }
  }

  @Override
  public synchronized void write(@Nullable HardState hardState, List<Entry> entries) {
    waiting.add(new Write(hardState, entries));
    for (Entry entry : entries) {
      waitingBytes += DiskSpace.bytesOf(entry);
      reservedBytes -= DiskSpace.bytesOf(entry);
      firstUnwritten = Math.min(firstUnwritten, entry.index());
    }
  }

  /// Entries that continue each other share one write.
  private void writeWaiting() {
    HardState hardState = null;
    List<Entry> joined = new ArrayList<>();
    for (Write next : takeWaiting()) {
      if (!joined.isEmpty()
          && !next.entries.isEmpty()
          && next.entries.getFirst().index() != joined.getLast().index() + 1) {
        disk.write(hardState, joined);
        joined = new ArrayList<>();
      }
      hardState = next.hardState == null ? hardState : next.hardState;
      joined.addAll(next.entries);
    }
    if (hardState != null || !joined.isEmpty()) {
      disk.write(hardState, joined);
    }
    synchronized (this) {
      firstUnwritten = Long.MAX_VALUE;
      for (Write later : waiting) {
        firstUnwritten =
            later.entries.isEmpty()
                ? firstUnwritten
                : Math.min(firstUnwritten, later.entries.getFirst().index());
      }
    }
  }

  private synchronized List<Write> takeWaiting() {
    List<Write> taken = waiting;
    waiting = new ArrayList<>();
    waitingBytes = 0;
    return taken;
  }

  @Override
  public void sync() {
    writeDeferred();
    syncWritten();
  }

  /// The first half of a sync.
  void writeDeferred() {
    synchronized (writing) {
      writeWaiting();
      reserveAhead();
    }
  }

  /// The second half of a sync. Entries that wait in memory are not synced.
  void syncWritten() {
    disk.sync();
  }

  synchronized boolean hasUnwritten() {
    return firstUnwritten != Long.MAX_VALUE;
  }

  @Override
  public List<Entry> read(long from, long to, long bytesMax) {
    if (isUnwritten(to)) {
      synchronized (writing) {
        writeWaiting();
      }
    }
    return disk.read(from, to, bytesMax);
  }

  private synchronized boolean isUnwritten(long index) {
    return index >= firstUnwritten;
  }

  /// Runs an operation that depends on all earlier writes.
  private <T> T afterWrites(Supplier<T> operation) {
    synchronized (writing) {
      writeWaiting();
      return operation.get();
    }
  }

  @Override
  public HardState hardState() {
    return afterWrites(disk::hardState);
  }

  @Override
  public TermRuns terms() {
    return afterWrites(disk::terms);
  }

  @Override
  public List<Entry> configurations() {
    return afterWrites(disk::configurations);
  }

  @Override
  public EntryId base() {
    return disk.base();
  }

  @Override
  public List<DamagedEntry> damaged() {
    return disk.damaged();
  }

  @Override
  public void repair(List<Entry> entries) {
    if (!entries.isEmpty()) {
      synchronized (writing) {
        writeWaiting();
        disk.repair(entries);
      }
    }
  }

  @Override
  public boolean canStartNewLog() {
    return afterWrites(disk::canStartNewLog);
  }

  @Override
  public void makeRoom() {
    synchronized (writing) {
      disk.makeRoom();
    }
  }

  @Override
  public boolean removeSpares() {
    return disk.removeSpares();
  }

  @Override
  public void startAfter(EntryId last) {
    synchronized (writing) {
      writeWaiting();
      disk.startAfter(last);
      synchronized (this) {
        reservedBytes = 0; // The new log has begun in another segment.
      }
    }
  }

  @Override
  public void compact(long last) {
    disk.compact(last);
  }

  @Override
  public void close() {
    try {
      synchronized (writing) {
        writeWaiting();
      }
    } catch (StorageException e) {
      // The log has failed, and no sync has promised these entries.
    }
    disk.close();
  }
}
