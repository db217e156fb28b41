package io.raftctl.cli.submit;

import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.ExitCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.ClusterException;
import io.raftctl.store.CommandText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// The commands `cas` and `incr`. Each submits the store's command of the same name, and takes its
/// words as parameters. One word, but not the key, may be `-` for standard input.
public final class WriteCommand implements Subcommand {
  private final ClientOptions client = new ClientOptions();
  private final String name;
  private final String does;
  private final String negative;
  private final String example;
  private final List<PositionalParamSpec> words;

  /// @param negative the meaning of exit code 1
  private WriteCommand(
      String name, String does, String negative, String example, PositionalParamSpec... words) {
    this.name = name;
    this.does = does;
    this.negative = negative;
    this.example = example;
    this.words = List.of(words);
  }

  public static WriteCommand cas() {
    return new WriteCommand(
        "cas",
        "Set a key to NEW if its value is OLD.",
        "the key does not exist, or has another value, which is printed",
        "raftctl cas lock free taken",
        key(),
        Options.parameter("1", "1", "OLD", "The expected value" + InputValue.HELP),
        Options.parameter("2", "1", "NEW", "The new value" + InputValue.HELP));
  }

  public static WriteCommand incr() {
    return new WriteCommand(
        "incr",
        "Add N to the number at a key, and print the result.",
        "the value or N is not a whole number, or the sum needs more than 64 bits",
        "raftctl incr visits",
        key(),
        Options.parameter(
            "1", "0..1", "N", "The number to add (default: 1). A missing key counts as 0."));
  }

  private static PositionalParamSpec key() {
    return Options.parameter("0", "1", "K", "The key.");
  }

  @Override
  public CommandSpec spec() {
    CommandSpec spec =
        Options.command(
            name, does, "", "Exit code 1: " + negative + ".", "", "Example: " + example);
    words.forEach(spec::addPositional);
    return client.addTo(spec);
  }

  @Override
  public ExitCode run(Report report) throws ClusterException, IOException {
    ClusterClient cluster = client.client(report.console()); // Fails before standard input is read.
    List<String> command = new ArrayList<>(List.of(name));
    command.addAll(InputValue.words(words, report.console()));
    return Submission.submit(cluster, CommandText.join(command), report);
  }
}
