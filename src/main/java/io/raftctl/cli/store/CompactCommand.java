package io.raftctl.cli.store;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.store.StoreClient;
import io.raftctl.store.request.Request;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `compact`: deletes old revisions.
public final class CompactCommand extends Subcommand {
  private final PositionalParamSpec revision =
      syntax.parameter("0", "1", "REVISION", "The oldest revision to keep.");
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Delete the values that keys had before a revision.

    The current values stay. A node with a limited history also compacts it by itself.

    Exit code 1: the revision does not exist, or was compacted before.

    Examples:
      raftctl compact $(raftctl get greeting --revision 0 -o json | jq .revision)
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    long oldest = Options.read(() -> StoreOptions.parseNumber(revision.getValue()));
    StoreClient store = new StoreClient(client.client(report.console()));
    return KeyText.written(store.write(new Request.Compact(oldest)), "OK", Map.of(), report);
  }
}
