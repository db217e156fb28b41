package io.raftctl.storage.log;

import io.raftctl.raft.DiskSpace;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.log.DamagedEntry;
import io.raftctl.raft.log.DamagedEntryException;
import io.raftctl.raft.log.TermRuns;
import io.raftctl.storage.Disk;
import io.raftctl.storage.HardStateFile;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.WriteLimits;
import io.raftctl.storage.log.RecordFormat.Position;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/// The log on disk, stored in segments. [RecordFormat] describes the format.
///
/// While the log is open, a record is overwritten only to repair it. An entry that replaces others
/// is appended, and the latest record of an index counts.
public final class SegmentedLog implements LogStore {
  private final SegmentChain chain;
  private final HardStateFile hardStateFile;

  /// Owned by the thread that writes.
  private final SegmentWriter writer;

  /// The positions of the entries in the current batch. Owned by the thread that writes.
  private long[] batch = new long[64];

  /// The number of records before each of them in its segment.
  private int[] batchOrdinals = new int[64];

  private final EntryReader reader;
  private final EntryRepair repair;
  private final List<DamagedEntry> damagedAtStart;

  /// The syncs since the current segment was begun.
  private final AtomicInteger segmentSyncs = new AtomicInteger();

  /// Held by the thread that syncs.
  private final Object syncLock = new Object();

  /// Records are announced by the thread that writes; copies are written by the thread that syncs.
  private final HeaderCopyWriter headerCopies;

  /// Locked for reading by readers, and for writing while an unneeded segment is closed.
  private final ReadWriteLock segmentsInUse = new ReentrantReadWriteLock();

  /// Guards the fields down to `failure`; never held during input or output.
  private final Object lock = new Object();

  private final LogIndex index;
  private HardState hardState;

  /// The indexes at which the log may have configuration entries. A start reads only these.
  private final NavigableSet<Long> configurations;

  /// The end of the written records. Everything from `durable` up to here may be unsynced.
  private long written;

  /// Entries up to this index are not needed any more.
  private long unneeded;

  private @Nullable StorageException failure;

  /// Everything before this position is synced.
  private volatile long durable;

  private SegmentedLog(SegmentChain chain, HardStateFile hardStateFile, Recovery recovery) {
    this.chain = chain;
    this.hardStateFile = hardStateFile;
    this.hardState = hardStateFile.state();
    this.index = recovery.index();
    this.headerCopies = recovery.headerCopies();
    this.damagedAtStart = recovery.damaged();
    this.configurations = new TreeSet<>(recovery.configurations());
    this.reader = new EntryReader(chain, this::runOf);
    this.repair = new EntryRepair(chain, reader);
    this.writer =
        new SegmentWriter(
            recovery.segment(),
            recovery.end(),
            recovery.records(),
            recovery.lastChecksum(),
            headerCopies);
    this.written = Position.of(recovery.segment(), recovery.end());
    this.durable = written;
  }

  /// Creates the files of an empty log.
  public static void create(Disk disk, int owner, LogOptions options) throws IOException {
    HardStateFile.create(disk, owner);
    SegmentChain.create(disk, owner, options);
  }

  /// Recovers the log and the hard state. Nothing is changed before both have been read and found
  /// usable. A missing file of the hard state counts as a lost state, and is replaced.
  public static SegmentedLog open(Disk disk, int owner, LogOptions options) throws IOException {
    SegmentChain chain = SegmentChain.open(disk, owner, options);
    HardStateFile hardStateFile = null;
    SegmentedLog log = null;
    try {
      Recovery recovery = Recovery.scan(chain, Recovery.Observer.NONE, false);
      hardStateFile = HardStateFile.openOrReplace(disk, owner);
      log = recover(chain, recovery, hardStateFile);
      return log;
    } finally {
      if (log == null) {
        closeFiles(chain, hardStateFile);
      }
    }
  }

  private static SegmentedLog recover(
      SegmentChain chain, Recovery recovery, HardStateFile hardStateFile) throws IOException {
    chain.removeLeftovers();
    recovery.repair();
    hardStateFile.settle(recovery.index().terms().last().term());
    SegmentedLog log = new SegmentedLog(chain, hardStateFile, recovery);
    chain.prepareAfter(recovery.segment());
    if (!recovery.endsWithMark()) {
      log.mark();
    }
    return log;
  }

  @Override
  public HardState hardState() {
    synchronized (lock) {
      return hardState;
    }
  }

  @Override
  public TermRuns terms() {
    synchronized (lock) {
      return index.terms().copy();
    }
  }

  @Override
  public EntryId last() {
    synchronized (lock) {
      return index.terms().last();
    }
  }

  @Override
  public EntryId base() {
    synchronized (lock) {
      return index.terms().base();
    }
  }

  @Override
  public List<DamagedEntry> damaged() {
    return damagedAtStart;
  }

