package io.raftctl.node.snapshot;

import io.raftctl.health.Duty;
import io.raftctl.node.duties.DutyState;
import io.raftctl.node.space.FreeSpace;
import io.raftctl.node.space.SpacePolicy;
import io.raftctl.node.values.Cleaning;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.Input;
import io.raftctl.raft.Snapshot;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.store.history.BlockCopy;
import io.raftctl.store.history.BlockOptions;
import io.raftctl.store.history.BlockStorage;
import io.raftctl.store.keyspace.HistorySealing;
import io.raftctl.store.keyspace.KeySpace;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Schedules the jobs of the thread that saves, one at a time. The loop's thread owns it. Other
/// threads only add [events][#events], which it handles at the end of a turn.
///
/// | cause when `IDLE`, in this order | activity | afterwards |
/// |---|---|---|
/// | a defrag, or the [SpacePolicy] | `COMPLETING_FILES` | `SPACE` is requested |
/// | a request, or the [SnapshotSchedule] | `SAVING` | `SPACE` again, if it could free more |
/// | a corrupt block has a copy | `SEALING` | `CHECKPOINT` and `REPLACEMENT` are requested |
/// | the history is long, and the disk has space | `SEALING` | |
///
/// No snapshot begins while a block is being sealed. Its state would lack the block, so it would
/// remove the block's files. If a snapshot cannot be written, the log stays as it was, and the node
/// tries again.
public final class SnapshotSaver {
  /// A snapshot or a block that could not be written is tried again after this time: 15 s with the
  /// default heartbeat interval of 75 ms, which has 5 ticks.
  private static final int RETRY_TICKS = 1000;

  /// The interval of the work that no entry causes.
  private static final int UPKEEP_TICKS = 50;

  private enum Activity {
    IDLE,
    /// The value files that are being written are completed, so that a snapshot can clean them.
    COMPLETING_FILES,
    SAVING,
    SEALING
  }

  private enum Request {
    /// A snapshot, if entries were applied since the last one.
    SNAPSHOT,
    /// A snapshot that replaces the older ones and the log.
    SPACE,
    /// A checkpoint, even if no entry was applied.
    CHECKPOINT,
    /// That checkpoint replaces the older ones, which refer to a corrupt block.
    REPLACEMENT
  }

  /// A snapshot could not be written, and none was written since.
  ///
  /// @param hadState if not, nothing was written, and a checkpoint need not wait for the retry
  private record Failure(long retryTick, boolean hadState, boolean lackedSpace) {}

  private record Repair(BlockCopy copy, CompletableFuture<Void> done) {}

  @FunctionalInterface
  private interface Sealing {
    UnaryOperator<KeySpace> run(KeySpace state, BlockStorage storage) throws IOException;
  }

  private final NodeStorage storage;
  private final SnapshotStore store;
  private final ValueStore values;
  private final Snapshots.Environment environment;
  private final Consumer<String> report;
  private final FreeSpace space;
  private final SpacePolicy policy;
  private final SnapshotSchedule schedule;
  private final BlockOptions blockOptions;
  private final DutyState duty;

  /// Null for a program, which has no commands that are known to free space.
  private final @Nullable StoreMachine keys;

  /// The requests and results from other threads.
  private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();

  private Activity activity = Activity.IDLE;
  private final EnumSet<Request> requests = EnumSet.noneOf(Request.class);
  private @Nullable Failure failure;

  /// The defrags that wait for the completion of the files, and those that wait for the next
  /// snapshot.
  private final List<CompletableFuture<Void>> newDefrags = new ArrayList<>();

  private final List<CompletableFuture<Void>> defrags = new ArrayList<>();
  private final Queue<Repair> repairs = new ArrayDeque<>();

  /// The callers of [#save] that wait for the next snapshot to begin.
  private final List<CompletableFuture<Long>> saves = new ArrayList<>();

  private long ticks;
  private long nextUpkeepTick = UPKEEP_TICKS;
  private long nextSealingTick;

