package io.raftctl.cli.store;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.submit.Submission;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.store.StoreClient;
import io.raftctl.store.CommandText;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `del`: deletes a key, or all keys with a prefix.
public final class DelCommand extends Subcommand {
  private final PositionalParamSpec key = syntax.parameter("0", "1", "K", "The key.");
  private final OptionSpec prefix =
      syntax.flag("--prefix", "Delete all keys that start with K, and print their number.");
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Delete a key.

    Exit code 1: the key does not exist. With --prefix, it is 0 even if there is no key.

    Examples:
      raftctl del greeting
      raftctl del session/ --prefix
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    String name = key.getValue();
    ClusterClient cluster = client.client(report.console());
    if (!Options.isSet(prefix)) {
      return Submission.submit(cluster, CommandText.join(List.of("del", name)), report);
    }
    if (name.isEmpty()) { // Often a variable that was not set.
      return report.misused(
          "the prefix is empty, so every key starts with it", "name the keys to delete");
    }
    KeyRange keys = KeyRange.prefix(Bytes.of(name));
    StoreClient.Written written =
        new StoreClient(cluster).write(new Request.DeleteRange(keys, false));
    long deleted = ((Result.DeleteRange) written.result()).deleted();
    return KeyText.written(written, String.valueOf(deleted), Map.of("deleted", deleted), report);
  }
}
