/// The node as all protocols see it.
///
/// ```
///   server.http --+                  +--> NodeGate --> the node
///                 +--> ServedNode ---+
///   server.grpc --+        |         +--> FaultControl --> LinkFaults, PacketFilter
///                          |
///                     ClusterStatus <-- PeerAdmin <-- the other nodes
/// ```
///
/// Read [ServedNode] first, then [RequestException], the type of all errors that clients get.
/// [ClusterStatus] is the status of the whole cluster. [MembersWatch] wakes threads that wait for
/// the end of a change of the members. [AccessControl] decides which client may send which request.
@NullMarked
package io.raftctl.service;

import org.jspecify.annotations.NullMarked;
