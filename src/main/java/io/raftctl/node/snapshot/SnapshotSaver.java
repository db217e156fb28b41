package io.raftctl.node.snapshot;

import io.raftctl.node.values.Cleaning;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.Snapshot;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.store.keyspace.KeySpace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Decides when a node takes a snapshot, and starts a [SnapshotJob] for it. The loop's thread calls
/// the methods, unless they say otherwise.
///
/// A snapshot is due when the log since the last one has the configured size, and is long enough to
/// be worth the writes: as long as the last snapshot, or four times as long as the last checkpoint.
/// While a peer catches up, only the first rule counts, so that a transfer has time to finish. A
/// snapshot also **frees space** on request, or if [SpacePolicy] wants that. If the free space is
/// too small to clean all files, such snapshots follow each other as long as they free some.
///
/// If a snapshot cannot be written, the log stays as it was, and the node tries again. Between
/// snapshots, the [HistoryPacker] uses the same thread.
public final class SnapshotSaver {
  /// A requested snapshot that could not be written is tried again after this time: 15 s with the
  /// default heartbeat interval of 75 ms, which has 5 ticks.
  private static final int RETRY_TICKS = 1000;

  /// The interval of the work that no entry causes.
  private static final int UPKEEP_TICKS = 50;

  private static final int LOG_BYTES_PER_CHECKPOINT_BYTE = 4;

  /// The free space is measured so often while entries of the size of a value file are applied.
  private static final int MEASUREMENTS_PER_FILE = 16;

  private final NodeStorage storage;
  private final SnapshotStore store;
  private final ValueStore values;
  private final Snapshots.Environment environment;
  private final Consumer<String> report;
  private final FreeSpace space;
  private final SpacePolicy policy;

  /// Null for a program, which has no commands that are known to free space.
  private final @Nullable StoreMachine keys;

  private final @Nullable HistoryPacker packer;

  /// The defragmentations for which the next turn takes the state.
  private final Queue<CompletableFuture<Void>> defragmentations = new ConcurrentLinkedQueue<>();

  /// Bytes of entries applied since the last snapshot was taken.
  private long bytes;

  /// The highest value of `bytes` so far.
  private long bytesMax;

  private long unmeasuredBytes;

  /// The newest snapshot and its two sizes, so that not every turn looks them up.
  private @Nullable Snapshot measured;

  private long wholeBytes;
  private long fileBytes;

  private int ticks;

  /// Whether the last snapshot has replaced the log.
  private boolean hasFreedSpace;

  /// Whether the next snapshot frees space, and is due at once.
  private volatile boolean isSpaceWanted;

  private boolean isUpkeepDue;
  private boolean isLogFull;
  private volatile boolean saving;

  /// Whether a snapshot is needed regardless of the number of bytes: one was found damaged, here or
  /// at a peer, or the disk is full.
  private volatile boolean wanted;

  /// Whether a checkpoint is needed even if no entry was applied since the last snapshot.
  private volatile boolean isCheckpointWanted;

  /// Whether a requested snapshot could not be written, and none was written since. While `saving`
  /// is set, only the thread that takes the snapshot changes this field; otherwise only the loop's
  /// thread does.
  private volatile boolean failed;

  /// Whether the last snapshot could be a checkpoint. If not, its failure says nothing about the
  /// space for one.
  private volatile boolean wasCheckpointAllowed;

  private int ticksSinceFailure;

  /// @param report takes a line about a failure
  SnapshotSaver(
      NodeStorage storage,
      ValueStore values,
      @Nullable StoreMachine keys,
      Snapshots.Environment environment,
      Consumer<String> report) {
    this.keys = keys;
    this.packer = keys == null ? null : new HistoryPacker(keys, values, environment.saving());
    this.space = new FreeSpace(values.files().disk(), values.options().fileBytes());
    this.policy = new SpacePolicy(space, values);
    this.storage = storage;
    this.store = storage.snapshots();
    this.values = values;
    this.environment = environment;
    this.report = report;
    List<Snapshot> held = store.snapshots();
    // The start has copied the values out of a snapshot that is no checkpoint.
    this.isCheckpointWanted = values.isUsed() && !held.isEmpty() && held.getLast().isIdentified();
  }

  /// Counts the bytes of applied entries and takes a snapshot if one is due.
  ///
  /// @param state requests the current state; the answer is null if there is none
  public void applied(
      long newBytes,
      BooleanSupplier isPeerCatchingUp,
      Consumer<Consumer<@Nullable AppliedState>> state) {
    bytes += newBytes;
    if (newBytes > 0) {
      policy.entriesApplied();
      measureSpaceAfter(newBytes);
    }
    if (saving || (packer != null && !packer.tryFinish())) {
      return;
    }

    measureNewest();
    boolean needsSpace = policy.isUrgent();
    if (isUpkeepDue) {
      isUpkeepDue = false;
      upkeep(state);
      needsSpace |=
          keys != null && policy.wantsSnapshot((KeySpace) keys.state(), keys.lastBulkDeletion());
    }
    if (needsSpace && !isSpaceWanted) {
      saving = true;
      afterCompletingFiles(
          () -> {
            isSpaceWanted = true;
            saving = false;
          });
    } else if (wanted || isSpaceWanted || !defragmentations.isEmpty() || isDue(isPeerCatchingUp)) {
      beginJob(state);
    } else if (packer != null && !space.isNearlyFull()) {
      packer.startIfDue();
    }
  }

