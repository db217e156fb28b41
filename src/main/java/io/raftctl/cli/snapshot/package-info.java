/// `raftctl snapshot`: backups of a cluster, and new clusters out of them.
///
/// [io.raftctl.cli.snapshot.SnapshotCommand] is the command line. `SnapshotSave` saves the state of
/// a live cluster. `SnapshotFiles` reads snapshots on this machine, and `EtcdSnapshots` converts
/// those of etcd. [NewNode] creates data directories.
@NullMarked
package io.raftctl.cli.snapshot;

import org.jspecify.annotations.NullMarked;
