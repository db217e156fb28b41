/// The parts of which commands are built, the options that several share, and `version`.
///
/// A command builds its model in code and not by annotations, because reflection on annotations
/// takes as long as the rest of a short command. So an option is a field of the
/// [io.raftctl.cli.command.Subcommand], which [io.raftctl.cli.command.Syntax] declares and
/// [io.raftctl.cli.command.Options] reads. [io.raftctl.cli.command.ClientOptions] and
/// [io.raftctl.cli.command.OutputOptions] are shared.
///
/// Commands that send a single request load no class of gRPC.
@NullMarked
package io.raftctl.cli.command;

import org.jspecify.annotations.NullMarked;
