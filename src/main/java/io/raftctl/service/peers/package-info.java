/// Decides which peers a node works with, and whether the node itself belongs to the cluster.
///
/// ```
/// greetings of senders ---> PeerAdmission ---> KnownMembers (addresses), LoneNodeGuard
///                                ^
/// answers of peers -------> PeerResponses ---> FoundingGuard, Exclusion
/// ```
///
/// Any process can connect and claim a member's id. So a node judges itself only by the answers on
/// the connections that it has opened, to the addresses that it knows. A node whose options name no
/// peer knows none, so [LoneNodeGuard] has to judge it by its callers.
///
/// Read [io.raftctl.raft.members.ClusterIdentity] first, and then [PeerAdmission]. [Peering]
/// assembles the classes, for production and for the simulator. [Registration] asks the cluster to
/// add this node or to change its address, and [MovedHost] detects an address that is out of date.
@NullMarked
package io.raftctl.service.peers;

import org.jspecify.annotations.NullMarked;
