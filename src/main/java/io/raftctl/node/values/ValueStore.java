package io.raftctl.node.values;

import io.raftctl.api.NodeLog;
import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.statemachine.Values;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.values.ValueFiles;
import io.raftctl.storage.values.ValuePlace;
import io.raftctl.storage.values.ValueWriter;
import io.raftctl.store.history.BlockStorage;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Moves the large values of the store from the heap to value files, on a thread of its own.
///
/// The Raft log keeps a value durable until the next checkpoint, so no client waits for these
/// writes. If the disk is full, the values stay in the heap, and the node takes no commands until
/// they are written. Any other error of the disk stops the node.
///
/// The loop's thread calls [#tick], [#keep] and [#beginRound]; any thread may call the other
/// methods.
public final class ValueStore implements Values, AutoCloseable {
  /// All nodes seal the same events at about the same time, so a long sync would stall the logs of
  /// a majority.
  private static final int BLOCK_PIECE_BYTES = 1 << 20;

  /// The interfaces to the threads of the node.
  ///
  /// @param writing runs the writes of values, one after another
  /// @param reading runs reads, which may overlap
  /// @param wake causes a turn of the loop
  /// @param foundCorrupt called on any thread when a value is corrupt; it must not block
  public record Environment(
      Executor writing, Executor reading, Runnable wake, Runnable foundCorrupt, NodeLog log) {}

  /// While the disk is full, so many times more values may stay in the heap. The node then still
  /// applies the entries that it has accepted before, so that reads continue.
  private static final int FULL_DISK_FACTOR = 4;

  /// 0.75 s with the default heartbeat interval of 75 ms, which has 5 ticks.
  private static final int RETRY_TICKS = 50;

  private final ValueFiles files;
  private final ValueOptions options;
  private final Environment environment;
  private final CorruptValues corrupt;
  private final ValueScrubber scrubber;
  private final ValueCleaner cleaner;
  private final ValueWriter writer;

  /// Blocks are dropped in the order in which they are written, so their files need no cleaning.
  private final ValueWriter blockWriter;

  /// Locked while values are written.
  private final ValueBatch batch;

  /// The values that are only in the heap, the oldest first.
  private final Queue<SingleValue> unwritten = new ConcurrentLinkedQueue<>();

  private final AtomicLong unwrittenBytes = new AtomicLong();
  private final AtomicBoolean isWritePlanned = new AtomicBoolean();
  private volatile boolean isUsed;
  private volatile boolean isDiskFull;

  private boolean hasCopiedAtStart;
  private long ticks;

  /// The value that was kept last, or null. Owned by the loop's thread.
  private @Nullable LargeValue lastKept;

  public ValueStore(ValueFiles files, ValueOptions options, Environment environment) {
    this.files = files;
    this.options = options;
    this.environment = environment;
    this.corrupt = new CorruptValues(files, environment);
    this.scrubber = new ValueScrubber(environment.reading);
    this.cleaner = new ValueCleaner(files, options);
    this.writer = new ValueWriter(files, options.fileBytes(), files::release);
    this.blockWriter =
        new ValueWriter(files, options.fileBytes(), BLOCK_PIECE_BYTES, files::release);
    this.batch = new ValueBatch(writer, options);
  }

  public ValueFiles files() {
    return files;
  }

  public ValueOptions options() {
    return options;
  }

  public CorruptValues corrupt() {
    return corrupt;
  }

  @Override
  public @Nullable LargeValue wrap(byte[] value) {
    return value.length > options.smallBytesMax() ? new SingleValue(this, value) : null;
  }

  @Override
  public void keep(List<LargeValue> added) {
    if (added.isEmpty()) {
      return;
    }
    long bytes = 0;
    for (LargeValue value : added) {
      unwritten.add((SingleValue) value);
      bytes += value.length();
    }
    isUsed = true;
    lastKept = added.getLast();
    if (unwrittenBytes.addAndGet(bytes) >= options.batchBytes() && !isDiskFull) {
      planWrite();
    }
  }

  @Override
  public boolean isUsed() {
    return isUsed;
  }

  @Override
  public boolean isBacklogged() {
    return unwrittenBytes.get() > options.unwrittenBytesMax() * (isDiskFull ? FULL_DISK_FACTOR : 1);
  }

  /// Whether the last write has found the disk full.
  public boolean isDiskFull() {
    return isDiskFull;
  }

  @Override
  public long repairs() {
    return corrupt.changes();
  }

  @Override
  public void execute(Runnable read) {
    environment.reading.execute(read);
  }

  @Override
  public void wakeLoop() {
    environment.wake.run();
  }

  /// Counts a tick, and writes the values that are too few for a batch.
  public void tick() {
    if (++ticks == 1) {
      corrupt.start();
    }
    if (isDiskFull ? ticks % RETRY_TICKS == 0 : !unwritten.isEmpty()) {
      planWrite();
    }
    scrubber.tick();
  }

  private void planWrite() {
    if (isWritePlanned.compareAndSet(false, true)) {
      environment.writing.execute(this::writePlanned);
    }
  }

  private void writePlanned() {
    isWritePlanned.set(false);
    try {
      write();
    } catch (NoRoomException e) {
      wakeLoop(); // It has to refuse commands from now on.
    }
  }

