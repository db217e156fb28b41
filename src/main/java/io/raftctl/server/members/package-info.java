/// The addresses of the members, and the entry of this node's address in the log.
///
/// Read [KnownMembers] first. [Registration] asks the cluster to add this node or to change its
/// address, and [MovedHost] detects an address that is out of date.
@NullMarked
package io.raftctl.server.members;

import org.jspecify.annotations.NullMarked;
