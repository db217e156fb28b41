/// `local-cluster`: clusters of processes on this machine, with a prompt and scripts.
/// `with-cluster` runs a command with such a cluster ([io.raftctl.cli.local.WithClusterCommand]).
///
/// [io.raftctl.cli.local.LocalClusterCommand] reads the options and starts a cluster.
/// [io.raftctl.cli.local.ClusterSession] runs a prompt or a script on it, and
/// [io.raftctl.cli.local.ClusterActions] acts on existing clusters. The package `lab.cluster` has
/// the processes, and `lab.script` the language of the prompt.
///
/// [io.raftctl.cli.local.SessionPages] shows the cluster of a session as a page:
/// [io.raftctl.cli.local.PageServer] serves it live, and [io.raftctl.cli.page.EventRecording] keeps
/// the events for a file.
@NullMarked
package io.raftctl.cli.local;

import org.jspecify.annotations.NullMarked;
