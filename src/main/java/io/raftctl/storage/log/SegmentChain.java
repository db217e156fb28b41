package io.raftctl.storage.log;

import io.raftctl.raft.DiskSpace;
import io.raftctl.storage.Disk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.WriteLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// All segments of a log in order. It creates the next segment in advance, so that the writer need
/// not wait for it, and so that a full disk is noticed one segment early.
///
/// One thread calls [#open], [#openCreated], [#reserve] and [#after]; any thread may call [#get].
final class SegmentChain {
  /// When the disk is full, 1/`RESERVE` of a segment is reserved for entries without which the
  /// cluster would stop.
  private static final int RESERVE = 64;

  private final Disk disk;
  private final int owner;
  private final LogOptions options;
  private final SpareSegments spares;

  /// In order, without a gap. Guarded by itself.
  private final List<Segment> segments = new ArrayList<>();

  /// The next segment, which the background thread is creating or has created.
  private @Nullable Preparation prepared;

  /// The error if the disk was too full to create the next segment; null after a success.
  private @Nullable NoRoomException refusal;

  /// See [Filling#allocates]; decided by the use of the last full segment.
  private volatile boolean allocates;

  /// Held while files are removed, so that nothing is removed after this is closed.
  private final Object front = new Object();

  /// Guarded by `front`.
  private boolean closed;

  private SegmentChain(Disk disk, int owner, LogOptions options) throws IOException {
    this.disk = disk;
    this.owner = owner;
    this.options = options;
    this.spares = new SpareSegments(disk, options.segmentBytes());
  }

  /// Creates the first segment of a new log.
  static void create(Disk disk, int owner, LogOptions options) throws IOException {
    Segment.create(disk, 1, options.segmentBytes(), owner).close();
    LogStart.create(disk, owner);
  }

  /// Opens all segments and checks that none is missing; changes nothing.
  static SegmentChain open(Disk disk, int owner, LogOptions options) throws IOException {
    SegmentChain chain = new SegmentChain(disk, owner, options);
    long first = LogStart.read(disk, owner);
    List<String> names =
        disk.list().stream()
            .filter(name -> SegmentName.is(name) && SegmentName.number(name) >= first)
            .toList();
    boolean complete = false;
    try {
      for (long number = first; number < first + Math.max(1, names.size()); number++) {
        if (!names.contains(SegmentName.of(number))) {
          throw StorageException.damaged(disk, SegmentName.of(number), "the segment is missing");
        }
        chain.segments.add(Segment.open(disk, number, owner));
      }
      complete = true;
      return chain;
    } finally {
      if (!complete) {
        chain.close();
      }
    }
  }

  /// Opens the segment after the last one, if a node has created it since [#open].
  void openCreated() throws IOException {
    long next = last().number() + 1;
    if (disk.list().contains(SegmentName.of(next))) {
      add(Segment.open(disk, next, owner));
    }
  }

  Disk disk() {
    return disk;
  }

  Segment get(long number) {
    synchronized (segments) {
      return segments.get(place(number));
    }
  }

  Segment first() {
    synchronized (segments) {
      return segments.getFirst();
    }
  }

  Segment last() {
    synchronized (segments) {
      return segments.getLast();
    }
  }

  /// The segments from `number` on.
  List<Segment> from(long number) {
    synchronized (segments) {
      return List.copyOf(segments.subList(Math.max(0, place(number)), segments.size()));
    }
  }

  private int place(long number) {
    return (int) (number - segments.getFirst().number());
  }

  /// Removes the segments before `number`, in the background. Some are kept as spares, at most as
  /// many as the log has segments left. If the new start of the log cannot be stored, the next call
  /// tries again. A file whose removal fails stays until the next start.
  ///
  /// @param closing runs an action while no thread reads
  void removeBefore(long number, Consumer<Runnable> closing) {
    if (first().number() < number) {
      options.background().execute(() -> removeNow(number, closing));
    }
  }

  private void removeNow(long number, Consumer<Runnable> closing) {
    synchronized (front) {
      if (!closed && first().number() < number) {
        moveStartTo(number, closing);
      }
    }
  }

