/// Judges the health of a cluster, for `explain`, the web UI and the log.
///
/// ```
/// NodeHealth: the status and the Measurements of one node, with a DutyReport for each problem
///     -> DutyFindings, NodeFindings, LinkFindings: problems, each a HealthFinding
///     -> WriteQuorum: the voters that take part in commits
///         -> ClusterHealth
/// ```
///
/// The classes have no clock or socket, so nodes, commands and the simulator come to the same
/// result.
@NullMarked
package io.raftctl.health;

import org.jspecify.annotations.NullMarked;
