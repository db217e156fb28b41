package io.raftctl.cli.bulk;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.store.Leases;
import io.raftctl.client.store.StoreClient;
import io.raftctl.store.request.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `import`: checks a file of keys, and then writes them.
public final class ImportCommand extends Subcommand {
  private final PositionalParamSpec file =
      syntax.name("0", "0..1", "FILE", "The input (default: standard input).");
  private final OptionSpec prefix =
      syntax.option("--prefix", "PREFIX", "Put this text before each key.");
  private final OptionSpec leased =
      syntax.option(
          "--leased",
          "TIME",
          "For keys whose lease has no time in the input: a TTL, forever or skip.");
  private final OptionSpec dryRun = syntax.flag("--dry-run", "Check the input, and write nothing.");
  private final ClientOptions client = ClientOptions.ofEndlessCommand(syntax);

  @Override
  protected String help() {
    return """
    Write the keys of an export or of a dotenv file.

    It reads the output of 'raftctl export', 'consul kv export' and 'etcdctl get -w json',
    and lines such as NAME=VALUE. Nothing is written if a line is wrong.

    Examples:
      raftctl export app/ | raftctl import --prefix copy/
      echo 'COLOUR=blue' | raftctl import --prefix app/ --dry-run
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    Console console = report.console();
    ClusterClient cluster = client.client(console); // It may read a token from standard input.
    boolean writes = !Options.isSet(dryRun);
    StoreClient store = new StoreClient(cluster);
    if (writes) {
      store.requireStore();
    }
    try (CheckedKeys keys =
        new CheckedKeys(
            Bytes.of(Options.valueOr(prefix, "")),
            leased(),
            store::requestBytesMax,
            console::showProgress)) {
      try {
        read(console, keys);
        if (writes) {
          BatchedPuts.write(keys, cluster, console::showProgress);
        }
      } finally {
        console.showProgress("");
      }
      report.print(
          (writes ? "imported " : "would import ")
              + CheckedKeys.inWords(keys.count())
              + (keys.skipped() == 0 ? "" : ", and skipped " + keys.skipped() + " with a lease"),
          JsonData.of("keys", keys.count()).and("skipped", keys.skipped()).and("dryRun", !writes));
      keys.warnings().forEach(warning -> report.warn(WarningCode.INCOMPLETE, warning));
    }
    return ExitCode.DONE;
  }

  private CheckedKeys.Leased leased() {
    return switch (leased.<String>getValue()) {
      case null -> new CheckedKeys.Leased.Refuse();
      case "skip" -> new CheckedKeys.Leased.Skip();
      case "forever" -> new CheckedKeys.Leased.Keep(0);
      case String time ->
          new CheckedKeys.Leased.Keep(
              Leases.seconds(Options.parse("--leased", time, Durations::parseLong)));
    };
  }

  private void read(Console console, CheckedKeys keys) {
    String given = Options.valueOr(file, "-");
    boolean isPiped = given.equals("-");
    if (isPiped && (!console.hasInput() || (console.isTyped() && file.getValue() == null))) {
      throw ClusterException.usage("import needs a file or a pipe", "");
    }
    String name = isPiped ? "standard input" : given;
    try (InputStream in =
        isPiped ? console.in() : Files.newInputStream(console.directory().resolve(given))) {
      ImportText text = new ImportText(in, name);
      int first = text.skipWhitespace();
      if (first == '{' || first == '[') {
        new JsonKeys(text, keys).read();
      } else {
        new DotenvKeys(text, keys).read();
      }
    } catch (IOException e) {
      throw FileErrors.failed("cannot read " + name, e, "name a readable file");
    }
  }
}
