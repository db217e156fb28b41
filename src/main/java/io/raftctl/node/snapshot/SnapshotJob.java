package io.raftctl.node.snapshot;

import io.raftctl.node.space.FreeSpace;
import io.raftctl.node.values.Cleaning;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.Input;
import io.raftctl.raft.Snapshot;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.storage.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes one snapshot, in steps: values, cleaning, the snapshot itself, and the removal of the
/// files that it replaces. The node takes turns between them, and may crash.
///
/// A state with large values is saved as a checkpoint.
final class SnapshotJob {
  /// @param freesSpace whether the snapshot replaces all older ones and the log, so that cleaned
  ///   files can be removed at once
  /// @param needsCheckpoint whether a snapshot of the same state has to be replaced by a checkpoint
  /// @param expectedBytes the size of the previous snapshot's file
  record Plan(
      ValueStore.Round round,
      Cleaning cleaning,
      boolean freesSpace,
      boolean needsCheckpoint,
      long expectedBytes) {}

  /// @param failure the reason why there is no snapshot of this state, or null
  /// @param isCheckpointCurrent whether the newest snapshot contains no large values now
  /// @param canFreeMore whether it has freed space, and has lacked the space to clean all files
  record Result(@Nullable IOException failure, boolean isCheckpointCurrent, boolean canFreeMore) {
    static Result failed(IOException cause) {
      return new Result(cause, false, false);
    }
  }

  private final AppliedState state;
  private final Plan plan;
  private final SnapshotStore store;
  private final ValueStore values;
  private final FreeSpace space;
  private final Snapshots.Environment environment;
  private final Consumer<Result> done;

  /// The size of the value files before the cleaning.
  private long valueBytes;

  SnapshotJob(
      AppliedState state,
      Plan plan,
      SnapshotStore store,
      ValueStore values,
      FreeSpace space,
      Snapshots.Environment environment,
      Consumer<Result> done) {
    this.state = state;
    this.plan = plan;
    this.store = store;
    this.values = values;
    this.space = space;
    this.environment = environment;
    this.done = done;
  }

  void start() {
    environment.saving().execute(() -> run(this::writeValues));
  }

  private void then(JobQueue.Step next) {
    environment.saving().continueWith(() -> run(next));
  }

  private void run(JobQueue.Step step) {
    try {
      step.run();
    } catch (IOException e) {
      done.accept(Result.failed(e));
    } catch (UnreadableValueException e) {
      done.accept(Result.failed(new IOException(e.getMessage(), e)));
    }
  }

  /// If space is low, it begins with the removals that need none.
  private void writeValues() throws IOException {
    space.measure();
    if (space.isLow()) {
      keepSnapshots(true);
    }
    if (space.isLow() || values.isDiskFull()) {
      values.dropUnused(state.state().machine(), plan.round, store.valueFiles());
    }
    long last = state.last().index();
    boolean replaces = plan.freesSpace || plan.needsCheckpoint;
    if (newest() > last || (newest() == last && (!replaces || last == 0))) {
      done.accept(new Result(null, false, false));
      return;
    }
    space.measure();
    if (space.isLow()) {
      space.releaseReserve();
    }
    values.write();
    then(this::clean);
  }

  private void clean() throws IOException {
    valueBytes = values.files().bytes();
    long budget = space.bytesForCopies(plan.expectedBytes);
    ValueStore.Cleaned cleaned =
        values.clean(state.state().machine(), plan.round, plan.cleaning, budget);
    then(() -> save(cleaned));
  }

  private void save(ValueStore.Cleaned cleaned) throws IOException {
    if (!cleaned.needed().isEmpty()) {
      values.sync();
      store.saveCheckpoint(state.last(), state.configuration(), state::writeCheckpoint);
    } else {
      var _ = store.save(state.last(), state.configuration(), state::write);
    }
    keepSnapshots(plan.freesSpace);
    if (store.receiver().isOutdated()) {
      environment.moving().execute(this::removeOutdatedIncoming);
    }
    then(() -> removeValues(cleaned));
  }

  private void keepSnapshots(boolean onlyNewest) throws IOException {
    store.removeAllBut(onlyNewest ? 1 : 2);
    environment.inbox().accept(new Input.SnapshotsHeld(store.snapshots()));
    if (onlyNewest) {
      environment.inbox().accept(new Input.CompactLog());
    }
  }

  private void removeValues(ValueStore.Cleaned cleaned) throws IOException {
    Set<Integer> needed = new TreeSet<>(cleaned.needed());
    needed.addAll(store.valueFiles());
    values.files().keepOnly(needed, plan.round.number());
    if (cleaned.lastOfShortened() != null) {
      assert plan.freesSpace : "no older checkpoint may refer to the end of the file";
      values.files().keepOnlyStart(cleaned.lastOfShortened(), plan.round.number());
    }
    values.files().removeUnused();
    // A snapshot that was received meanwhile still needs its checkpoint.
    boolean isCurrent = newest() == state.last().index();
    boolean hasFreed = plan.freesSpace && values.files().bytes() < valueBytes;
    done.accept(new Result(null, isCurrent, hasFreed && !cleaned.isComplete()));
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
}
