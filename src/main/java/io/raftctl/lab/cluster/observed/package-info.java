/// Observes the nodes of a cluster by asking all of them at once for their state.
///
/// ```
/// ClusterObserver -> NodeProbe -> the nodes
///      |
///      v
/// api.Observation: who leads, and whether the nodes agree
/// ```
///
/// This package knows addresses, but no processes.
@NullMarked
package io.raftctl.lab.cluster.observed;

import org.jspecify.annotations.NullMarked;
