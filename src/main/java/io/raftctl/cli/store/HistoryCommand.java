package io.raftctl.cli.store;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.store.StoreClient;
import io.raftctl.client.store.WatchFeed;
import io.raftctl.client.store.WatchFeed.Changes;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `history`: the changes of a key that the store remembers.
public final class HistoryCommand extends Subcommand {
  private final PositionalParamSpec key = syntax.parameter("0", "1", "K", "The key.");
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Print the changes of a key, the oldest first.

    Each line has the revision, 'put' or 'delete', and the value. Changes before the
    oldest revision that the store keeps are missing.

    Exit code 1: no change of the key is known.

    Examples:
      raftctl history greeting
      raftctl history greeting -o json | jq -r .value
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    StoreClient store = new StoreClient(client.client(report.console()));
    KeyRange keys = KeyRange.key(Bytes.of(key.getValue()));
    long last = store.revision();
    boolean found = false;
    try (WatchFeed feed = store.watch(keys, 1, true)) {
      Changes changes;
      do {
        changes = feed.take();
        for (KeyValue pair : changes.events()) {
          if (pair.modRevision() <= last) {
            KeyText.change(pair, false, report);
            found = true;
          }
        }
      } while (changes.revision() < last);
    }
    return found
        ? ExitCode.DONE
        : report.negative(
            NegativeCode.NOT_FOUND, "no change of the key '" + key.getValue() + "' is known", "");
  }
}
