/// This node's own copy of the store, on which keys, leases and watches build.
///
/// Read [NodeStore] first; [ReplicatedStore] implements it. The package imports none of its users.
@NullMarked
package io.raftctl.service.store.local;

import org.jspecify.annotations.NullMarked;
