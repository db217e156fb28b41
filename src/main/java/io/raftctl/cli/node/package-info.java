/// `raftctl node`: runs one node in this process.
///
/// [NodeCommand] reads the [NodeOptions] and starts a [ForegroundNode]. `raftctl etcd` starts one
/// too.
@NullMarked
package io.raftctl.cli.node;

import org.jspecify.annotations.NullMarked;
