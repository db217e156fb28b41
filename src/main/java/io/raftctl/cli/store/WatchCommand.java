package io.raftctl.cli.store;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.child.ChildCommand;
import io.raftctl.cli.child.CommandRun;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.store.StoreClient;
import io.raftctl.client.store.WatchFeed;
import io.raftctl.server.routes.KeyJson;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `watch`: prints the changes of keys, or runs a command for each.
public final class WatchCommand extends Subcommand {
  /// Linux allows 128 KiB for a variable with its name.
  private static final int VARIABLE_BYTES_MAX = 100_000;

  private final PositionalParamSpec key = syntax.parameter("0", "1", "K", "The key.");
  private final ChildCommand command =
      new ChildCommand(syntax, 1, "A command to run for each change, after --.");
  private final OptionSpec prefix =
      syntax.flag("--prefix", "Watch all keys that start with K, and print their names.");
  private final OptionSpec from =
      syntax.parsed(
          "--from",
          "REVISION",
          "Begin with this revision (default: the next change).",
          StoreOptions::parseNumber);
  private final ClientOptions client = ClientOptions.ofEndlessCommand(syntax).forReading();

  @Override
  protected String help() {
    return """
    Print the changes of a key as they happen.

    Each line has the revision, 'put' or 'delete', and the value. The watch continues if a
    node fails, and reports each change once.

    A command reads the new value from its standard input. RAFTCTL_WATCH_KEY,
    RAFTCTL_WATCH_TYPE and RAFTCTL_WATCH_REVISION describe the change, and
    RAFTCTL_WATCH_VALUE has the value if it is a short text. If the command fails, the
    watch ends.

    Exit codes: 1 the revision was compacted; 6 the command failed.

    Examples:
      raftctl watch greeting
      raftctl watch --prefix user/ -o json
      raftctl watch greeting -- sh -c 'echo "now $RAFTCTL_WATCH_VALUE"'
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException, InterruptedException {
    List<String> words = command.words();
    Bytes name = Bytes.of(key.getValue());
    boolean many = Options.isSet(prefix);
    if (name.isEmpty() && !many) { // No write could end the wait for this key.
      return report.misused("the key is empty", "name a key, or add --prefix for all keys");
    }
    KeyRange keys = many ? StoreOptions.prefix(name) : KeyRange.key(name);
    StoreClient store = new StoreClient(client.client(report.console()));
    try (WatchFeed feed = store.watch(keys, StoreOptions.number(from), false)) {
      while (!report.console().isClosed()) { // This also flushes the output.
        for (KeyValue change : nextChanges(feed)) {
          if (words.isEmpty()) {
            KeyText.change(change, many, report);
          } else {
            CommandRun.runFor(
                "at revision " + change.modRevision(),
                "repeat this change with --from " + change.modRevision(),
                words,
                change.value().toArray(),
                variables(change),
                report.console());
          }
        }
      }
    }
    return ExitCode.DONE;
  }

  /// Waits for changes. If the cluster is unavailable, the error says where to continue.
  private static List<KeyValue> nextChanges(WatchFeed feed) {
    try {
      return feed.take().events();
    } catch (ClusterException e) {
      throw !e.is(ErrorCode.UNAVAILABLE) || feed.nextRevision() == 0
          ? e
          : ClusterException.unavailable(
              e.problem().message(),
              "try again; 'raftctl watch' continues with --from " + feed.nextRevision());
    }
  }

  /// The variables for a change.
  private static Map<String, String> variables(KeyValue change) {
    Map<String, String> variables = new TreeMap<>();
    add("RAFTCTL_WATCH_KEY", change.key(), variables);
    add("RAFTCTL_WATCH_VALUE", change.value(), variables);
    variables.put("RAFTCTL_WATCH_TYPE", KeyJson.type(change));
    variables.put("RAFTCTL_WATCH_REVISION", String.valueOf(change.modRevision()));
    return variables;
  }

  /// Adds a variable for text, and one whose name ends in `_BASE64` for other bytes. The unused one
  /// is empty. Both are empty if the value is too long.
  static void add(String name, Bytes bytes, Map<String, String> variables) {
    String text = bytes.exactText();
    boolean isText = text != null && text.indexOf('\0') < 0;
    String base64 = isText ? "" : Base64.getEncoder().encodeToString(bytes.toArray());
    variables.put(name, isText && bytes.length() <= VARIABLE_BYTES_MAX ? bytes.text() : "");
    variables.put(name + "_BASE64", base64.length() <= VARIABLE_BYTES_MAX ? base64 : "");
  }
}
