/// The files by which processes find a local cluster.
///
/// Read [ClusterDirectory] first. [ClusterDescription] is the content of its `cluster.json`, and
/// [ClusterJson] is the format, on which other processes and scripts rely. [ClusterRegistry] lists
/// the clusters of a user.
@NullMarked
package io.raftctl.lab.cluster.directory;

import org.jspecify.annotations.NullMarked;
