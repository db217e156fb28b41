package io.raftctl.cli.submit;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.Problem;
import io.raftctl.api.RequestId;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import io.raftctl.client.Outcome.Done;
import io.raftctl.client.Outcome.RequestStatus;
import java.io.IOException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `outcome`: finds out whether a request was applied.
public final class OutcomeCommand extends Subcommand {
  private final PositionalParamSpec request =
      syntax.parameter("0", "1", "REQUEST_ID", "The request id from the error message.");
  private final OptionSpec since =
      syntax.longInteger(
          "--since",
          "INDEX",
          "The index from the error message. Without it the outcome may stay unknown.");
  private final OptionSpec cancel =
      syntax.flag(
          "--cancel",
          "Ensure that the request can no longer be applied, unless it was applied already.");
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Find out whether a request was applied.

    Exit codes: 0 applied; 1 not applied (final with --cancel, else it may still be
    applied); 4 unknown, because the cluster no longer remembers the request.

    Examples:
      raftctl outcome 00c0ffee00c0ffee-1
      raftctl outcome 00c0ffee00c0ffee-1 --since 41 --cancel
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    RequestId id = Options.read(() -> RequestId.parse(request.getValue()));
    long index = Options.valueOr(since, 0L);
    if (index < 0) {
      return report.misused(
          "--since must be an index of the log, not " + index, "see the error message");
    }
    boolean cancels = Options.isSet(cancel);
    return print(id, client.client(report.console()).outcome(id, index, cancels), report);
  }

  private static ExitCode print(RequestId id, RequestStatus status, Report report) {
    return switch (status) {
      case RequestStatus.Applied(Done first) -> {
        JsonObject json = JsonData.of("state", "applied");
        json.putAll(Submission.json(first));
        report.print("applied at index " + first.index() + "\n" + first.reply(), json);
        if (ExactReply.isNeededFor(first.reply())) {
          // The cluster remembers only the reply, so the key is not known.
          report.warn(
              WarningCode.ALTERED,
              "U+FFFD in the reply may stand for bytes that are not text; 'raftctl get K' shows"
                  + " them");
        }
        yield ExitCode.DONE;
      }
      case RequestStatus.Cancelled(long index, long term) -> {
        report.print(
            "not applied: can never apply",
            state("cancelled", id).and("index", index).and("term", term));
        yield ExitCode.NEGATIVE;
      }
      case RequestStatus.NotYetApplied(long asOf) -> {
        report.print("not applied", state("not-applied", id).and("asOf", asOf));
        yield ExitCode.NEGATIVE;
      }
      case RequestStatus.Forgotten _ -> report.fail(forgotten(id));
    };
  }

  private static JsonData state(String state, RequestId id) {
    return JsonData.of("state", state).and("requestId", id.toString());
  }

  private static Problem forgotten(RequestId id) {
    return new Problem(
        ErrorCode.INDETERMINATE,
        "the cluster no longer remembers the request: it is too old, or its client got the reply",
        "add --since INDEX from the error message, or look for the effect of the command",
        id);
  }
}