  @Override
  public List<Entry> configurations() {
    List<Long> indexes;
    synchronized (lock) {
      TermRuns terms = index.terms();
      indexes = List.copyOf(configurations.subSet(terms.firstIndex(), terms.lastIndex() + 1));
    }
    List<Entry> found = new ArrayList<>();
    for (long at : indexes) {
      try {
        found.addAll(read(at, at, 0));
      } catch (DamagedEntryException e) {
        // The core learns of it when it is repaired.
      }
    }
    return found.stream().filter(it -> it.kind() == Entry.Kind.CONFIGURATION).toList();
  }

  /// @throws IllegalArgumentException if the entries do not follow each other and the log
  @Override
  public void write(@Nullable HardState newHardState, List<Entry> entries) {
    requireHealthy();
    synchronized (lock) {
      index.requireFits(entries);
    }
    try {
      append(entries);
    } catch (IOException e) {
      throw fail(StorageException.failed(e));
    }
    publish(newHardState, entries);
  }

  @Override
  public void repair(List<Entry> entries) {
    requireHealthy();
    segmentsInUse.readLock().lock();
    try {
      for (Entry entry : entries) {
        if (holds(entry.id())) {
          repair.write(entry);
        }
      }
    } catch (IOException e) {
      throw fail(StorageException.failed(e));
    } catch (StorageException e) {
      throw fail(e);
    } finally {
      segmentsInUse.readLock().unlock();
    }
  }

  private boolean holds(EntryId id) {
    synchronized (lock) {
      TermRuns terms = index.terms();
      return id.index() >= terms.firstIndex() && terms.contains(id);
    }
  }

  @Override
  public DiskSpace reserve(WriteLimits demand) {
    requireHealthy();
    try {
      return chain.reserve(writer.segment(), writer.room(), demand);
    } catch (IOException e) {
      throw fail(StorageException.failed(e));
    }
  }

  @Override
  public boolean canStartNewLog() {
    requireHealthy();
    try {
      return !chain.refuses(writer.segment()) || writer.fits(0);
    } catch (IOException e) {
      throw fail(StorageException.failed(e));
    }
  }

  @Override
  public void makeRoom() {
    removeUnneeded();
    chain.retry(writer.segment());
  }

  @Override
  public boolean removeSpares() {
    return chain.removeSpares();
  }

  /// Writes the start record to the next segment, or to the current one if the disk is full and
  /// there is no next one.
  @Override
  public void startAfter(EntryId last) {
    requireHealthy();
    long position;
    try {
      boolean here = chain.refuses(writer.segment()) && writer.fits(0);
      position = here ? writer.putStart(last, durable) : roll(last, 0);
      writer.flush();
    } catch (IOException e) {
      throw fail(StorageException.failed(e));
    }
    synchronized (lock) {
      index.startAfter(last, position);
      written = Position.of(writer.segment(), writer.at());
      unneeded = Math.max(unneeded, last.index());
    }
  }

  @Override
  public void compact(long last) {
    synchronized (lock) {
      unneeded = Math.max(unneeded, last);
    }
    removeUnneeded();
  }

  @Override
  public void sync() {
    synchronized (syncLock) {
      requireHealthy();
      try {
        syncAll();
      } catch (IOException e) {
        throw fail(StorageException.failed(e));
      }
    }
    removeUnneeded();
  }

  @Override
  public List<Entry> read(long from, long to, long bytesMax) {
    requireHealthy();
    requireHeld(from, to);
    segmentsInUse.readLock().lock();
    try {
      return reader.read(from, to, bytesMax);
    } catch (IOException e) {
      throw fail(StorageException.failed(e));
    } catch (StorageException e) {
      throw fail(e);
    } finally {
      segmentsInUse.readLock().unlock();
    }
  }

  /// Syncs, and writes a proof of it after the last entry. No other call may be in progress.
  @Override
  public void close() {
    try (Closeable _ = () -> closeFiles(chain, hardStateFile)) {
      if (isHealthy()) {
        sync();
        mark();
      }
    } catch (IOException e) {
      throw fail(StorageException.failed(e));
    }
  }

