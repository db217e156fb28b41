package io.raftctl.cli;

import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.ExitCode;
import io.raftctl.cli.terminal.Report;
import picocli.CommandLine;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `help`: the overview, or one command's help.
final class HelpCommand extends Subcommand {
  private final PositionalParamSpec topic =
      syntax.parameter("0", "0..1", "COMMAND", "The command to explain (default: all commands).");

  @Override
  protected String help() {
    return "Show the overview, or the help of one command.";
  }

  @Override
  public ExitCode run(Report report) {
    String name = topic.getValue();
    if (name == null) {
      Help.print(report.console().out());
      return ExitCode.DONE;
    }
    Subcommand command = Subcommands.create(name);
    if (command == null) {
      return Raftctl.unknown(name, report);
    }
    Help.print(new CommandLine(command.spec(name)), report.console());
    return ExitCode.DONE;
  }
}
