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
import io.raftctl.cli.submit.ExactReply;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.ReadReply;
import io.raftctl.client.store.KeyWait;
import io.raftctl.client.store.StoreClient;
import io.raftctl.client.store.WorkQueue;
import io.raftctl.lab.repl.PassedSignals;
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
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `get`: reads a key or all keys with a prefix, waits for a key, or takes one as a job.
public final class GetCommand extends Subcommand {
  private static final Duration FOREVER = Duration.ofDays(100 * 365);

  private final IntConsumer exit;
  private final PositionalParamSpec key = syntax.parameter("0", "1", "K", "The key.");
  private final OptionSpec prefix =
      syntax.flag(
          "--prefix", "Print all keys that start with K and their values, quoted if needed.");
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
  private final WorkerOptions worker = new WorkerOptions(syntax);
  private final ConsistencyOption consistency = new ConsistencyOption(syntax);
  private final ClientOptions client = new ClientOptions(syntax);

  /// @param exit ends this process with an exit code of the command
  public GetCommand(IntConsumer exit) {
    this.exit = exit;
  }

  @Override
  protected String help() {
    return """
    Print the value of a key.

    Exit code 1: no such key or revision. With CMD, get is a worker for a queue (docs/use/queue.md).
    Examples:
      value=$(raftctl get greeting) || echo 'no greeting'
      raftctl get jobs/ --prefix --take --until-empty --max-attempts 5 -- cat
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException, InterruptedException {
    List<String> words = worker.words();
    refuseConflicts();
    if (!words.isEmpty()) {
      refuseConflictsWithCommand(report);
    }
    ClusterClient cluster = client.client(report.console());
    StoreClient store = new StoreClient(cluster);
    String name = key.getValue();
    if (isAnyGiven(take, wait, until)) {
      return await(Bytes.of(name), words, store, report);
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
        ExactReply.isNeededFor(read.reply())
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

  private void refuseConflictsWithCommand(Report report) {
    if (!Options.isSet(prefix) || !Options.isSet(take) || Options.isSet(raw)) {
      throw ClusterException.usage("a command needs --prefix and --take, and excludes --raw", "");
    }
    worker.refuseConflicts(Bytes.of(key.<String>getValue()), wait.getValue() != null);
    if (!report.console().hasInput()) {
      throw ClusterException.usage("get cannot run a command here", "run it from a shell");
    }
  }

  private void print(KeyValue pair, Report report) {
    if (report.json()) {
      report.line(KeyJson.of(pair, false));
    } else {
      print(pair.value(), report);
    }
  }

  private void print(Bytes value, Report report) {
    if (Options.isSet(raw)) {
      report.console().out().writeBytes(value.shared());
    } else {
      ExactReply.print(value, report);
    }
  }

  private ExitCode await(Bytes name, List<String> words, StoreClient store, Report report)
      throws InterruptedException {
    if (name.isEmpty()) { // Often a variable that was not set.
      return report.misused("the key is empty", "name a key or a prefix");
    }
    KeyRange keys = Options.isSet(prefix) ? KeyRange.prefix(name) : KeyRange.key(name);
    Deadline deadline =
        Deadline.after(Options.valueOr(wait, worker.isLasting() ? FOREVER : Duration.ZERO));
    if (Options.isSet(take)) {
      WorkQueue queue = new WorkQueue(store, keys, deadline);
      return words.isEmpty() ? printTaken(queue, report) : work(words, queue, report);
    }
    String wanted = until.getValue();
    KeyValue found =
        new KeyWait(store, keys, deadline)
            .await(pair -> wanted == null || pair.value().equals(Bytes.of(wanted)));
    if (found == null) {
      return reportMissing(wanted == null ? "" : " with the value '" + wanted + "'", report);
    }
    print(found, report);
    return ExitCode.DONE;
  }

  /// Deletes a key only if its value can be written to the output.
  private ExitCode printTaken(WorkQueue queue, Report report) throws InterruptedException {
    report.console().whenReaderEnds(queue::cancel);
    KeyValue job = queue.take();
    if (job == null) {
      return queue.isCancelled()
          ? report.failed("nothing was taken, because the reader of standard output has ended", "")
          : reportNoJob(queue, report);
    }
    print(job, report);
    if (!report.console().isClosed()) {
      return ExitCode.DONE;
    }
    String problem = "cannot write '" + job.key() + "' to standard output";
    try {
      queue.putBack(job);
    } catch (ClusterException e) {
      return report.failed(
          problem + ", and cannot put it back: " + e.problem().message(),
          "'raftctl get' shows its value with --revision " + job.modRevision());
    }
    return report.failed(
        problem + ", so it was put back", "check the disk or the program that reads the output");
  }

  private ExitCode work(List<String> words, WorkQueue queue, Report report)
      throws InterruptedException {
    JobWorker jobs = new JobWorker(words, worker, queue, report);
    Runnable restoreSignals =
        worker.drains() ? PassedSignals.replaceEndingSignals(jobs::stop) : () -> {};
    Integer code;
    try (jobs;
        queue) {
      code = worker.isLasting() ? Integer.valueOf(jobs.runAll()) : jobs.runOne();
    } finally {
      restoreSignals.run();
    }
    if (code == null) {
      return queue.isCancelled()
          ? report.negative(NegativeCode.NOT_FOUND, "no job was free before the signal", "")
          : reportNoJob(queue, report);
    }
    if (code != 0) {
      exit.accept(code);
    }
    return ExitCode.DONE;
  }

  private ExitCode reportNoJob(WorkQueue queue, Report report) {
    return reportMissing(
        queue.hasHeldJob() ? ", except for jobs that run or wait for a retry" : "", report);
  }

  private ExitCode reportMissing(String condition, Report report) {
    String form = Options.isSet(prefix) ? "that starts with " : "";
    String name = key.getValue();
    return report.negative(
        NegativeCode.NOT_FOUND, "there is no key %s'%s'%s".formatted(form, name, condition), "");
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
