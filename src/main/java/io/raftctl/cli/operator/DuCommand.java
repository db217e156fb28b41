package io.raftctl.cli.operator;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Amounts;
import io.raftctl.api.ExitCode;
import io.raftctl.api.Json;
import io.raftctl.api.Table;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.store.CommandText;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `du`: shows which prefixes fill the store.
public final class DuCommand extends Subcommand {
  private final PositionalParamSpec prefix =
      syntax.parameter("0", "0..1", "PREFIX", "Count only keys that start with it (default: all).");
  private final OptionSpec depth =
      syntax.integer("--depth", "N", "Group by so many levels below PREFIX (default: 1).");
  private final OptionSpec separator =
      syntax.option("--separator", "CHAR", "The character between levels (default: /).");
  private final OptionSpec limit =
      syntax.integer("--limit", "N", "Show the N largest prefixes, up to 1000 (default: 20).");
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Show the size of the keys by prefix, the largest first.

    WRITES counts the puts to the existing keys, which fill the history.

    Examples:
      raftctl du
      raftctl du /registry/ --depth 2
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    Map<String, String> parameters = new TreeMap<>();
    parameters.put("prefix", Objects.toString(prefix.getValue(), ""));
    for (OptionSpec option : List.of(depth, separator, limit)) {
      Object value = option.getValue();
      if (value != null) {
        parameters.put(option.longestName().substring(2), value.toString());
      }
    }
    JsonObject usage = client.admin(report.console()).usage(parameters);
    List<JsonObject> shown = Objects.requireNonNullElse(Json.objects(usage, "prefixes"), List.of());
    Table table = new Table("SIZE", "KEYS", "WRITES", "PREFIX");
    shown.forEach(size -> addRow(size, CommandText.quote(size.getString("prefix")), table));
    long hidden = usage.getLong("count") - shown.size();
    addRow(
        usage.getObject("total"),
        hidden == 0 ? "(total)" : "(total, with %d more prefixes)".formatted(hidden),
        table);
    table.row(
        Amounts.bytes(usage.getLong("historyBytes")),
        "-",
        "-",
        "(history of all keys, up to revision %d)".formatted(usage.getLong("revision")));
    report.print(table, usage);
    return ExitCode.DONE;
  }

  private static void addRow(JsonObject size, String name, Table table) {
    table.row(
        Amounts.bytes(size.getLong("bytes")), size.getLong("keys"), size.getLong("writes"), name);
  }
}
