/// The files of etcd: its snapshots in both directions, and the check of a restored directory.
///
/// ```
/// EtcdSnapshot -> BoltReader, BoltWriter       RestoredDirectory -> EtcdSnapshot
/// ```
///
/// Read [io.raftctl.server.etcd.file.EtcdSnapshot] first. No class changes a file of etcd.
@NullMarked
package io.raftctl.server.etcd.file;

import org.jspecify.annotations.NullMarked;
