/// The clients and operators of a simulated world. They check each answer.
///
/// [SimulatedClients] send text commands in sessions. [StoreClients] use revisions, leases,
/// watches, locks and users; each of them is a [ClientProcess]. [MembershipRequests] changes the
/// members.
@NullMarked
package io.raftctl.lab.simulation.client;

import org.jspecify.annotations.NullMarked;
