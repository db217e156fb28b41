/// Measures clusters: throughput and latencies under load, and the times of starts, failovers and
/// commands.
///
/// ```
/// LoadRun -> LoadProgress                ClusterTimes           CommandTimes
///    |  \--> ClosedLoop -> Samples             |
///    |           \-> Commands               ClusterLauncher -> TemporaryCluster
/// LoadResult  Connection -> the client of the stream, or EtcdConnection with Watchers
/// ```
///
/// Read [io.raftctl.lab.benchmark.LoadRun] first, then [io.raftctl.lab.benchmark.ClosedLoop]. These
/// two and [io.raftctl.lab.benchmark.CommandTimes] measure any cluster. `ClusterTimes` starts its
/// own clusters with [io.raftctl.lab.benchmark.ClusterLauncher].
///
/// The package never prints, and never imports the code of a node. `docs/develop/performance.md`
/// has the figures.
@NullMarked
package io.raftctl.lab.benchmark;

import org.jspecify.annotations.NullMarked;