  private void append(List<Entry> entries) throws IOException {
    if (batch.length < entries.size()) {
      batch = new long[Math.max(entries.size(), 2 * batch.length)];
      batchOrdinals = new int[batch.length];
    }
    long mark = durable;
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      byte[] data = entry.data();
      if (!writer.fits(data.length)) {
        roll(i == 0 ? last() : entries.get(i - 1).id(), data.length);
      }
      batch[i] = writer.putEntry(entry.id(), entry.kind().code(), data, mark);
      batchOrdinals[i] = writer.records() - 1;
    }
    writer.flush();
  }

  /// Continues in the next segment. The segment is created before the roll record is written,
  /// because a roll record promises that the next segment exists.
  ///
  /// @param last the last entry before the next segment
  /// @return the position of the start record in the next segment
  private long roll(EntryId last, int length) throws IOException {
    int syncs = segmentSyncs.getAndSet(0);
    if (length > 0) {
      chain.filled(writer.segment(), writer.records(), syncs);
    }
    Segment next = chain.after(writer.segment(), length);
    writer.putRoll(durable);
    writer.flush();
    writer.moveTo(next);
    return writer.putStart(last, durable);
  }

  /// Removes the segments that hold only unneeded entries, if it is certain that they will not be
  /// needed after a crash either.
  private void removeUnneeded() {
    LogIndex.Cut cut;
    synchronized (lock) {
      cut = failure == null ? index.cutUpTo(unneeded, durable) : null;
      if (cut != null) {
        index.compact(cut);
      }
    }
    if (cut != null) {
      chain.removeBefore(cut.segment(), this::whileNoThreadReads);
    }
  }

  private void whileNoThreadReads(Runnable action) {
    segmentsInUse.writeLock().lock();
    try {
      action.run();
    } finally {
      segmentsInUse.writeLock().unlock();
    }
  }

  private void publish(@Nullable HardState newHardState, List<Entry> entries) {
    synchronized (lock) {
      for (int i = 0; i < entries.size(); i++) {
        if (Position.segment(batch[i]) > index.segment()) {
          index.beginSegment(chain.get(Position.segment(batch[i])));
        }
        index.put(entries.get(i).id(), batch[i], batchOrdinals[i]);
        if (entries.get(i).kind() == Entry.Kind.CONFIGURATION) {
          configurations.add(entries.get(i).index());
        }
      }
      written = Position.of(writer.segment(), writer.at());
      if (newHardState != null) {
        hardState = newHardState;
      }
    }
  }

  private void syncAll() throws IOException {
    long target;
    HardState state;
    synchronized (lock) {
      target = written;
      state = hardState;
    }
    if (!state.equals(hardStateFile.state())) {
      hardStateFile.store(state);
    }
    syncRepaired();
    if (target != durable) {
      segmentSyncs.incrementAndGet();
      syncSegments(Position.segment(target));
      headerCopies.write(target);
      // No later sync would include the copies in full segments.
      syncSegments(Position.segment(target) - 1);
      durable = target;
    }
  }

  private void syncSegments(long last) throws IOException {
    for (long number = Position.segment(durable); number <= last; number++) {
      chain.get(number).file().sync();
    }
  }

  private void syncRepaired() throws IOException {
    segmentsInUse.readLock().lock();
    try {
      repair.sync();
    } finally {
      segmentsInUse.readLock().unlock();
    }
  }

  /// Writes a proof after the last record that everything before it is synced: marks, and the
  /// copies of all headers.
  private void mark() {
    if (last().index() == 0) {
      return;
    }
    try {
      putMarks();
      sync();
      // No later sync would include the last copies.
      synchronized (syncLock) {
        writer.segment().file().sync();
      }
    } catch (IOException e) {
      throw fail(StorageException.failed(e));
    }
  }

  /// Writes two marks in different sectors if there is room, because one damaged sector may destroy
  /// both the last entries and the first mark.
  private void putMarks() throws IOException {
    int at = RecordFormat.start(writer.at());
    int filler = RecordReader.restOfSector(at) - RecordFormat.HEADER;
    if (writer.fitsBeforeStart(filler + RecordFormat.HEADER)) {
      long here = Position.of(writer.segment(), at);
      writer.putMark(here, filler);
      writer.putMark(here, 0);
      writer.flush();
      publish(null, List.of());
    }
  }

  private LogIndex.Run runOf(long entry) {
    synchronized (lock) {
      return index.runOf(entry);
    }
  }

  private void requireHeld(long from, long to) {
    synchronized (lock) {
      if (from < index.terms().firstIndex() || to < from || to > index.terms().lastIndex()) {
        throw new IndexOutOfBoundsException(
            "entries %d to %d of a log that goes from %d to %d"
                .formatted(from, to, index.terms().firstIndex(), index.terms().lastIndex()));
      }
    }
  }

  private boolean isHealthy() {
    synchronized (lock) {
      return failure == null;
    }
  }

  private void requireHealthy() {
    synchronized (lock) {
      if (failure != null) {
        throw failure;
      }
    }
  }

  /// Stores the first failure, which all later calls throw.
  private StorageException fail(StorageException cause) {
    synchronized (lock) {
      if (failure == null) {
        failure = cause;
      }
      return failure;
    }
  }

  private static void closeFiles(SegmentChain chain, @Nullable HardStateFile hardStateFile)
      throws IOException {
    if (hardStateFile != null) {
      hardStateFile.close();
    }
    chain.close();
  }
}
