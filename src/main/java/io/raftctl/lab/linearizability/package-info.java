/// Checks whether a history is linearizable (Herlihy and Wing, 1990): whether an order of all
/// operations, each at one moment between its call and its return, explains every answer.
///
/// ```
/// format -> History -> Checker -> search, an object at a time -> Verdict
///                         model
/// ```
///
/// Each object is checked alone, because linearizability is local: a history is linearizable if the
/// operations on each object are (Horn and Kroening, 2015).
///
/// Read [io.raftctl.lab.linearizability.Operation] first, then
/// [io.raftctl.lab.linearizability.search.Search].
///
/// Of raftctl, it imports only [io.raftctl.lab.Named].
@NullMarked
package io.raftctl.lab.linearizability;

import org.jspecify.annotations.NullMarked;
