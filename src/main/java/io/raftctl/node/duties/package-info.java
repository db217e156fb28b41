/// Measures whether a node does its [duties][io.raftctl.health.Duty].
///
/// The code that does a duty tells its [io.raftctl.node.duties.DutyState] of each failure and
/// success. [io.raftctl.node.duties.Duties] collects these states for the findings, for readiness
/// and for the transfer of the leadership. [io.raftctl.node.duties.Pauses] measures the time in
/// which the whole process did not run, so that no other duty is blamed for it.
@NullMarked
package io.raftctl.node.duties;

import org.jspecify.annotations.NullMarked;
