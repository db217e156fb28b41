/// The disk of a simulated machine, and the ways in which its data are damaged.
///
/// Read [io.raftctl.lab.simulation.disk.SimulatedDisk] first: the data that a process sees, the
/// stored data, and how a crash treats the difference. `Content` is the content of one file on this
/// disk.
///
/// Two kinds of damage affect synced bytes of the log while a node is down.
/// [io.raftctl.lab.simulation.disk.EntryRot] flips bits in the data of one entry. In
/// [io.raftctl.lab.simulation.disk.MisdirectedWrite], a write went to the wrong place, and
/// `WriteDamage` finds the entries that this destroys. Neither kind destroys both the header of a
/// record and its copy, because a repair needs one of them. Both kinds report the entries that lost
/// their data, so that the invariants allow for these losses.
///
/// The package imports `storage` and the ids of `raft`, and nothing of the package `node`.
@NullMarked
package io.raftctl.lab.simulation.disk;

import org.jspecify.annotations.NullMarked;
