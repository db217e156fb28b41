/// `raftctl log` reads the logs of running nodes and of data directories; `raftctl recover` creates
/// a new cluster after a majority was lost.
///
/// [io.raftctl.cli.log.LogCommand] is the command line of `log`, and each action has a class of its
/// own. The actions never change a directory. A `LogSource` is the log of a directory or of a
/// running node. `recover` creates a [io.raftctl.cli.snapshot.NewNode].
@NullMarked
package io.raftctl.cli.log;

import org.jspecify.annotations.NullMarked;
