/// `raftctl torture`: the command and its reports.
///
/// [io.raftctl.cli.torture.TortureCommand] reads the options, and
/// [io.raftctl.cli.torture.TortureReport] prints the rounds. The package `lab.torture` runs them.
/// For `--report`, [io.raftctl.cli.torture.RunRecording] has the events of the nodes, and
/// [io.raftctl.cli.torture.TorturePage] the results.
@NullMarked
package io.raftctl.cli.torture;

import org.jspecify.annotations.NullMarked;
