/// The decisions at the start and at the end of a node. The states themselves are in
/// [io.raftctl.node.Lifecycle].
///
/// ```
/// InitialMembers --> NodeDirectory --> AssembledServices --> ClientGate, DirectoryWatch
/// (id and peers)     (open or refuse)  (wire and start)  --> OutdatedDirectory, after a refusal
/// ```
///
/// Read [AssembledServices] first. Production and the simulator both run this package, so it uses
/// files only through [io.raftctl.storage.Disk]. No other package of the service layer imports it.
@NullMarked
package io.raftctl.service.lifecycle;

import org.jspecify.annotations.NullMarked;