  /// Writes all values that were kept before this call. It waits for the disk.
  public void write() throws NoRoomException {
    synchronized (batch) {
      try {
        for (int left = unwritten.size(); left > 0; ) {
          left -= writeBatch();
        }
        isDiskFull = false;
      } catch (NoRoomException e) {
        isDiskFull = true;
        throw e;
      }
    }
  }

  /// @return the number of values that were written
  private int writeBatch() throws NoRoomException {
    int count = 0;
    long bytes = 0;
    for (SingleValue value : unwritten) {
      if (batch.isTooFullFor(value)) {
        break;
      }
      batch.add(value, value.read());
      count++;
      bytes += value.length();
    }
    batch.write();
    for (int removed = 0; removed < count; removed++) {
      unwritten.remove();
    }
    if (unwrittenBytes.getAndAdd(-bytes) > options.unwrittenBytesMax()) {
      wakeLoop();
    }
    return count;
  }

  /// The place for new blocks of the history. They must enter the state before the next
  /// [#beginRound], or never.
  public BlockStorage blocks() {
    return new BlockFiles(this, blockWriter);
  }

  /// The moment at which the node takes its state for a snapshot.
  ///
  /// @param number as in [ValueFiles#beginRound]
  /// @param lastKept the newest value that the state can have
  public record Round(long number, @Nullable LargeValue lastKept) {}

  /// Called on the loop's thread, just before it takes the state.
  public Round beginRound() {
    return new Round(files.beginRound(), lastKept);
  }

  /// Frees space without needing any: the values that a state lacks are never written, and their
  /// files are removed. It waits for the disk.
  ///
  /// @param ofCheckpoints the files to which the checkpoints refer
  public void dropUnused(StateMachine.State state, Round round, Set<Integer> ofCheckpoints)
      throws IOException {
    Set<Integer> needed = new TreeSet<>(ofCheckpoints);
    synchronized (batch) {
      Set<SingleValue> live = new LinkedHashSet<>();
      valuesOf(state)
          .forEach(value -> {
            var _ = value.isWritten() ? needed.add(value.file()) : live.add(value);
          });
      dropUnwritten(live, round.lastKept);
      files.keepOnly(needed, round.number);
    }
    files.removeUnused();
    wakeLoop();
  }

  /// Values after `last` stay, because they belong to later states.
  private void dropUnwritten(Set<SingleValue> live, @Nullable LargeValue last) {
    boolean isAtEnd = last == null || !unwritten.contains(last);
    for (Iterator<SingleValue> all = unwritten.iterator(); !isAtEnd; ) {
      SingleValue value = all.next();
      isAtEnd = value.equals(last);
      if (!live.contains(value)) {
        all.remove();
        unwrittenBytes.addAndGet(-value.length());
      }
    }
  }

  /// @param needed the files that have values of the state after a cleaning
  /// @param isComplete whether the free space was enough for all chosen files
  /// @param lastOfShortened the last remaining value of a file whose end was emptied, or null
  public record Cleaned(
      SortedSet<Integer> needed, boolean isComplete, @Nullable ValuePlace lastOfShortened) {}

  /// Moves the values of a state out of sparse files. It waits for the disk, and only the thread
  /// that saves snapshots calls it.
  ///
  /// @param budgetBytes the most that it copies
  public Cleaned clean(StateMachine.State state, Round round, Cleaning cleaning, long budgetBytes)
      throws IOException {
    return cleaner.clean(valuesOf(state), round.number, cleaning, budgetBytes);
  }

  /// The files that have values of a state now. It takes time for each key.
  public Set<Integer> filesOf(StateMachine.State state) {
    Set<Integer> numbers = new TreeSet<>();
    state.forEachLargeValue(value -> numbers.add(((SingleValue) value).file()));
    return numbers;
  }

  private ValueCleaner.LiveValues valuesOf(StateMachine.State state) {
    return action -> {
      if (isUsed) {
        state.forEachLargeValue(value -> action.accept((SingleValue) value));
      }
    };
  }

  /// Returns once all written values survive a crash.
  public void sync() {
    writer.sync();
    blockWriter.sync();
    cleaner.writer().sync();
  }

  /// Begins new files, so that the current ones can be cleaned. It waits for the disk.
  public void completeFiles() {
    writePlanned();
    writer.completeFile();
    blockWriter.completeFile();
    cleaner.writer().completeFile();
  }

  /// A value to which the checkpoint of a start refers.
  LargeValue storedAt(ValuePlace place) {
    SingleValue value = new SingleValue(this, place);
    setUsed();
    if (place.length() > options.smallBytesMax()) { // The start itself reads a small one.
      scrubber.add(value);
    }
    return value;
  }

  /// States that the start has written values or blocks to which no checkpoint refers yet.
  public void setCopiedAtStart() {
    hasCopiedAtStart = true;
  }

  public boolean hasCopiedAtStart() {
    return hasCopiedAtStart;
  }

  void setUsed() {
    isUsed = true;
  }

  /// Closes the files that are being written. The threads that write must have ended.
  @Override
  public void close() {
    writer.close();
    blockWriter.close();
    cleaner.writer().close();
  }
}
