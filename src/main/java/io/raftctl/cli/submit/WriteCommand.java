package io.raftctl.cli.submit;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.store.Leases;
import io.raftctl.store.CommandText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// The commands `cas` and `incr`. Each submits the store's command of the same name, and takes its
/// words as parameters. One word, but not the key, may be `-` for standard input.
public final class WriteCommand extends Subcommand {
  private static final String CAS_HELP =
      """
      Set a key to NEW if its value is OLD.

      Exit code 1: the key does not exist, or has another value, which is printed.

      Examples:
        raftctl cas lock free taken
      """;
  private static final String INCR_HELP =
      """
      Add N to the number at a key, and print the result.

      A key that expires keeps its remaining time.
      Exit code 1: the value or N is not a whole number, or the sum needs more than 64 bits.

      Examples:
        raftctl incr visits
        raftctl incr hits --ttl 1m
      """;

  private final ClientOptions client = new ClientOptions(syntax);
  private final String name;
  private final @Nullable OptionSpec ttl;

  /// @param name `cas` or `incr`
  public WriteCommand(String name) {
    this.name = name;
    syntax.parameter("0", "1", "K", "The key.");
    if (name.equals("cas")) {
      syntax.parameter("1", "1", "OLD", "The expected value" + InputValue.HELP);
      syntax.parameter("2", "1", "NEW", "The new value" + InputValue.HELP);
      ttl = null;
    } else {
      syntax.parameter(
          "1", "0..1", "N", "The number to add (default: 1). A missing key counts as 0.");
      ttl =
          syntax.duration(
              "--ttl", "If the key is new, delete it after this time.", Durations::parseTtl);
    }
  }

  @Override
  protected String help() {
    return name.equals("cas") ? CAS_HELP : INCR_HELP;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    ClusterClient cluster = client.client(report.console()); // Fails before standard input is read.
    List<String> command = new ArrayList<>(List.of(name));
    command.addAll(InputValue.words(syntax.spec(), report.console()));
    Duration time = ttl == null ? null : ttl.getValue();
    if (time != null) {
      command.addAll(List.of("--ttl", Leases.seconds(time) + "s"));
    }
    return Submission.submit(cluster, CommandText.join(command), report);
  }
}
