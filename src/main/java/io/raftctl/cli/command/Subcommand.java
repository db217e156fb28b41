package io.raftctl.cli.command;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.terminal.Report;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// One command of the command line. An instance is parsed once and run once.
public abstract class Subcommand {
  /// The fields of a command declare its options and parameters here.
  protected final Syntax syntax;

  protected Subcommand() {
    this(new Syntax());
  }

  /// For a command whose options another class declares.
  protected Subcommand(Syntax syntax) {
    this.syntax = syntax;
  }

  /// The first line is the purpose of the command, as an instruction: "Delete a key." The help
  /// shows the other lines below the options. `%%` stands for `%`.
  protected abstract String help();

  /// The model, which holds the options and parameters of this instance.
  public final CommandSpec spec(String name) {
    String[] lines = help().stripTrailing().split("\n", -1);
    CommandSpec spec = syntax.spec().name(name);
    spec.usageMessage().description(lines[0]).footer(Arrays.copyOfRange(lines, 1, lines.length));
    return spec;
  }

  /// Converts arguments to the form that the model expects. Only a command that accepts other
  /// forms, such as `etcd`, overrides this.
  public List<String> normalized(List<String> arguments) {
    return arguments;
  }

  /// Runs after the arguments were parsed. Waits until the command is done.
  ///
  /// @throws ClusterException to end the command with this error and its exit code
  /// @throws IOException if a file or a stream of this machine has failed
  /// @throws io.raftctl.storage.StorageException if a data directory or a snapshot is unusable
  public abstract ExitCode run(Report report) throws IOException, InterruptedException;
}
