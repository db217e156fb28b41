package io.raftctl.cli.submit;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.ClusterClient;
import io.raftctl.store.CommandText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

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

      Exit code 1: the value or N is not a whole number, or the sum needs more than 64 bits.

      Examples:
        raftctl incr visits
      """;

  private final ClientOptions client = new ClientOptions(syntax);
  private final String name;

  /// @param name `cas` or `incr`
  public WriteCommand(String name) {
    this.name = name;
    syntax.parameter("0", "1", "K", "The key.");
    if (name.equals("cas")) {
      syntax.parameter("1", "1", "OLD", "The expected value" + InputValue.HELP);
      syntax.parameter("2", "1", "NEW", "The new value" + InputValue.HELP);
    } else {
      syntax.parameter(
          "1", "0..1", "N", "The number to add (default: 1). A missing key counts as 0.");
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
    return Submission.submit(cluster, CommandText.join(command), report);
  }
}
