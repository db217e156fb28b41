/// Measures clusters: throughput and latencies under load, and the times of starts, failovers and
/// commands.
///
/// ```
/// LoadRun -> LoadProgress                StartTimes  Failovers  IdleCost  CommandTimes
///    |  \--> ClosedLoop -> Samples             \________  |  ________/
///    |           \-> Commands               ClusterLauncher -> TemporaryCluster
/// LoadResult  Connection -> the client
/// ```
///
/// Read [io.raftctl.benchmark.LoadRun] first, then [io.raftctl.benchmark.ClosedLoop]. These two and
/// [io.raftctl.benchmark.CommandTimes] measure any cluster. The other measurements start their own
/// clusters with [io.raftctl.benchmark.ClusterLauncher].
///
/// The package never prints, and never imports the code of a node. `docs/develop/performance.md`
/// has the figures.
@NullMarked
package io.raftctl.benchmark;

import org.jspecify.annotations.NullMarked;
