package io.raftctl.cli.submit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.store.StoreClient;
import io.raftctl.client.stream.StreamClient;
import io.raftctl.store.CommandText;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `submit`: submits a command, or with `-` each line of standard input.
public final class SubmitCommand extends Subcommand {
  private final PositionalParamSpec command =
      syntax.parameter(
          "0..*",
          "1..*",
          "COMMAND",
          "The command, as one argument or several. A single - reads one command per line from"
              + " standard input.");
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Submit a command, and print its reply once it is applied.

    Commands of the store: put K V, get K, del K, cas K OLD NEW, incr K [N], keys [PREFIX].
    Any other text is committed too, but changes no key.
    The command is retried until its outcome is known, and applied exactly once.
    Exit codes: 1 the reply is negative; 3 not applied; 4 unknown, see 'raftctl outcome'.

    Examples:
      raftctl submit put greeting "hello, world"
      raftctl submit 'cas greeting "hello, world" bye'
      seq -f 'put key%%g value' 1000 | raftctl submit -
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    List<String> arguments = command.getValue();
    if (arguments.equals(List.of("-")) && Options.inputs(command.command()) > 0) {
      if (!report.console().hasInput()) {
        return report.misused(
            "'-' means standard input, which commands cannot read here",
            "run the command from a shell");
      }
      Endpoints cluster = client.endpoints(report.console());
      try (StreamClient stream =
          StreamClient.stoppingAtFirstFailure(cluster, client.timeout(cluster))) {
        ClusterClient single = new ClusterClient(cluster, client.timeout(cluster));
        return new StreamSubmission(stream, single, report).run();
      }
    }
    String text = arguments.size() == 1 ? arguments.getFirst() : CommandText.join(arguments);
    ClusterClient cluster = client.client(report.console());
    CommandAdvice.Pitfall pitfall = CommandAdvice.pitfall(text.getBytes(UTF_8));
    // A program behind `--exec` reads its commands in its own way.
    if (pitfall != null && pitfall.isFatal() && new StoreClient(cluster).exists()) {
      return report.fail(pitfall.problem());
    }
    ExitCode code = Submission.submit(cluster, text, report);
    if (pitfall != null && !pitfall.isFatal()) {
      report.warn(WarningCode.AMBIGUOUS, pitfall.problem().line());
    }
    return code;
  }
}
