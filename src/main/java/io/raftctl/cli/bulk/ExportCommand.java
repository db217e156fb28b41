package io.raftctl.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.api.Json;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import io.raftctl.client.store.StoreClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `export`: prints all keys with a prefix, for `import` or for a shell.
public final class ExportCommand extends Subcommand {
  private static final int KEYS_PER_FLUSH = 1024;

  /// They differ between clusters with equal keys, and would clutter a diff.
  private static final List<String> OMITTED = List.of("revision", "createRevision", "version");

  private final PositionalParamSpec prefix =
      syntax.parameter(
          "0", "0..1", "PREFIX", "Export only keys that start with it (default: all).");
  private final OptionSpec env =
      syntax.flag("--env", "Print shell variables for eval, named after the keys without PREFIX.");
  private final OptionSpec allowed =
      syntax.repeated(
          "--allow", "NAME", "With --env: print these variables, although they control the shell.");
  private final ClientOptions client = ClientOptions.ofEndlessCommand(syntax);

  @Override
  protected String help() {
    return """
    Print keys and their values as JSON lines.

    The keys are in order, and of one revision.

    Examples:
      raftctl export app/ > app.jsonl
      variables=$(raftctl export app/ --env) && eval "$variables"
    """;
  }

  /// Users of `get` and `del` add `--prefix` out of habit.
  @Override
  public List<String> normalized(List<String> arguments) {
    return arguments.contains("--")
        ? arguments
        : arguments.stream().filter(word -> !word.equals("--prefix")).toList();
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    String start = Options.valueOr(prefix, "");
    if (Options.isSet(env) && report.json()) {
      return report.misused("--env and -o json exclude each other", "give one of them");
    }
    if (!Options.isSet(env) && allowed.getValue() != null) {
      return report.misused("--allow needs --env", "add --env, or leave it out");
    }
    StoreClient store = new StoreClient(client.client(report.console()));
    long count =
        Options.isSet(env)
            ? printVariables(start, store, report)
            : read(start, store, report::line, report);
    if (count == 0) {
      report.warn(WarningCode.EMPTY, "no key starts with '" + start + "'");
    }
    return ExitCode.DONE;
  }

  /// If the prefix is the name of a tree, it stands for that tree alone.
  private long printVariables(String start, StoreClient store, Report report) {
    ShellVariables variables = new ShellVariables(start, Options.all(allowed));
    long count = variables.endsInName() ? read(start + "/", store, variables::add, report) : 0;
    if (count == 0) {
      count = read(start, store, variables::add, report);
    }
    variables.print(report);
    return count;
  }

  /// @return the number of keys
  private static long read(
      String start, StoreClient store, Consumer<JsonObject> each, Report report) {
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(store.lines(start), UTF_8), 1 << 16)) {
      long count = 0;
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        each.accept(parse(line));
        if (++count % KEYS_PER_FLUSH == 0 && report.console().isClosed()) {
          break;
        }
      }
      return count;
    } catch (IOException e) {
      throw ClusterException.unavailable(
          "the export is incomplete: " + e.getMessage(), "run it again");
    }
  }

  private static JsonObject parse(String line) throws IOException {
    JsonObject pair = Json.object(line);
    if (pair == null) {
      throw new IOException("the node's reply has broken off");
    }
    OMITTED.forEach(pair::remove);
    return pair;
  }
}
