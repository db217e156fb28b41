package io.raftctl.node.space;

import io.raftctl.node.values.Cleaning;
import io.raftctl.node.values.ValueStore;
import io.raftctl.store.keyspace.KeySpace;

/// Decides when a node takes an additional snapshot to free space, and when its disk counts as
/// full. Owned by the loop's thread.
///
/// | [FreeSpace] | snapshots | writes |
/// |---|---|---|
/// | ample | if most of the value files have been unused for a while | go on |
/// | nearly full | after half a value file of entries | go on |
/// | low | at once, and after each deletion that frees data | wait |
/// | low after such a snapshot | the same | are refused |
///
/// Cleaning repeats two steps as long as they free space. It copies the remaining values out of the
/// emptiest files, as far as the free space allows. Then it takes a snapshot, and removes the older
/// one and the log files before it. A value file is removed one snapshot after its last use.
public final class SpacePolicy {
  /// 15 s with the default heartbeat interval of 75 ms, which has 5 ticks.
  private static final int IDLE_TICKS = 1000;

  /// An hour. The log and the old values stay so long after a deletion of many keys, which may have
  /// been a mistake.
  private static final int UNDO_TICKS = 240 * IDLE_TICKS;

  /// The log's files are removed within this time after a snapshot.
  private static final int SETTLE_TICKS = 100;

  /// The usual snapshots leave value files of twice the size of the data, and about so many more.
  private static final int SURPLUS_FILES_MAX = 6;

  private final FreeSpace space;
  private final ValueStore values;

  private long ticksSinceJob;
  private long ticksSinceEntry;
  private long ticksSinceDeletion;
  private long lastDeletion;

  /// Whether entries were applied since the last snapshot that has freed space, or there was none.
  private boolean hasChanged = true;

  /// Whether the last snapshot has replaced the log.
  private boolean hasFreedSpace;

  private boolean isLogFull;

  /// Whether a snapshot has begun since the space became low.
  private boolean hasTried;

  /// The ticks since then in which no snapshot was in progress.
  private int futileTicks;

  /// The size of the data at the last [#wantsSnapshot].
  private long dataBytes;

  public SpacePolicy(FreeSpace space, ValueStore values) {
    this.space = space;
    this.values = values;
  }

  /// @param isFull see [DiskSpaceGuard#isLogFull]
  public void tick(boolean isSaving, boolean isFull) {
    isLogFull = isFull;
    ticksSinceJob++;
    ticksSinceEntry++;
    ticksSinceDeletion++;
    if (!space.isLow()) {
      hasTried = false;
      futileTicks = 0;
    } else if (hasTried && !isSaving && futileTicks < SETTLE_TICKS) {
      futileTicks++;
    }
  }

  public void entriesApplied() {
    hasChanged = true;
    ticksSinceEntry = 0;
  }

  public void jobBegins(boolean freesSpace) {
    ticksSinceJob = 0;
    hasFreedSpace = freesSpace;
    hasChanged &= !freesSpace;
    hasTried |= space.isLow();
  }

  /// Whether the space is low although the node has freed what it can.
  public boolean isDiskFull() {
    return futileTicks >= SETTLE_TICKS && space.isLow();
  }

  /// Whether the space has just become low.
  public boolean isUrgent() {
    return space.isLow() && !hasTried;
  }

  /// Whether peers have had time to get the entries that the log has kept for them.
  public boolean isLogOverdue() {
    return hasFreedSpace && ticksSinceJob == IDLE_TICKS;
  }

  public boolean isLogFull() {
    return isLogFull;
  }

  /// Called from time to time, unless a snapshot is in progress.
  ///
  /// @param deletion see [io.raftctl.statemachine.StoreMachine#lastBulkDeletion]
  public boolean wantsSnapshot(KeySpace keys, long deletion) {
    if (deletion != lastDeletion) {
      lastDeletion = deletion;
      ticksSinceDeletion = 0;
    }
    boolean mayBeUndone = deletion != 0 && ticksSinceDeletion < UNDO_TICKS && !space.isNearlyFull();
    boolean hasShrunk = keys.bytes() < dataBytes;
    dataBytes = keys.bytes();
    boolean isIdle = ticksSinceJob >= IDLE_TICKS;
    return hasChanged
        && (space.isLow()
            ? hasShrunk || isIdle
            : isIdle && !mayBeUndone && hasManyUnusedValues(keys));
  }

  private boolean hasManyUnusedValues(KeySpace keys) {
    long surplusFiles = ticksSinceEntry >= IDLE_TICKS ? 1 : SURPLUS_FILES_MAX;
    long excess = values.files().bytes() - surplusFiles * values.options().fileBytes();
    // Blocks with long keys are larger than the history's computed size.
    return excess > 2 * dataBytes && excess > 2 * keys.largeBytes();
  }

  public Cleaning cleaning() {
    if (space.isLow()) {
      return Cleaning.THOROUGH;
    }
    return space.isNearlyFull() ? Cleaning.URGENT : Cleaning.SPARSE;
  }
}