  /// @param report takes a line about a failure
  SnapshotSaver(
      NodeStorage storage,
      ValueStore values,
      @Nullable StoreMachine keys,
      Snapshots.Environment environment,
      Consumer<String> report) {
    this.storage = storage;
    this.store = storage.snapshots();
    this.values = values;
    this.keys = keys;
    this.environment = environment;
    this.report = report;
    this.space = new FreeSpace(values.files().disk(), values.options());
    this.policy = new SpacePolicy(space, values);
    this.schedule = new SnapshotSchedule(storage, values, space, keys);
    this.duty = environment.duties().add(Duty.SAVE_SNAPSHOTS);
    this.blockOptions = values.options().blocks();
    if (values.hasCopiedAtStart()) {
      requests.add(Request.CHECKPOINT);
    }
    // A crash may have ended a snapshot that had the reserve. The entries that this node has missed
    // must not take that space.
    schedule.measureNewest();
    schedule.planSpace();
    if (space.isWatched()) {
      space.restoreReserve();
    }
  }

  /// Ends a turn: counts the bytes of its applied entries, and begins the next job if one is due.
  ///
  /// @param state requests the current state; the answer is null if there is none
  public void applied(
      long newBytes,
      BooleanSupplier isPeerCatchingUp,
      Consumer<Consumer<@Nullable AppliedState>> state) {
    if (newBytes > 0) {
      policy.entriesApplied();
      schedule.entriesApplied(newBytes);
    }
    handleEvents();
    if (activity != Activity.IDLE) {
      return;
    }
    schedule.measureNewest();
    boolean needsSpace = policy.isUrgent();
    if (ticks >= nextUpkeepTick) {
      nextUpkeepTick = ticks + UPKEEP_TICKS;
      upkeep(state);
      needsSpace |=
          keys != null && policy.wantsSnapshot((KeySpace) keys.state(), keys.lastBulkDeletion());
    }
    if (!newDefrags.isEmpty() || (needsSpace && !requests.contains(Request.SPACE))) {
      completeFiles();
    } else if (requests.contains(Request.SNAPSHOT)
        || requests.contains(Request.SPACE)
        || !saves.isEmpty()
        || schedule.isDue(isPeerCatchingUp)) {
      beginSnapshot(state);
    } else if (keys != null) {
      sealIfDue(keys);
    }
  }

  /// Counts a tick, and repeats a request that failed a while ago.
  ///
  /// @param isLogFull see [io.raftctl.node.space.DiskSpaceGuard#isLogFull]
  public void tick(boolean isLogFull) {
    schedule.tick(++ticks);
    policy.tick(
        activity == Activity.SAVING
            || activity == Activity.COMPLETING_FILES
            || requests.contains(Request.SPACE),
        isLogFull);
    if (policy.isLogOverdue()) {
      environment.inbox().accept(new Input.CompactLog());
    }
    if (failure != null && ticks >= failure.retryTick && activity != Activity.SAVING) {
      failure = null;
      requests.add(Request.SNAPSHOT);
    }
  }

  private void handleEvents() {
    for (Runnable event = events.poll(); event != null; event = events.poll()) {
      event.run();
    }
  }

  /// Adds an event, and causes a turn.
  private void post(Runnable event) {
    events.add(event);
    values.wakeLoop();
  }

  /// Requests a snapshot. It is taken at the end of a turn, if entries were applied since the last
  /// one. Any thread may call this.
  public void want() {
    events.add(() -> requests.add(Request.SNAPSHOT));
  }

  /// Takes a snapshot of the entries that are applied by now. Any thread may call this.
  ///
  /// @return its last index. It fails with an [IOException] if the snapshot cannot be saved
  public CompletableFuture<Long> save() {
    CompletableFuture<Long> done = new CompletableFuture<>();
    post(() -> saves.add(done));
    return done;
  }

  /// Requests a snapshot if the newest one [is outdated][SnapshotSchedule#isOutdated].
  void wantRecent() {
    if (schedule.isOutdated()) {
      requests.add(Request.SNAPSHOT);
    }
  }

