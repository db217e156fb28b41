package io.raftctl.node;

import java.util.concurrent.Executor;

/// The threads of a node's [NodeParts], or the simulator's substitutes. An exception in a task must
/// stop the node. Each executor runs its tasks one after another, except the reads of values.
public record NodeExecutors(Wakeups wakeups, ForLog log, ForValues values, ForSnapshots snapshots) {
  /// @param inputArrived causes a turn for an input
  /// @param loop causes a turn, even without an input
  /// @param applier causes calls of [NodeParts#stepApplier]
  /// @param soon runs a brief task within a few milliseconds, on any thread
  public record Wakeups(Runnable inputArrived, Runnable loop, Runnable applier, Executor soon) {}

  /// @param writes writes the entries that wait in memory
  /// @param syncs syncs them; it may run its task at once on the calling thread
  public record ForLog(Executor writes, Executor syncs) {}

  public record ForValues(Executor writes, Executor reads) {}

  /// @param saving writes snapshots, and cleans value files
  /// @param moving sends and receives snapshots
  /// @param loading loads a snapshot while it arrives. `moving` runs a load that it has not begun
  public record ForSnapshots(Executor saving, Executor moving, Executor loading) {}
}
