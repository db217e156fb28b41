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
  private final ClientOptions client = ClientOptions.ofEndlessCommand(syntax);

  @Override
  protected String help() {
    return """
    Print keys and their values as JSON lines.

    The keys are in order, and of one revision.

    Examples:
      raftctl export app/ > app.jsonl
      eval "$(raftctl export app/ --env)"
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
    StoreClient store = new StoreClient(client.client(report.console()));
    ShellVariables variables = new ShellVariables(start);
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(store.lines(start), UTF_8), 1 << 16)) {
      long count = 0;
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (Options.isSet(env)) {
          variables.add(parse(line));
        } else {
          report.line(parse(line));
        }
        if (++count % KEYS_PER_FLUSH == 0 && report.console().isClosed()) {
          break;
        }
      }
      if (count == 0) {
        report.warn(WarningCode.EMPTY, "no key starts with '" + start + "'");
      }
    } catch (IOException e) {
      throw ClusterException.unavailable(
          "the export is incomplete: " + e.getMessage(), "run it again");
    }
    variables.lines().forEach(report::line);
    return ExitCode.DONE;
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
