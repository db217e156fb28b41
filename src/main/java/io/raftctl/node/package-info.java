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
/// simulator runs the same code. [io.raftctl.node.AssembledNode] wires its parts and produces the
/// ticks, and [io.raftctl.node.RunningNode] gives it threads. [io.raftctl.node.Node] takes the
/// requests of clients, and `PendingRequests` holds each until it has its [io.raftctl.node.Answer].
/// [io.raftctl.node.CommandEnvelope] is the format of a command in the log.
///
/// The loop does not wait for a sync. So a slow sync does not delay heartbeats, and turns that end
/// during a sync share the next sync. The price is one switch between two threads for each sync.
///
/// Imports raft, storage, transport, statemachine and api; never servers, clients or the command
/// line.
@NullMarked
package io.raftctl.node;

import org.jspecify.annotations.NullMarked;
