package io.raftctl.cli.store;

import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.store.Leases;
import io.raftctl.client.store.StoreClient;
import io.raftctl.server.routes.KeyJson;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `ttl`: shows how long a key has left to live.
public final class TtlCommand extends Subcommand {
  private final PositionalParamSpec key = syntax.parameter("0", "1", "K", "The key.");
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Print the seconds that a key has left to live.

    Exit code 1: the key does not exist, or it never expires.

    Examples:
      raftctl put session ann --ttl 1m && raftctl ttl session
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    String name = key.getValue();
    if (name.isEmpty()) {
      return report.misused("the key is empty", "name a key");
    }
    StoreClient store = new StoreClient(client.client(report.console()).series());
    while (true) {
      List<KeyValue> found =
          store.range(Request.Range.ofKeys(KeyRange.key(Bytes.of(name)), 1), false);
      if (found.isEmpty()) {
        return report.negative(NegativeCode.NOT_FOUND, "there is no key '" + name + "'", "");
      }
      long id = found.getFirst().lease();
      if (id == 0) {
        return report.negative(NegativeCode.NO_TTL, "the key '" + name + "' never expires", "");
      }
      Leases.TimedLease lease = new Leases(store).find(id, false);
      if (lease != null) {
        report.print(
            String.valueOf(lease.left()),
            JsonData.of("key", name)
                .and("lease", KeyJson.lease(id))
                .and("secondsLeft", lease.left())
                .and("ttlSeconds", lease.ttl()));
        return ExitCode.DONE;
      }
      // The lease has just ended, so the key is gone or has another one.
    }
  }
}
