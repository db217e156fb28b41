/// A node: the Raft core with its disk, network and state machine.
///
/// ```
///   clients, peers, ticks --> Inbox --> NodeLoop.turn --> Transport
///                               ^         |      |
///                            Synced       v      v
///                               +--- GroupCommit Applier --> SessionMachine --> StateMachine
///                                                  |
///                                                  v
///                                            PendingRequests --> clients
/// ```
///
/// Read [io.raftctl.node.NodeLoop] first: it is one turn, without threads and clocks, so that the
/// simulator runs the same code. [io.raftctl.node.NodeParts] wires its parts and produces the
/// ticks, and [io.raftctl.node.NodeThreads] gives it threads. [io.raftctl.node.Node] takes the
/// requests of clients, and `PendingRequests` holds each until it has its [io.raftctl.node.Answer].
/// [io.raftctl.node.CommandEnvelope] is the format of a command in the log.
///
/// The loop does not wait for a sync. So a slow sync does not delay heartbeats, and turns that end
/// during a sync share the next sync. The price is one switch between two threads for each sync.
///
/// Imports raft, storage, transport, statemachine and api; never servers, clients or the command
/// line.
///
/// ## Decisions
///
/// - **Reads do not write to the log (ReadIndex, thesis §6.4).** No fsync; one round of heartbeats
///   serves all waiting reads. Cost: a round trip.
/// - **Each node answers reads from its own keys.** The keys of a long reply never travel between
///   nodes. Cost: a node that is behind answers late.
/// - **Lease reads only on request.** They depend on clocks.
/// - **Another thread produces long replies, from an immutable state.** A list of all keys delays
///   no other request. Cost: memory for values that were overwritten since.
/// - **The state of a node has three forms.** `NodeStatus` is the state between two turns.
///   `NodeReport` is the JSON of `/v1/status`, which clients read without importing the core.
///   `NodeState` is the part of an event that the web UI draws.
@NullMarked
package io.raftctl.node;

import org.jspecify.annotations.NullMarked;
