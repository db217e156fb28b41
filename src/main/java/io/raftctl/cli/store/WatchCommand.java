package io.raftctl.cli.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonWriter;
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
import io.raftctl.store.request.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
  private final OptionSpec initial =
      syntax.flag("--initial", "Begin with the current values, as if they had just been put.");
  private final OptionSpec batch =
      syntax.flag(
          "--batch",
          "Run the command once for each revision, with the changes as JSON lines on its standard"
              + " input.");
  private final ClientOptions client = ClientOptions.ofEndlessCommand(syntax);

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
      raftctl watch --prefix user/ --initial --batch -- echo reload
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
    if (Options.isSet(initial) && from.getValue() != null) {
      return report.misused("--initial and --from exclude each other", "give one of them");
    }
    if (Options.isSet(batch) && words.isEmpty()) {
      return report.misused("--batch needs a command", "put it after --");
    }
    KeyRange keys = many ? StoreOptions.prefix(name) : KeyRange.key(name);
    StoreClient store = new StoreClient(client.client(report.console()));
    if (words.isEmpty()) {
      report.console().exitWithReader();
    }
    long first = StoreOptions.number(from);
    if (Options.isSet(initial)) {
      StoreClient.Pairs now = store.read(Request.Range.of(keys), false);
      handle(new Step(now.pairs(), now.revision(), "--initial"), words, report);
      first = now.revision() + 1;
    }
    try (WatchFeed feed = store.watch(keys, first, false)) {
      while (!report.console().isClosed()) { // This also flushes the output.
        for (Step step : byRevision(nextChanges(feed))) {
          handle(step, words, report);
        }
      }
    } catch (ClusterException e) {
      if (!Thread.currentThread().isInterrupted()) { // Ctrl-C is its usual end at a prompt.
        throw e;
      }
    }
    return ExitCode.DONE;
  }

  /// The changes of one revision, or the current values.
  ///
  /// @param option makes another watch begin with this step
  private record Step(List<KeyValue> changes, long revision, String option) {}

  private static List<Step> byRevision(List<KeyValue> changes) {
    List<Step> steps = new ArrayList<>();
    for (KeyValue change : changes) {
      long revision = change.modRevision();
      if (steps.isEmpty() || steps.getLast().revision != revision) {
        steps.add(new Step(new ArrayList<>(), revision, "--from " + revision));
      }
      steps.getLast().changes.add(change);
    }
    return steps;
  }

  private void handle(Step step, List<String> words, Report report) throws InterruptedException {
    String event = "at revision " + step.revision;
    String advice = "repeat this change with " + step.option;
    if (words.isEmpty()) {
      step.changes.forEach(change -> KeyText.change(change, Options.isSet(prefix), report));
    } else if (Options.isSet(batch)) {
      String lines =
          step.changes.stream()
              .map(change -> JsonWriter.string(KeyJson.change(change)) + "\n")
              .collect(Collectors.joining());
      Map<String, String> revision =
          Map.of("RAFTCTL_WATCH_REVISION", String.valueOf(step.revision));
      CommandRun.runFor(event, advice, words, lines.getBytes(UTF_8), revision, report.console());
    } else {
      for (KeyValue change : step.changes) {
        CommandRun.runFor(
            event, advice, words, change.value().toArray(), variables(change), report.console());
      }
    }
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
