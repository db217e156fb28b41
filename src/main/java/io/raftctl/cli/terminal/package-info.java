/// The output of commands: data on standard output, everything else on standard error, and an exit
/// code.
///
/// [io.raftctl.cli.terminal.Console] holds the streams, and [io.raftctl.cli.terminal.Report] writes
/// text or JSON to them. [io.raftctl.cli.terminal.Wording] adapts the names of commands.
/// [io.raftctl.cli.terminal.TextInput] reads text up to a size limit. The package uses neither
/// picocli nor a command.
@NullMarked
package io.raftctl.cli.terminal;

import org.jspecify.annotations.NullMarked;
