/// Tests a cluster of real processes: injects faults under load, and checks the results.
///
/// ```
/// Torture ── each round ──> Nemesis        injects a fault and heals it
///    │                  ├─> CounterLoad    increments counters
///    │                  ├─> Workers        run the workload and record its history
///    │                  └─> CounterChecker compares counters and nodes
///    └──> Round, TortureResult             the results
/// ```
///
/// The cluster is a `Target`: a temporary one, an existing local one, or a remote one, whose links,
/// disks and clocks can have faults but whose processes cannot be killed.
///
/// Read `Torture` first: it runs the rounds. Each round ends with all faults healed and no client
/// at work, so that the results can be compared exactly. The seed determines the faults. The
/// affected nodes also depend on the current leader. The timing depends on the processes and the
/// network.
@NullMarked
package io.raftctl.lab.torture;

import org.jspecify.annotations.NullMarked;
