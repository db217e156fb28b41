/// The transport of messages between nodes, and the links that are cut on purpose.
///
/// ```
///   node --send--> Transport            LinkFaults: links that are cut at this node
///                     ^                   ^ checked before sending and before delivery
///                     |                   |
///                  transport.grpc --------+      MessageCounts: sent, received, dropped
/// ```
///
/// [Transport] is the interface: the simulator implements it with its own network. Read
/// [Transport], then [LinkFaults], which holds each cut direction as a [Link]. [MemberAddresses]
/// chooses the address of each member, in production and in the simulation. [RefusalKind] and
/// [Expulsion] tell a node why others refuse it. This package uses no wire format, socket or
/// thread, and imports only types of the core and of `api`.
///
/// ## Decisions
///
/// - **Heartbeats use a connection of their own.** Large entries and snapshots cannot delay them.
@NullMarked
package io.raftctl.transport;

import org.jspecify.annotations.NullMarked;
