package io.raftctl.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.api.Json;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import io.raftctl.client.store.StoreClient;
import io.raftctl.client.store.logic.LockClaim;
import io.raftctl.store.request.Bytes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `export`: prints all keys with a prefix, for `import` or for a shell.
public final class ExportCommand extends Subcommand {
  private static final int KEYS_PER_FLUSH = 1024;

  /// The revisions and the version differ between clusters with equal keys, and would clutter a
  /// diff. No key or value contains this text, because their quotes are escaped.
  private static final String FIRST_OMITTED = ",\"revision\":";

  private static final String LEASE = ",\"lease\":";
  private static final String BROKEN_OFF = "the node's reply has broken off";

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

    The keys are in order, and of one revision. The keys of locks are left out.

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
    if (Options.isSet(env)) {
      return printVariables(start, store, report);
    }
    if (read(start, store, line -> print(line, report), report) == 0) {
      report.warn(WarningCode.EMPTY, "no key starts with '" + start + "'");
    }
    return ExitCode.DONE;
  }

  /// If the prefix is the name of a tree, it stands for that tree alone.
  private ExitCode printVariables(String start, StoreClient store, Report report) {
    ShellVariables variables = new ShellVariables(start, Options.all(allowed));
    Consumer<String> add = line -> variables.add(parse(line));
    long count = variables.endsInName() ? read(start + "/", store, add, report) : 0;
    if (count == 0) {
      var _ = read(start, store, add, report);
    }
    if (variables.isEmpty()) {
      // A script would otherwise replace its configuration by an empty one.
      return report.negative(
          NegativeCode.NOT_FOUND,
          "the tree '" + start + "' has no key",
          "check the prefix and the cluster");
    }
    variables.print(report);
    return ExitCode.DONE;
  }

  /// @return the number of keys
  private static long read(String start, StoreClient store, Consumer<String> each, Report report) {
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(store.lines(start), UTF_8), 1 << 16)) {
      long count = 0;
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (hasLease(line) && isOfLock(parse(line))) {
          continue;
        }
        each.accept(line);
        if (++count % KEYS_PER_FLUSH == 0 && report.console().isClosed()) {
          break;
        }
      }
      return count;
    } catch (IOException e) {
      throw incomplete(e.getMessage());
    }
  }

  private static ClusterException incomplete(@Nullable String reason) {
    return ClusterException.unavailable("the export is incomplete: " + reason, "run it again");
  }

  /// Prints a line without the fields from [#FIRST_OMITTED] up to the lease. It is not parsed,
  /// because that would take most of the time.
  private static void print(String line, Report report) {
    int omitted = line.lastIndexOf(FIRST_OMITTED);
    if (omitted < 0 || !line.endsWith("}")) {
      throw incomplete(BROKEN_OFF);
    }
    int lease = line.indexOf(LEASE, omitted);
    report.line(line.substring(0, omitted).concat(lease < 0 ? "}" : line.substring(lease)));
  }

  private static boolean hasLease(String line) {
    return line.contains(LEASE);
  }

  private static JsonObject parse(String line) {
    JsonObject pair = Json.object(line);
    if (pair == null) {
      throw incomplete(BROKEN_OFF);
    }
    return pair;
  }

  private static boolean isOfLock(JsonObject pair) {
    String lease = pair.getString("lease");
    String key = pair.getString("key");
    return lease != null
        && LockClaim.nameOf(
                key != null
                    ? Bytes.of(key)
                    : Bytes.wrap(Base64.getDecoder().decode(pair.getString("keyBase64"))),
                Long.parseUnsignedLong(lease, 16))
            != null;
  }
}
