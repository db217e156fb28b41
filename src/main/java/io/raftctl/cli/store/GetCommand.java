package io.raftctl.cli.store;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.ConsistencyOption;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.submit.Submission;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.ReadReply;
import io.raftctl.client.store.KeyWait;
import io.raftctl.client.store.StoreClient;
import io.raftctl.server.routes.KeyJson;
import io.raftctl.store.CommandText;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.io.IOException;
import java.time.Duration;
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
  private final OptionSpec raw =
      syntax.flag("--raw", "Print exactly the bytes of the value, without a line end.");
  private final OptionSpec take =
      syntax.flag(
          "--take", "Delete the key too; with --prefix, get and delete only the first one.");
  private final OptionSpec wait =
      syntax.duration("--wait", "Wait up to this time for the key to exist.", Durations::parseWait);
  private final OptionSpec until =
      syntax.option("--value", "V", "Require this value, or with --wait, wait for it.");
  private final ConsistencyOption consistency = new ConsistencyOption(syntax);
  private final ClientOptions client = new ClientOptions(syntax);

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
      raftctl get greeting --wait 1m
      raftctl put jobs/1 resize && raftctl get jobs/ --prefix --take
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException, InterruptedException {
    refuseConflicts();
    ClusterClient cluster = client.client(report.console());
    StoreClient store = new StoreClient(cluster);
    String name = key.getValue();
    if (isAnyGiven(take, wait, until)) {
      return printAwaited(Bytes.of(name), store, report);
    }
    if (isAnyGiven(prefix, revision, keysOnly, limit)) {
      return printRange(Bytes.of(name), store, report);
    }
    String command = CommandText.join(List.of("get", name));
    ReadReply read = cluster.read(command, consistency.value());
    if (!read.ok()) {
      // A program behind `--exec` may have any reason for a negative reply.
      String missing = consistency.stale() ? "this node has no key '" : "there is no key '";
      return read.reply().equals(KeyValueStore.MISSING)
          ? report.negative(NegativeCode.NOT_FOUND, missing + name + "'", "")
          : report.negative(
              NegativeCode.NEGATIVE, "cannot get '" + name + "': " + read.reply(), "");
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
      print(value, report);
    }
    return ExitCode.DONE;
  }

  private static boolean isAnyGiven(OptionSpec... options) {
    return Stream.of(options).anyMatch(option -> option.getValue() != null);
  }

  private void refuseConflicts() {
    if (isAnyGiven(take, wait, until)
        && (isAnyGiven(revision, keysOnly, limit) || consistency.stale())) {
      throw ClusterException.usage(
          "--take, --wait and --value need the newest value",
          "leave out --revision, --keys-only, --limit and --consistency");
    }
    boolean isList = Options.isSet(keysOnly) || (Options.isSet(prefix) && !Options.isSet(take));
    if ((isList && isAnyGiven(raw, wait)) || (isAnyGiven(until) && isAnyGiven(prefix, take))) {
      throw ClusterException.usage(
          "--raw, --wait and --value are for a single value, and --value excludes --take", "");
    }
  }

  private void print(Bytes value, Report report) {
    if (Options.isSet(raw)) {
      report.console().out().writeBytes(value.shared());
    } else {
      KeyText.value(value, report);
    }
  }

  private ExitCode printAwaited(Bytes name, StoreClient store, Report report)
      throws InterruptedException {
    if (name.isEmpty()) { // Often a variable that was not set.
      return report.misused("the key is empty", "name a key or a prefix");
    }
    boolean many = Options.isSet(prefix);
    KeyWait keys =
        new KeyWait(
            store,
            many ? KeyRange.prefix(name) : KeyRange.key(name),
            Deadline.after(Options.valueOr(wait, Duration.ZERO)));
    String wanted = until.getValue();
    KeyValue found =
        Options.isSet(take)
            ? keys.takeFirst()
            : keys.await(pair -> wanted == null || pair.value().equals(Bytes.of(wanted)));
    if (found == null) {
      return report.negative(
          NegativeCode.NOT_FOUND,
          "there is no key %s'%s'%s"
              .formatted(
                  many ? "that starts with " : "",
                  name,
                  wanted == null ? "" : " with the value '" + wanted + "'"),
          "");
    }
    if (report.json()) {
      report.line(KeyJson.of(found, false));
    } else {
      print(found.value(), report);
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
      return report.negative(NegativeCode.NOT_FOUND, "there is no key '" + start + "'" + when, "");
    }
    for (KeyValue pair : pairs) {
      if (report.json()) {
        report.line(KeyJson.of(pair, withoutValues));
      } else if (many || withoutValues) {
        KeyText.line(pair, withoutValues, report);
      } else {
        print(pair.value(), report);
      }
    }
    return ExitCode.DONE;
  }
}
