/// The members of a cluster in etcd's protocol.
///
/// Read [ClusterMethods] first. [KnownAttributes] has the names and client URLs, which the log does
/// not contain.
@NullMarked
package io.raftctl.server.etcd.members;

import org.jspecify.annotations.NullMarked;
