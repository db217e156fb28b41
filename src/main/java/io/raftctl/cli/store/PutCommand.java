package io.raftctl.cli.store;

import io.raftctl.api.ClusterException;
import io.raftctl.api.CommandSize;
import io.raftctl.api.ExitCode;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.submit.InputValue;
import io.raftctl.cli.submit.Submission;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.store.Leases;
import io.raftctl.client.store.StoreClient;
import io.raftctl.client.store.StoreClient.Written;
import io.raftctl.server.routes.KeyJson;
import io.raftctl.store.CommandText;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `put`: sets a key. Options can add a condition or a time limit for the key.
public final class PutCommand extends Subcommand {
  private final PositionalParamSpec key = syntax.parameter("0", "1", "K", "The key.");
  private final PositionalParamSpec value =
      syntax.parameter("1", "0..1", "V", "The value" + InputValue.HELP);
  private final OptionSpec file =
      syntax.file(
          "--file", "FILE", "Take the bytes of this file as the value; - is standard input.");
  private final OptionSpec ifAbsent =
      syntax.flag("--if-absent", "Set the key only if it does not exist.");
  private final OptionSpec ifRevision =
      StoreOptions.number(
          syntax,
          "--if-revision",
          "Set the key only if it was last changed at this revision (0: absent).");
  private final OptionSpec ttl =
      syntax.duration("--ttl", "Delete the key after this time.", Durations::parseTtl);
  private final OptionSpec lease =
      syntax.parsed(
          "--lease", "ID", "Delete the key when this lease ends.", StoreOptions::parseLease);
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Set a key to a value.

    Exit code 1: --if-absent or --if-revision does not hold, or the lease has ended.

    Examples:
      raftctl put greeting "hello, world"
      raftctl put logo --file logo.png
      raftctl put owner "$HOSTNAME" --if-absent --ttl 30s
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    requireAtMostOne("a value", "give either V or --file", value.getValue(), file.getValue());
    if (value.getValue() == null && file.getValue() == null) {
      return report.misused("put: missing required parameter: 'V'", "see 'raftctl put --help'");
    }
    requireAtMostOne(
        "a condition", "leave out --if-absent", ifAbsent.getValue(), ifRevision.getValue());
    requireAtMostOne("a lease", "leave out --ttl or --lease", ttl.getValue(), lease.getValue());
    ClusterClient cluster = client.client(report.console()); // Fails before standard input is read.
    List<String> words = InputValue.words(syntax.spec(), report.console());
    if (Stream.of(file, ifAbsent, ifRevision, ttl, lease).allMatch(it -> it.getValue() == null)) {
      String command = CommandText.join(List.of("put", key.getValue(), words.getLast()));
      return Submission.submit(cluster, command, report);
    }
    Bytes content = file.getValue() == null ? Bytes.of(words.getLast()) : read(report.console());
    return put(Bytes.of(key.getValue()), content, new StoreClient(cluster.series()), report);
  }

  /// Refuses two options that set the same thing.
  private static void requireAtMostOne(
      String what, String hint, @Nullable Object one, @Nullable Object other) {
    if (one != null && other != null) {
      throw ClusterException.usage("put: " + what + " is given twice", hint);
    }
  }

  /// Reads the file, but at most one byte more than a command may have: enough to refuse it.
  private Bytes read(Console console) {
    String name = file.getValue();
    boolean isPiped = name.equals("-") && console.hasInput();
    try (InputStream in =
        isPiped ? console.in() : Files.newInputStream(console.directory().resolve(name))) {
      byte[] bytes = in.readNBytes(CommandSize.BYTES_MAX + 1);
      // The command before a pipe may have failed. An empty file is meant, as for an empty job.
      if (isPiped && bytes.length == 0 && !console.isInputAFile()) {
        throw ClusterException.usage("standard input is empty", "write '' for an empty value");
      }
      return Bytes.wrap(bytes);
    } catch (IOException e) {
      throw FileErrors.failed("cannot read " + name, e, "name a readable file");
    }
  }

  private ExitCode put(Bytes name, Bytes content, StoreClient store, Report report) {
    Leases leases = new Leases(store);
    Duration time = ttl.getValue();
    long attached = time == null ? StoreOptions.number(lease) : leases.grant(time);
    Request.Put put = new Request.Put(name, content, attached, false, false, false);
    boolean conditional = ifAbsent.getValue() != null || ifRevision.getValue() != null;
    Written written = store.write(conditional ? ifUnchanged(put) : put);
    if (written.result() instanceof Result.Txn txn && !txn.succeeded()) {
      if (time != null) {
        leases.revokeUnused(attached);
      }
      return refused(name, ((Result.Range) txn.results().getFirst()).pairs(), report);
    }
    Map<String, String> more = attached == 0 ? Map.of() : Map.of("lease", KeyJson.lease(attached));
    return KeyText.written(written, "OK", more, report);
  }

  /// A transaction that puts the key if it has the expected revision, and otherwise reads it. An
  /// absent key has revision 0.
  private Request.Txn ifUnchanged(Request.Put put) {
    KeyRange one = KeyRange.key(put.key());
    Request.Compare unchanged =
        new Request.Compare(
            one,
            Request.Target.MOD_REVISION,
            Request.Relation.EQUAL,
            StoreOptions.number(ifRevision),
            Bytes.EMPTY);
    return new Request.Txn(List.of(unchanged), List.of(put), List.of(Request.Range.of(one)));
  }

  private ExitCode refused(Bytes name, List<KeyValue> found, Report report) {
    if (found.isEmpty()) {
      return report.negative(NegativeCode.NOT_FOUND, "there is no key '" + name + "'", "");
    }
    long revision = found.getFirst().modRevision();
    return ifAbsent.getValue() != null
        ? report.negative(NegativeCode.EXISTS, "the key '%s' exists".formatted(name), "")
        : report.negative(
            NegativeCode.CHANGED,
            "the key '%s' has revision %d, not %d"
                .formatted(name, revision, StoreOptions.number(ifRevision)),
            "read it again, and put with the new revision");
  }
}
