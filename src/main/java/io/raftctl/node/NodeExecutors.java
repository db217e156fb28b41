package io.raftctl.node;

import java.util.concurrent.Executor;

/// The threads of an [AssembledNode], or the simulator's substitutes. An exception in a task must
/// stop the node. Each executor runs its tasks one after another, except `valueReads`.
///
/// @param inputArrived causes a turn for an input
/// @param wakeLoop causes a turn, even without an input
/// @param wakeApplier causes calls of [AssembledNode#stepApplier]
/// @param logWrites writes the entries that wait in memory
/// @param logSyncs syncs them; it may run its task at once on the calling thread
/// @param saving writes snapshots, and cleans value files
/// @param moving sends and receives snapshots
/// @param loading loads a snapshot while it arrives. `moving` runs a load that it has not begun
public record NodeExecutors(
    Runnable inputArrived,
    Runnable wakeLoop,
    Runnable wakeApplier,
    Executor logWrites,
    Executor logSyncs,
    Executor valueWrites,
    Executor valueReads,
    Executor saving,
    Executor moving,
    Executor loading) {}