  private void measureSpaceAfter(long newBytes) {
    unmeasuredBytes += newBytes;
    if (unmeasuredBytes >= values.options().fileBytes() / MEASUREMENTS_PER_FILE) {
      unmeasuredBytes = 0;
      planSpace();
      if (space.isWatched()) {
        values.execute(space::measure);
      }
    }
  }

  private void planSpace() {
    bytesMax = Math.max(bytesMax, bytes);
    if (keys != null) {
      space.plan(Math.max(bytesMax, storedBytes()), checkpointBytes());
    }
  }

  /// The size of the newest snapshot without large values, which a restored one still contains.
  private long checkpointBytes() {
    return fileBytes == wholeBytes ? Math.max(0, fileBytes - values.files().bytes()) : fileBytes;
  }

  private long storedBytes() {
    return values.files().bytes() + fileBytes;
  }

  private void beginJob(Consumer<Consumer<@Nullable AppliedState>> state) {
    List<CompletableFuture<Void>> defragmented = new ArrayList<>();
    while (!defragmentations.isEmpty()) {
      defragmented.add(defragmentations.remove());
    }
    Cleaning cleaning = defragmented.isEmpty() ? policy.cleaning() : Cleaning.THOROUGH;
    hasFreedSpace = isSpaceWanted || cleaning != Cleaning.SPARSE;
    var plan =
        new SnapshotJob.Plan(
            values.beginRound(), cleaning, hasFreedSpace, isCheckpointWanted, fileBytes);
    boolean isRequested = wanted || space.isLow();
    policy.jobBegins(hasFreedSpace);
    saving = true;
    wanted = false;
    isSpaceWanted = false;
    bytes = 0;
    state.accept(now -> save(now, plan, result -> ended(result, isRequested, defragmented)));
  }

  private void upkeep(Consumer<Consumer<@Nullable AppliedState>> state) {
    if (isCheckpointWanted && !(failed && wasCheckpointAllowed)) {
      state.accept(now -> wanted |= now != null && SnapshotJob.allowsCheckpoint(now));
    }
    if (values.files().canFreeSpace()) {
      environment.saving().execute(this::removeUnusedValues); // Their last reader has ended.
    }
    boolean wasWatched = space.isWatched();
    planSpace();
    if (wasWatched || space.isWatched()) {
      // Another snapshot would free nothing, and a deletion has to enter the log first.
      boolean needsSegment = isLogFull && bytes == 0 && !failed && !wanted;
      environment.saving().execute(needsSegment ? space::makeRoomForLog : this::restoreReserve);
    }
  }

  private void restoreReserve() {
    if (space.isLow()) {
      var _ = storage.log().removeSpares();
    }
    space.restoreReserve();
  }

  /// See [io.raftctl.node.space.DiskSpaceGuard#isLogFull].
  public void setLogFull(boolean isFull) {
    isLogFull = isFull;
  }

  /// Whether writes that add data have to wait, or are refused.
  public boolean isSpaceLow() {
    return space.isLow();
  }

  /// Whether they are refused, because the node cannot free enough space.
  public boolean isDiskFull() {
    return policy.isDiskFull();
  }

  /// Whether a snapshot has the reserved space now, so that new entries must not take it.
  public boolean isReserveInUse() {
    return space.isReserveInUse();
  }

  /// Whether a snapshot that lacks so much space would fit without the node's own state.
  boolean isStateInTheWay(long missingBytes) {
    return space.isLow() && missingBytes <= storedBytes() + bytes;
  }

  private void measureNewest() {
    List<Snapshot> held = store.snapshots();
    if (held.isEmpty()) {
      // A reserve for a removed snapshot would take the space of the next one.
      measured = null;
      wholeBytes = 0;
      fileBytes = 0;
    } else if (!held.getLast().equals(measured)) {
      measured = held.getLast();
      wholeBytes = store.wholeBytes(measured);
      fileBytes = store.fileBytes(measured);
    }
  }

  private boolean isDue(BooleanSupplier isPeerCatchingUp) {
    if (bytes >= Math.max(values.options().fileBytes() / 2, fileBytes)
        && space.isNearlyFull()
        && (space.isLow() || !isPeerCatchingUp.getAsBoolean())) {
      return true;
    }
    if (bytes < storage.snapshotBytes() || store.snapshots().isEmpty()) {
      return bytes >= storage.snapshotBytes();
    }
    return bytes >= wholeBytes
        || (bytes >= LOG_BYTES_PER_CHECKPOINT_BYTE * fileBytes && !isPeerCatchingUp.getAsBoolean());
  }