  /// Requests a checkpoint at the next upkeep. Any thread may call this.
  void wantCheckpoint() {
    events.add(() -> requests.add(Request.CHECKPOINT));
  }

  /// Frees all disk space that the current state does not need: old values, the older snapshot, and
  /// the log. Any thread may call this.
  ///
  /// @return fails with an [IOException] if the disk is too full for that
  public CompletableFuture<Void> defragment() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    post(() -> newDefrags.add(done));
    return done;
  }

  /// Replaces a corrupt block by a complete copy. Any thread may call this.
  ///
  /// @return fails with an [IOException] if the disk is too full for that
  public CompletableFuture<Void> repair(BlockCopy copy) {
    Repair repair = new Repair(copy, new CompletableFuture<>());
    post(() -> repairs.add(repair));
    return repair.done;
  }

  /// See [FreeSpace#snapshotBytes]. Any thread may call this.
  public long snapshotBytes() {
    return space.snapshotBytes();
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

  /// A node that has given up its state has no reserve, and the entries after a received snapshot
  /// could take that space before the next upkeep. The thread that receives calls this.
  void reserveFor(Snapshot received) {
    if (keys == null || space.isReserveInUse()) {
      return;
    }
    long bytes = store.fileBytes(received);
    space.plan(values.files().bytes() + bytes, store.wholeBytes(received), bytes);
    if (space.isWatched()) {
      space.restoreReserve();
    }
  }

  /// Whether a snapshot that lacks so much space would fit without the node's own state.
  boolean isStateInTheWay(long missingBytes) {
    return space.isLow() && missingBytes <= schedule.storedBytes() + schedule.logBytes();
  }

  private void upkeep(Consumer<Consumer<@Nullable AppliedState>> state) {
    if (requests.contains(Request.CHECKPOINT) && (failure == null || !failure.hadState)) {
      state.accept(now -> {
        if (now != null) {
          want();
        }
      });
      handleEvents();
    }
    if (values.files().canFreeSpace()) {
      environment.saving().execute(this::removeUnusedValues); // Their last reader has ended.
    }
    boolean wasWatched = space.isWatched();
    schedule.planSpace();
    if (wasWatched || space.isWatched()) {
      // Another snapshot would free nothing, or does not fit even into the reserve. So a deletion
      // has to enter the log first.
      boolean isFutile = schedule.logBytes() == 0 && (failure == null || failure.lackedSpace);
      boolean needsSegment = policy.isLogFull() && isFutile && !requests.contains(Request.SNAPSHOT);
      environment.saving().execute(needsSegment ? space::makeRoomForLog : this::restoreReserve);
    }
  }

  private void restoreReserve() {
    if (space.isLow()) {
      var _ = storage.log().removeSpares();
    }
    space.restoreReserve();
  }

  private void removeUnusedValues() {
    try {
      values.files().removeUnused();
    } catch (IOException e) {
      report.accept("cannot remove old values: " + e.getMessage());
    }
  }

  private void completeFiles() {
    activity = Activity.COMPLETING_FILES;
    defrags.addAll(newDefrags);
    newDefrags.clear();
    environment
        .saving()
        .execute(() -> {
          var _ = storage.log().removeSpares();
          values.completeFiles();
          post(this::filesCompleted);
        });
  }

  private void filesCompleted() {
    activity = Activity.IDLE;
    requests.add(Request.SPACE);
  }

  private void beginSnapshot(Consumer<Consumer<@Nullable AppliedState>> state) {
    activity = Activity.SAVING;
    Cleaning cleaning = defrags.isEmpty() ? policy.cleaning() : Cleaning.THOROUGH;
    boolean freesSpace =
        requests.remove(Request.SPACE)
            || requests.contains(Request.REPLACEMENT)
            || cleaning != Cleaning.SPARSE;
    boolean isRequested = requests.remove(Request.SNAPSHOT) || space.isLow();
    var plan =
        new SnapshotJob.Plan(
            values.beginRound(),
            cleaning,
            freesSpace,
            requests.contains(Request.CHECKPOINT),
            schedule.fileBytes());
    policy.jobBegins(freesSpace);
    schedule.snapshotBegins();
    List<CompletableFuture<Long>> callers = List.copyOf(saves);
    saves.clear();
    state.accept(now -> {
      if (now == null) {
        var cause = new IOException("the state machine cannot provide its state now");
        callers.forEach(done -> done.completeExceptionally(cause));
        post(() -> snapshotEnded(SnapshotJob.Result.failed(cause), isRequested, false));
      } else {
        new SnapshotJob(
                now,
                plan,
                store,
                values,
                space,
                environment,
                result -> jobEnded(now, result, callers))
            .start();
      }
    });
  }

  /// Called on the thread that saves.
  private void jobEnded(
      AppliedState state, SnapshotJob.Result result, List<CompletableFuture<Long>> callers) {
    IOException cause = result.failure();
    if (cause == null) {
      duty.succeeded();
      callers.forEach(done -> done.complete(state.last().index()));
    } else {
      duty.failed(Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
      callers.forEach(done -> done.completeExceptionally(cause));
      report.accept(
          "cannot write the snapshot at " + state.last().index() + ": " + cause.getMessage());
    }
    if (cause instanceof NoRoomException && storage.log().removeSpares()) {
      want();
    }
    if (space.isReserveInUse()) {
      space.restoreReserve();
    }
    space.measure();
    post(() -> snapshotEnded(result, true, true));
  }

  /// @param isRequested whether the snapshot is retried after a failure
  private void snapshotEnded(SnapshotJob.Result result, boolean isRequested, boolean hadState) {
    activity = Activity.IDLE;
    IOException cause = result.failure();
    boolean isRetried = cause != null && (isRequested || failure != null);
    boolean lackedSpace = cause instanceof NoRoomException;
    failure = isRetried ? new Failure(ticks + RETRY_TICKS, hadState, lackedSpace) : null;
    if (result.isCheckpointCurrent()) {
      requests.remove(Request.CHECKPOINT);
      requests.remove(Request.REPLACEMENT);
    }
    if (result.canFreeMore()) {
      requests.add(Request.SPACE);
    } else {
      defrags.forEach(done -> complete(done, cause));
      defrags.clear();
    }
  }

  private void sealIfDue(StoreMachine machine) {
    Repair repair = repairs.poll();
    if (repair != null) {
      seal(
          machine,
          (state, blocks) -> HistorySealing.replace(state, repair.copy, blocks),
          cause -> {
            if (cause == null) {
              requests.add(Request.CHECKPOINT);
              requests.add(Request.REPLACEMENT);
            }
            complete(repair.done, cause);
          });
    } else if (ticks >= nextSealingTick && !space.isLow()) {
      if (HistorySealing.isDue((KeySpace) machine.state(), blockOptions)) {
        seal(
            machine,
            HistorySealing::seal,
            cause -> nextSealingTick = cause == null ? ticks : ticks + RETRY_TICKS);
      } else {
        nextSealingTick = ticks + 1;
      }
    }
  }

  /// @param ended gets null, or the reason why the block could not be written
  private void seal(StoreMachine machine, Sealing sealing, Consumer<@Nullable IOException> ended) {
    activity = Activity.SEALING;
    KeySpace state = (KeySpace) machine.state();
    environment
        .saving()
        .execute(() -> {
          try {
            UnaryOperator<KeySpace> change = sealing.run(state, values.blocks());
            space.measure();
            post(() -> {
              activity = Activity.IDLE;
              machine.useSealed(change.apply((KeySpace) machine.state()));
              ended.accept(null);
            });
          } catch (IOException diskFull) {
            post(() -> {
              activity = Activity.IDLE;
              ended.accept(diskFull);
            });
          }
        });
  }

  private static void complete(CompletableFuture<Void> request, @Nullable IOException cause) {
    var _ = cause == null ? request.complete(null) : request.completeExceptionally(cause);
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
}
