package io.raftctl.cli.local;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.TextInput;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.script.CommandLine;
import io.raftctl.lab.script.EndpointCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BiFunction;
import picocli.CommandLine.Model.CommandSpec;

/// `prompt`: runs lines on any cluster, such as one whose nodes were started by hand.
public final class PromptCommand extends Subcommand {
  private final ClientOptions client =
      new ClientOptions(syntax, Duration.ofSeconds(5), "each command");
  private final BiFunction<Report, CommandSpec, CommandLine> commandLine;

  /// @param commandLine all other commands, with the client options of this one
  public PromptCommand(BiFunction<Report, CommandSpec, CommandLine> commandLine) {
    this.commandLine = commandLine;
  }

  @Override
  protected String help() {
    return """
    Open a prompt for a running cluster.

    'raftctl -e HOST:PORT' does the same. Without a terminal, the lines of standard input
    are run until one fails.

    Examples:
      printf 'put k v\\nget k\\n' | raftctl prompt
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    Console console = report.console();
    Endpoints endpoints = client.endpoints(console);
    PromptLines lines =
        new PromptLines(
            report,
            console.isTyped(),
            recorded -> commandLine.apply(recorded, syntax.spec()),
            commands -> new EndpointCluster(endpoints, client.timeout(endpoints), commands));
    if (!console.isTyped()) {
      return ExitCode.of(lines.script().run(TextInput.lines(console.in()), ""));
    }
    report.line("help lists the commands; exit or Ctrl-D leaves the cluster running");
    console.out().flush();
    lines.prompt();
    return ExitCode.DONE;
  }
}