  /// Counts a tick, and repeats a request that failed a while ago.
  public void tick() {
    isUpkeepDue |= ++ticks % UPKEEP_TICKS == 0;
    policy.tick(saving || isSpaceWanted);
    if (packer != null) {
      packer.tick();
    }
    if (hasFreedSpace && policy.isLogOverdue()) {
      environment.inbox().accept(new Input.CompactLog());
    }
    ticksSinceFailure = failed && !saving ? ticksSinceFailure + 1 : 0;
    if (ticksSinceFailure >= RETRY_TICKS) {
      failed = false;
      wanted = true;
    }
  }

  /// Requests a snapshot. It is taken at the end of a turn, if entries were applied since the last
  /// one. Any thread may call this.
  public void want() {
    wanted = true;
  }

  /// Requests a snapshot if the log since the newest one is longer than its file. Writing it then
  /// takes less time than a new member would need for these entries.
  void wantRecent() {
    List<Snapshot> held = store.snapshots();
    if (!held.isEmpty() && bytes > store.fileBytes(held.getLast())) {
      wanted = true;
    }
  }

  /// Requests a checkpoint as soon as the formats allow one. Any thread may call this.
  void wantCheckpoint() {
    isCheckpointWanted = true;
  }

  /// Frees all disk space that the current state does not need: old values, the older snapshot, and
  /// the log. Any thread may call this.
  ///
  /// @return fails with an [IOException] if the disk is too full for that
  public CompletableFuture<Void> defragment() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    afterCompletingFiles(() -> defragmentations.add(done));
    return done;
  }

  /// Lets the next snapshot clean the value files that are being written too.
  private void afterCompletingFiles(Runnable next) {
    environment
        .saving()
        .execute(
            () -> {
              var _ = storage.log().removeSpares();
              values.completeFiles();
              next.run();
              values.wakeLoop();
            });
  }

  /// Removes the snapshots before an index, and the values of the state that the node has just
  /// discarded.
  ///
  /// @param firstKept is asked on the thread that receives snapshots
  /// @param next runs afterwards on that thread
  void removeDiscardedState(LongSupplier firstKept, Runnable next) {
    ValueStore.Round round = values.beginRound();
    Runnable remove =
        () -> {
          removeBefore(firstKept.getAsLong(), round);
          next.run();
        };
    // Waits for both threads: a save in progress needs the values, and a load its snapshot.
    environment.saving().execute(() -> environment.moving().execute(remove));
  }

  private void removeBefore(long firstKept, ValueStore.Round round) {
    try {
      store.removeBefore(firstKept);
      values.dropUnused(KeySpace.EMPTY, round, store.valueFiles());
    } catch (IOException e) {
      report.accept("cannot remove old snapshots: " + e.getMessage());
    }
    environment.inbox().accept(new Input.SnapshotsHeld(store.snapshots()));
  }

  private void save(
      @Nullable AppliedState state, SnapshotJob.Plan plan, Consumer<SnapshotJob.Result> done) {
    if (state == null) {
      done.accept(
          new SnapshotJob.Result(new IOException("the node is loading a snapshot"), false, false));
      return;
    }
    wasCheckpointAllowed = SnapshotJob.allowsCheckpoint(state);
    Consumer<SnapshotJob.Result> finish =
        result -> {
          IOException failure = result.failure();
          if (failure != null) {
            reportFailure(state.last(), failure);
          }
          if (space.isReserveInUse()) {
            space.restoreReserve();
          }
          space.measure();
        };
    new SnapshotJob(state, plan, store, values, space, environment, finish.andThen(done)).start();
  }

  private void reportFailure(EntryId last, IOException failure) {
    report.accept("cannot write the snapshot at " + last.index() + ": " + failure.getMessage());
    if (failure instanceof NoRoomException && storage.log().removeSpares()) {
      wanted = true;
    }
  }

  /// @param isRequested whether the snapshot is retried after a failure
  /// @param defragmented the requests that it answers; usually none
  private void ended(
      SnapshotJob.Result result, boolean isRequested, List<CompletableFuture<Void>> defragmented) {
    IOException failure = result.failure();
    failed = failure != null && (isRequested || failed);
    if (result.isCheckpointCurrent()) {
      isCheckpointWanted = false;
    }
    if (result.canFreeMore()) {
      defragmentations.addAll(defragmented);
      defragmented.clear();
      isSpaceWanted = true;
    }
    saving = false;
    if (isSpaceWanted) {
      values.wakeLoop();
    }
    for (CompletableFuture<Void> request : defragmented) {
      var _ = failure == null ? request.complete(null) : request.completeExceptionally(failure);
    }
  }

  private void removeUnusedValues() {
    try {
      values.files().removeUnused();
    } catch (IOException e) {
      report.accept("cannot remove old values: " + e.getMessage());
    }
  }
}
