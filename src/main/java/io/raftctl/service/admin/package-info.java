/// The requests of operators and of other nodes, for HTTP and gRPC alike.
///
/// ```
/// AdminService      status, leadership, links, the log --+
/// MemberService     changes of the members ---------------+--> Node, and Peers for other nodes
/// TokenService      access tokens ------------------------+
/// UserService       users, roles and logins --------------+
/// FaultControl      cut links, delays, faults of the machine
/// ```
///
/// Read [AdminService] first. A method that may wait says so, and needs a thread of its own
/// ([io.raftctl.service.Blocking]). Each throws a [io.raftctl.service.RequestException] if the
/// request is not done.
@NullMarked
package io.raftctl.service.admin;

import org.jspecify.annotations.NullMarked;
