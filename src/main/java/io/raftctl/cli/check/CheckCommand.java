package io.raftctl.cli.check;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ExitCode;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.Named;
import io.raftctl.lab.linearizability.Checker;
import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.Model;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Value;
import io.raftctl.lab.linearizability.Verdict;
import io.raftctl.lab.linearizability.format.HistoryException;
import io.raftctl.lab.linearizability.format.HistoryFormat;
import io.raftctl.lab.linearizability.model.Models;
import io.raftctl.system.file.MalformedTextException;
import io.raftctl.system.file.TextReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `check`: checks whether a history is linearizable.
public final class CheckCommand extends Subcommand {
  /// A Java array holds no more.
  private static final long FILE_BYTES_MAX = Integer.MAX_VALUE - 8L;

  private final PositionalParamSpec file =
      syntax.name("0", "1", "HISTORY", "The file with the history.");
  private final OptionSpec model =
      syntax.option(
          "--model",
          "MODEL",
          Named.words(Models.values()),
          "The kind of object: "
              + Named.choices(Models.values())
              + " (default: the simplest that fits).");
  private final OptionSpec initial =
      syntax.option(
          "--initial",
          "VALUE",
          "The value of each register before the history (default: no value).");
  private final OptionSpec format =
      syntax.option(
          "--format",
          "FORMAT",
          Named.words(HistoryFormat.values()),
          "The file's format: " + Named.choices(HistoryFormat.values()) + " (default: detected).");
  private final OptionSpec time =
      syntax.duration("--time", "Stop after this time (default: no limit).");
  private final OptionSpec html =
      syntax.report(
          "The HTML report to write (default: HISTORY.html in the current directory, only if the"
              + " history is not linearizable).");

  @Override
  protected String help() {
    return """
    Check whether a recorded history is linearizable.

    A history is linearizable if some order of its operations explains every answer, with
    each operation at one moment between its call and its return. Each key is checked
    alone. An operation with an unknown outcome may take effect at any later time.
    docs/test/histories.md describes the formats and the models.

    Exit codes: 0 linearizable; 1 not linearizable; 4 unknown, since time or memory ran
    out; 6 the history cannot be read.

    Examples:
      raftctl check history.jsonl
      raftctl check --model register --time 1m etcd_042.log
      raftctl check --format jepsen-edn -o json store/latest/history.edn
    """;
  }

  @Override
  public ExitCode run(Report report) throws InterruptedException {
    String name = file.getValue();
    History history = read(report.console().directory().resolve(name), name);
    Models known = model(history);
    Model<?> checked = model(known);
    CheckReport to =
        new CheckReport(report, name, history, known, page(report, name), html.getValue() != null);
    long start = System.nanoTime();
    Verdict verdict = check(history, checked);
    return to.print(verdict, Duration.ofNanos(System.nanoTime() - start));
  }

  private Path page(Report report, String name) {
    String given = html.getValue();
    Path directory = report.console().directory();
    Path page = directory.resolve(given == null ? Path.of(name).getFileName() + ".html" : given);
    if (Options.areSame(page, directory.resolve(name))) {
      throw ClusterException.usage(
          "the report would overwrite the history " + name, "choose another file with --report");
    }
    return page;
  }

  /// The model, with the first value of its registers.
  private Model<?> model(Models checked) {
    String value = initial.getValue();
    if (value == null) {
      return checked.model();
    }
    if (!checked.hasInitialValue()) {
      throw ClusterException.usage(
          "--initial does not apply to the model " + checked.word(), "use it with register or kv");
    }
    if (meansNoValue(value)) {
      throw ClusterException.usage(
          "--initial takes a value, not " + value,
          "without --initial a register has no value at first");
    }
    return checked.model(Value.of(value));
  }

  /// Whether `--initial` refuses this text, because the user may mean the lack of a value.
  static boolean meansNoValue(String text) {
    return text.equals("nil") || text.equals("null");
  }

  private Verdict check(History history, Model<?> checked) throws InterruptedException {
    Runtime machine = Runtime.getRuntime();
    Duration limit = time.getValue();
    BooleanSupplier expired = limit == null ? () -> false : Deadline.after(limit)::isOver;
    Checker checker = new Checker(machine.availableProcessors(), machine.maxMemory() / 2);
    return checker.check(checked, history.operations(), expired);
  }

  private History read(Path path, String name) {
    try {
      if (Files.size(path) > FILE_BYTES_MAX) {
        throw ClusterException.local(name + " is larger than 2 GB", "split it by keys");
      }
      return history(TextReader.text(path, name), name);
    } catch (NoSuchFileException e) {
      throw ClusterException.local("the file " + name + " does not exist", "check its name");
    } catch (MalformedTextException e) {
      throw ClusterException.local(
          FileErrors.reason(e), "name an uncompressed history in UTF-8, such as history.edn");
    } catch (IOException e) {
      throw FileErrors.failed("cannot read " + name, e, "name a readable file");
    } catch (HistoryException e) {
      throw ClusterException.local(
          name + ": " + e.getMessage(), "docs/test/histories.md describes the formats");
    } catch (OutOfMemoryError e) {
      throw ClusterException.local(
          name + " does not fit into memory", "set RAFTCTL_JAVA_OPTS=-Xmx8g, or split it by keys");
    }
  }

  /// Refuses a file without operations: it may be incomplete or have another format, so it must not
  /// pass as linearizable.
  private History history(String text, String name) {
    if (!text.isBlank()) {
      History history = format(text).read(text);
      if (!history.operations().isEmpty()) {
        return history;
      }
    }
    throw ClusterException.local(name + " has no operations", "check the file's name and --format");
  }

  private HistoryFormat format(String text) {
    String word = format.getValue();
    return word == null ? HistoryFormat.of(text) : named("format", HistoryFormat.values(), word);
  }

  private static <N extends Named> N named(String kind, N[] all, String word) {
    String hint = "choose one of " + Named.choices(all);
    return Named.find(all, word)
        .orElseThrow(() -> ClusterException.usage("unknown " + kind + " '" + word + "'", hint));
  }

  private Models model(History history) {
    Set<Function> functions = EnumSet.noneOf(Function.class);
    boolean lists = false;
    for (Operation operation : history.operations()) {
      functions.add(operation.function());
      lists |= operation.function() == Function.GET && operation.out().isList();
    }
    Models suitable = Models.fit(functions, lists);
    String advice =
        suitable == null
            ? "write one history for each kind of object"
            : "use --model " + suitable.word();
    String word = model.getValue();
    Models chosen = word == null ? suitable : named("model", Models.values(), word);
    if (chosen == null) {
      String words = Named.choices(functions.toArray(Function[]::new));
      throw ClusterException.local("no model has all of " + words, advice);
    }
    for (Function function : functions) {
      if (!chosen.supports(function)) {
        throw ClusterException.usage(
            "the model " + chosen.word() + " has no " + function.word(), advice);
      }
    }
    return chosen;
  }
}
