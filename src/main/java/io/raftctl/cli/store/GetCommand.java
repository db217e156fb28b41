package io.raftctl.cli.store;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.ConsistencyOption;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.submit.Submission;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.ReadReply;
import io.raftctl.client.store.StoreClient;
import io.raftctl.server.routes.KeyJson;
import io.raftctl.store.CommandText;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `get`: reads a key, or all keys with a prefix, now or at an earlier revision.
public final class GetCommand extends Subcommand {
  private final PositionalParamSpec key = syntax.parameter("0", "1", "K", "The key.");
  private final OptionSpec prefix =
      syntax.flag("--prefix", "Print all keys that start with K, each with its value on a line.");
  private final OptionSpec revision =
      StoreOptions.number(
          syntax, "--revision", "Read the keys as of this revision (0: the newest).");
  private final OptionSpec keysOnly = syntax.flag("--keys-only", "Print no values.");
  private final OptionSpec limit =
      StoreOptions.number(syntax, "--limit", "Print at most N keys (0: all).");
  private final ConsistencyOption consistency = new ConsistencyOption(syntax);
  private final ClientOptions client = new ClientOptions(syntax).forReading();

  @Override
  protected String help() {
    return """
    Print the value of a key.

    Exit code 1: the key does not exist, or the revision was compacted.
    With --prefix, keys and values are quoted as in commands if they contain spaces.

    Examples:
      raftctl get greeting
      value=$(raftctl get greeting) || echo 'no greeting'
      raftctl get greeting --consistency stale -o json   # and its age
      raftctl get greeting --revision 0 -o json   # and its revision
      raftctl get user/ --prefix --limit 10
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    ClusterClient cluster = client.client(report.console());
    StoreClient store = new StoreClient(cluster);
    String name = key.getValue();
    if (Stream.of(prefix, revision, keysOnly, limit).anyMatch(it -> it.getValue() != null)) {
      return printRange(Bytes.of(name), store, report);
    }
    String command = CommandText.join(List.of("get", name));
    ReadReply read = cluster.read(command, consistency.value());
    if (!read.ok()) {
      // A program behind `--exec` may have any reason for a negative reply.
      String missing = consistency.stale() ? "this node has no key '" : "there is no key '";
      return read.reply().equals(KeyValueStore.MISSING)
          ? report.negative("not-found", missing + name + "'", "")
          : report.negative("negative", "cannot get '" + name + "': " + read.reply(), "");
    }
    Bytes exact =
        Submission.mayBeAltered(read.reply())
            ? store.value(Bytes.of(name), consistency.stale())
            : null;
    Bytes value = exact == null ? Bytes.of(read.reply()) : exact;
    if (report.json()) {
      JsonObject json = JsonData.of("key", name);
      KeyJson.add("value", value, json);
      report.line(read.addPlace(json));
    } else {
      KeyText.value(value, report);
    }
    return ExitCode.DONE;
  }

  private ExitCode printRange(Bytes start, StoreClient store, Report report) {
    boolean many = Options.isSet(prefix);
    boolean withoutValues = Options.isSet(keysOnly);
    Request.Range range =
        new Request.Range(
            many ? StoreOptions.prefix(start) : KeyRange.key(start),
            StoreOptions.number(revision),
            StoreOptions.number(limit),
            Request.Sort.BY_KEY,
            withoutValues,
            false,
            Request.Bounds.NONE,
            Request.Bounds.NONE);
    List<KeyValue> pairs = store.range(range, consistency.stale());
    if (pairs.isEmpty() && !many) {
      String when = range.revision() == 0 ? "" : " at revision " + range.revision();
      return report.negative("not-found", "there is no key '" + start + "'" + when, "");
    }
    for (KeyValue pair : pairs) {
      if (report.json()) {
        report.line(KeyJson.of(pair, withoutValues));
      } else if (many || withoutValues) {
        KeyText.line(pair, withoutValues, report);
      } else {
        KeyText.value(pair.value(), report);
      }
    }
    return ExitCode.DONE;
  }
}
