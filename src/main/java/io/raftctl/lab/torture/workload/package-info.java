/// Clients that run one operation at a time, and record all operations for the checker.
///
/// ```
/// Workers ── a thread each ──> Routine ──> RecordingClient ──┬──> the cluster
///                   RegisterRoutine, AppendRoutine,          └──> Recorder ──> a history
///         LockRoutine, LeaseLockRoutine, BankRoutine, WatchRoutine
/// ```
///
/// Read [io.raftctl.lab.torture.workload.RecordingClient] first: it defines the results that a
/// client may record.
@NullMarked
package io.raftctl.lab.torture.workload;

import org.jspecify.annotations.NullMarked;
