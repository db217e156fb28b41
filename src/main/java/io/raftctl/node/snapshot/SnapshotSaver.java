package io.raftctl.node.snapshot;

import io.raftctl.node.values.Cleaning;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.Snapshot;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.store.keyspace.KeySpace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Decides when a node takes a snapshot, writes it in the background, and removes the files that
/// are no longer needed afterwards. The loop's thread calls the methods, unless they say otherwise.
///
/// A state with large values is saved as a checkpoint, once all members understand that format.
///
/// A snapshot is due when the log since the last one has the configured size, and is long enough to
/// be worth the writes: as long as the last snapshot, or four times as long as the last checkpoint.
/// While a peer catches up, only the first rule counts, so that a transfer has time to finish. A
/// snapshot also **frees space** on request, if the disk is nearly full, or if most of the value
/// files have been unused for a while. It then replaces both older snapshots and the log, so that
/// cleaned files can be removed at once. If the free space is too small to clean all files, such
/// snapshots follow each other as long as they free some.
///
/// If a snapshot cannot be written, the log stays as it was, and the node tries again.
public final class SnapshotSaver {
  /// A requested snapshot that could not be written is tried again after this time: 15 s with the
  /// default heartbeat interval of 75 ms, which has 5 ticks.
  private static final int RETRY_TICKS = 1000;

  /// The interval of the work that no entry causes.
  private static final int UPKEEP_TICKS = 50;

  private static final int LOG_BYTES_PER_CHECKPOINT_BYTE = 4;

  /// A disk is nearly full if it has no space for so many value files and two checkpoints.
  private static final int FREE_FILES_MIN = 6;

  /// The usual snapshots leave value files of twice the size of the data, and about so many more.
  private static final int SURPLUS_FILES_MAX = 6;

  /// The time after a snapshot from which unused values cause another one: 15 s by default.
  private static final int IDLE_TICKS = 1000;

  private final NodeStorage storage;
  private final SnapshotStore store;
  private final ValueStore values;
  private final Snapshots.Environment environment;
  private final Consumer<String> report;

  /// The defragmentations for which the next turn takes the state.
  private final Queue<CompletableFuture<Void>> defragmentations = new ConcurrentLinkedQueue<>();

  /// Bytes of entries applied since the last snapshot was taken.
  private long bytes;

  /// The newest snapshot and its two sizes, so that not every turn looks them up.
  private @Nullable Snapshot measured;

  private long wholeBytes;
  private long fileBytes;

  private int ticks;
  private long ticksSinceJob;

  /// Whether entries were applied since the last snapshot that has freed space, or there was none.
  private boolean hasChanged = true;

  /// Whether the next snapshot frees space, and is due at once.
  private volatile boolean isSpaceWanted;

  private boolean isUpkeepDue;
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

  private int ticksSinceFailure;

  /// One snapshot.
  ///
  /// @param isRequested whether it is retried after a failure
  /// @param defragmented the requests that it answers; usually none
  private record Job(
      ValueStore.Round round,
      boolean isRequested,
      boolean freesSpace,
      Cleaning cleaning,
      List<CompletableFuture<Void>> defragmented) {}

  /// @param report takes a line about a failure
  SnapshotSaver(
      NodeStorage storage,
      ValueStore values,
      Snapshots.Environment environment,
      Consumer<String> report) {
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
    hasChanged |= newBytes > 0;
    if (saving) {
      return;
    }
    measureNewest();
    if (isUpkeepDue) {
      isUpkeepDue = false;
      upkeep(state);
    }
    if (wanted || isSpaceWanted || !defragmentations.isEmpty() || isDue(isPeerCatchingUp)) {
      Job job = nextJob();
      saving = true;
      wanted = false;
      isSpaceWanted = false;
      hasChanged &= !job.freesSpace;
      bytes = 0;
      ticksSinceJob = 0;
      state.accept(now -> saveInBackground(now, job));
    }
  }

  private Job nextJob() {
    List<CompletableFuture<Void>> defragmented = new ArrayList<>();
    while (!defragmentations.isEmpty()) {
      defragmented.add(defragmentations.remove());
    }
    Cleaning cleaning = Cleaning.THOROUGH;
    if (defragmented.isEmpty()) {
      cleaning = isNearlyFull() ? Cleaning.URGENT : Cleaning.SPARSE;
    }
    return new Job(
        values.beginRound(),
        wanted,
        isSpaceWanted || cleaning != Cleaning.SPARSE,
        cleaning,
        defragmented);
  }

  private boolean isNearlyFull() {
    return values.isUsed()
        && values.freeBytes()
            < (long) FREE_FILES_MIN * values.options().fileBytes() + 2 * fileBytes;
  }

  private boolean hasManyUnusedValues(AppliedState state) {
    long surplus = (long) SURPLUS_FILES_MAX * values.options().fileBytes();
    return state.state().machine() instanceof KeySpace keys
        && values.files().bytes() > 2 * keys.bytes() + surplus;
  }

  private void upkeep(Consumer<Consumer<@Nullable AppliedState>> state) {
    if (isCheckpointWanted && !failed) {
      state.accept(now -> wanted |= now != null && allowsCheckpoint(now));
    }
    if (values.isUsed() && hasChanged && ticksSinceJob >= IDLE_TICKS) {
      state.accept(now -> isSpaceWanted |= now != null && hasManyUnusedValues(now));
    }
    if (!values.files().unused().isEmpty()) {
      environment.saving().execute(this::removeUnusedValues); // Their last reader has ended.
    }
  }