  private void moveStartTo(long number, Consumer<Runnable> closing) {
    try {
      LogStart.store(disk, owner, number);
      for (Segment oldest = first(); oldest.number() < number; oldest = first()) {
        closing.accept(this::dropFirst);
        spares.retire(oldest.name(), from(number).size());
      }
      disk.syncDirectory();
    } catch (IOException e) {
      // The next call tries again. If the disk is faulty, the next write reports it.
    }
  }

  /// Removes all spares, in the background.
  ///
  /// @return whether there are any
  boolean removeSpares() {
    boolean any = spares.any();
    if (any) {
      options.background().execute(this::removeSparesNow);
    }
    return any;
  }

  private void removeSparesNow() {
    try {
      synchronized (front) {
        if (!closed) {
          spares.removeAll();
        }
      }
    } catch (IOException e) {
      // If the disk is faulty, the next write reports it.
    }
  }

  private void dropFirst() {
    Segment oldest;
    synchronized (segments) {
      oldest = segments.removeFirst();
    }
    try {
      oldest.close();
    } catch (IOException e) {
      throw StorageException.failed(e);
    }
  }

  /// Removes an unfinished segment that a crash has left, and segments before the start of the log.
  void removeLeftovers() throws IOException {
    long first = first().number();
    LogStart.store(disk, owner, first);
    boolean removed = false;
    for (String name : disk.list()) {
      if (SegmentName.is(name) && SegmentName.number(name) < first) {
        spares.retire(name, all().size());
        removed = true;
      } else if (name.equals(SegmentName.TEMPORARY)) {
        disk.remove(name);
        removed = true;
      }
    }
    if (removed) {
      disk.syncDirectory();
    }
  }

  /// Begins to create the segment after `current` in the background, unless it exists or the disk
  /// was too full for it.
  void prepareAfter(Segment current) {
    if (refusal == null && current.number() == last().number()) {
      prepareNext();
    }
  }

  private void prepareNext() {
    if (prepared == null) {
      Preparation preparation = new Preparation(last().number() + 1);
      prepared = preparation;
      options.background().execute(preparation);
    }
  }

  /// Tries again to create a segment that the disk had no space for.
  void retry(Segment current) {
    if (current.number() < last().number()) {
      refusal = null; // The next segment exists; a later one was refused.
    } else if (refusal != null) {
      prepareNext();
    }
  }

  /// Ensures that the demanded space exists in `current` and the segments after it.
  ///
  /// @param rest the free space in `current`
  /// @return [DiskSpace#AMPLE], or the space that there is if the disk is too full for another
  ///   segment
  DiskSpace reserve(Segment current, long rest, WriteLimits demand) throws IOException {
    if (prepared != null) {
      if (prepared.isDone()) {
        takePrepared();
      } else {
        prepared.keepUpWith(current.bytes() - rest);
      }
    }
    while (refusal == null && !holds(current, rest, demand)) {
      extend(current, demand);
    }
    if (refusal == null) {
      prepareAfter(current);
      return DiskSpace.AMPLE;
    }
    // All entries together must fit into the current segment or into the next one. A new log begins
    // in the next one if it exists.
    List<Segment> ahead = from(current.number() + 1);
    long next = ahead.isEmpty() ? 0 : RecordFormat.room(ahead.getFirst());
    boolean leaves = demand.newLog() && !ahead.isEmpty();
    return new DiskSpace(
        true, leaves ? next : Math.max(rest, next), options.segmentBytes() / RESERVE);
  }

  /// Whether the disk has no space for a segment after `current`.
  boolean refuses(Segment current) throws IOException {
    if (current.number() == last().number() && refusal == null) {
      prepareNext();
      takePrepared();
    }
    return current.number() == last().number();
  }

  /// Whether the demanded entries fit, in any order, and even if some of them are never written.
  ///
  /// The writer moves to the next segment when an entry does not fit. So the entries in two
  /// successive segments need more space than the smallest segment has.
  private boolean holds(Segment current, long rest, WriteLimits demand) {
    if (demand.bytes() <= rest && !demand.newLog()) {
      return true;
    }
    long smallest = Long.MAX_VALUE;
    int count = 0;
    synchronized (segments) {
      for (int at = place(current.number()) + 1; at < segments.size(); at++) {
        smallest = Math.min(smallest, RecordFormat.room(segments.get(at)));
        count++;
      }
    }
    if (count == 0 || smallest == 0) {
      return false;
    }
    long needed = Math.max(1, 2 * Math.ceilDiv(demand.bytes(), smallest) - 1);
    return smallest >= demand.bytesOfLargest() && count >= needed;
  }

