package io.raftctl.cli;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `completion`: the script that makes a shell complete our command lines.
final class CompletionCommand extends Subcommand {
  private final PositionalParamSpec shell = syntax.choice("SHELL", Completions.SHELLS, "");

  @Override
  protected String help() {
    return """
    Print the completion script for a shell.

    Examples:
      source <(raftctl completion bash)
      raftctl completion zsh > ~/.zfunc/_raftctl
      raftctl completion fish > ~/.config/fish/completions/raftctl.fish
    """;
  }

  @Override
  public ExitCode run(Report report) {
    report.console().out().print(Completions.of(shell.getValue(), Help.wholeModel()));
    return ExitCode.DONE;
  }
}