  private void measureNewest() {
    List<Snapshot> held = store.snapshots();
    if (!held.isEmpty() && !held.getLast().equals(measured)) {
      measured = held.getLast();
      wholeBytes = store.wholeBytes(measured);
      fileBytes = store.fileBytes(measured);
    }
  }

  private boolean isDue(BooleanSupplier isPeerCatchingUp) {
    if (bytes >= Math.max(values.options().fileBytes() / 2, fileBytes) && isNearlyFull()) {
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
    ticksSinceJob++;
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
    environment
        .saving()
        .execute(
            () -> {
              var _ = storage.log().removeSpares();
              values.completeFiles();
              defragmentations.add(done);
              values.wakeLoop();
            });
    return done;
  }

  /// Removes the snapshots before an installed one, and the values of the state that the node has
  /// just discarded.
  ///
  /// @param next runs afterwards, on the thread that receives snapshots
  void removeDiscardedState(EntryId installed, Runnable next) {
    ValueStore.Round round = values.beginRound();
    Runnable remove =
        () -> {
          removeBefore(installed, round);
          next.run();
        };
    // Waits for both threads: a save in progress needs the values, and a load its snapshot.
    environment.saving().execute(() -> environment.moving().execute(remove));
  }

  private void removeBefore(EntryId installed, ValueStore.Round round) {
    try {
      store.removeBefore(installed);
      values.files().keepOnly(store.valueFiles(), round.number());
      removeUnusedValues();
    } catch (IOException e) {
      report.accept("cannot remove old snapshots: " + e.getMessage());
    }
    environment.inbox().accept(new Input.SnapshotsHeld(store.snapshots()));
  }

  private void saveInBackground(@Nullable AppliedState now, Job job) {
    if (now == null) {
      ended(job, new IOException("the node is loading a snapshot"));
    } else {
      environment.saving().execute(() -> ended(job, trySave(now, job)));
    }
  }

  private void ended(Job job, @Nullable IOException failure) {
    failed = failure != null && (job.isRequested || failed);
    saving = false;
    if (isSpaceWanted) {
      values.wakeLoop();
    }
    for (CompletableFuture<Void> request : job.defragmented) {
      var _ = failure == null ? request.complete(null) : request.completeExceptionally(failure);
    }
  }

  /// @return the reason why there is no snapshot of this state now, or null
  private @Nullable IOException trySave(AppliedState state, Job job) {
    try {
      values.dropUnused(state.state().machine(), job.round, store.valueFiles());
      boolean isWanted = job.freesSpace || (isCheckpointWanted && allowsCheckpoint(state));
      if (newest() < state.last().index() + (isWanted && state.last().index() > 0 ? 1 : 0)) {
        save(state, job);
      }
      return null;
    } catch (IOException | UnreadableValueException e) {
      report.accept("cannot write the snapshot at " + state.last().index() + ": " + e.getMessage());
      if (e instanceof NoRoomException && storage.log().removeSpares()) {
        wanted = true;
      }
      return e instanceof IOException failure ? failure : new IOException(e.getMessage(), e);
    }
  }

  private void save(AppliedState state, Job job) throws IOException {
    values.write();
    long valueBytes = values.files().bytes();
    ValueStore.Cleaned cleaned =
        values.clean(state.state().machine(), job.round, job.cleaning, fileBytes);
    Set<Integer> needed = cleaned.needed();
    if (!needed.isEmpty() && allowsCheckpoint(state)) {
      values.sync();
      store.saveCheckpoint(state.last(), state.configuration(), state::writeCheckpoint);
    } else {
      var _ = store.save(state.last(), state.configuration(), state::write);
    }
    // A snapshot that was received meanwhile still needs its checkpoint.
    if (allowsCheckpoint(state) && newest() == state.last().index()) {
      isCheckpointWanted = false;
    }
    store.removeAllBut(job.freesSpace ? 1 : 2);
    environment.inbox().accept(new Input.SnapshotsHeld(store.snapshots()));
    if (job.freesSpace) {
      environment.inbox().accept(new Input.CompactLog());
    }
    if (store.receiver().isOutdated()) {
      environment.moving().execute(this::removeOutdatedIncoming);
    }
    needed.addAll(store.valueFiles());
    values.files().keepOnly(needed, job.round.number());
    removeUnusedValues();
    values.measureFreeSpace();
    if (job.freesSpace && !cleaned.isComplete() && values.files().bytes() < valueBytes) {
      defragmentations.addAll(job.defragmented);
      job.defragmented.clear();
      isSpaceWanted = true;
    }
  }

  private static boolean allowsCheckpoint(AppliedState state) {
    return state.formats() >= FormatVersion.RELEASE_0_5;
  }

  private void removeUnusedValues() {
    try {
      values.files().removeUnused();
    } catch (IOException e) {
      report.accept("cannot remove old values: " + e.getMessage());
    }
  }

  private void removeOutdatedIncoming() {
    try {
      store.receiver().removeOutdated();
    } catch (IOException e) {
      // The next snapshot or the next start removes it.
    }
  }

  private long newest() {
    List<Snapshot> held = store.snapshots();
    return held.isEmpty() ? 0 : held.getLast().last().index();
  }

  /// Stops the node, so that its next start replaces the state. Any thread may call this.
  public void abandonState(StorageException reason) {
    environment
        .saving()
        .execute(
            () -> {
              try {
                store.setAsideCheckpoints();
              } catch (IOException e) {
                throw StorageException.failed(e);
              }
              throw reason;
            });
  }
}