  /// Creates another segment, or replaces one that is too small.
  private void extend(Segment current, WriteLimits demand) throws IOException {
    for (Segment ahead : from(current.number() + 1)) {
      if (RecordFormat.room(ahead) < demand.bytesOfLargest()) {
        try {
          replace(ahead, RecordFormat.segmentBytes(Math.toIntExact(demand.bytesOfLargest())));
        } catch (NoRoomException e) {
          refusal = e;
        }
        return;
      }
    }
    prepareNext();
    takePrepared();
  }

  /// Notes how a segment was used, before the log leaves it.
  void filled(Segment full, int records, int syncs) {
    allocates = Filling.favoursAllocation(full, records, syncs);
  }

  /// The empty segment after `current`, with space for a record of `length` bytes.
  Segment after(Segment current, int length) throws IOException {
    long number = current.number() + 1;
    if (number > last().number()) {
      prepareAfter(current);
      takePrepared();
      if (refusal != null) {
        throw refusal;
      }
    }
    Segment next = get(number);
    if (!RecordFormat.fits(RecordFormat.FIRST_ENTRY, 1, length, next)) {
      next = replace(next, RecordFormat.segmentBytes(length));
    }
    prepareAfter(next);
    return next;
  }

  /// Waits for the background thread, then closes all files.
  void close() throws IOException {
    if (prepared != null) {
      prepared.discard();
    }
    synchronized (front) {
      closed = true;
    }
    for (Segment segment : all()) {
      segment.close();
    }
  }

  List<Segment> all() {
    synchronized (segments) {
      return List.copyOf(segments);
    }
  }

  private void add(Segment segment) {
    synchronized (segments) {
      segments.add(segment);
    }
  }

  private Segment replace(Segment empty, int bytes) throws IOException {
    Segment larger = Segment.create(disk, empty.number(), bytes, owner);
    empty.close();
    synchronized (segments) {
      segments.set(place(empty.number()), larger);
    }
    return larger;
  }

  /// Waits for the next segment if it is being created, and adds it or records that the disk is
  /// full.
  private void takePrepared() throws IOException {
    Preparation taken = prepared;
    prepared = null;
    if (taken != null) {
      try {
        add(taken.take());
        refusal = null;
      } catch (NoRoomException e) {
        refusal = e;
      }
    }
  }

  /// Creates a segment in the background.
  private final class Preparation implements Runnable {
    private final long number;
    private final Semaphore done = new Semaphore(0);
    private @Nullable Segment segment;
    private @Nullable IOException failure;

    /// The number of bytes after which the file is synced. On a slow disk, many small pieces would
    /// take longer than the log needs to fill the current segment.
    private volatile int pieceBytes;

    Preparation(long number) {
      this.number = number;
    }

    boolean isDone() {
      return done.availablePermits() > 0;
    }

    /// Enlarges the pieces as the log fills the current segment.
    void keepUpWith(long bytesUsed) {
      pieceBytes = (int) (bytesUsed / 2);
    }

    @Override
    public void run() {
      try {
        Filling filling = new Filling(() -> pieceBytes, allocates);
        segment = spares.create(number, owner, filling);
        if (segment == null) {
          segment = Segment.create(disk, number, options.segmentBytes(), owner, filling);
        }
      } catch (IOException e) {
        failure = e;
      } finally {
        done.release();
      }
    }

    /// Waits for the segment. Either this or [#discard()] must be called once.
    Segment take() throws IOException {
      await();
      if (failure != null) {
        throw failure;
      }
      if (segment == null) {
        throw new IllegalStateException(
            "the preparation of " + SegmentName.of(number) + " broke off");
      }
      return segment;
    }

    void discard() throws IOException {
      await();
      if (segment != null) {
        segment.close();
      }
    }

    /// Waits for the end of the creation. The rest of the file becomes one piece.
    private void await() {
      pieceBytes = Integer.MAX_VALUE;
      done.acquireUninterruptibly();
    }
  }
}
