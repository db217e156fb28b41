package io.raftctl.lab.learn;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Problem;
import io.raftctl.lab.scenario.ScenarioCluster;
import io.raftctl.lab.script.Expectation;
import io.raftctl.lab.script.Interpreter;
import io.raftctl.lab.script.ScriptRunner;
import io.raftctl.lab.script.Transcript;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.world.InjectedBug;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.LineNumberReader;
import java.io.PrintStream;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A simulated cluster that runs lines, and keeps their output instead of printing it.
final class Stage {
  /// The result of a line.
  ///
  /// @param output with its error, if it has failed
  record Ran(String line, Interpreter.Result result, String output) {
    boolean meets(List<Expectation> conditions) {
      return complaint(conditions).isEmpty();
    }

    /// The first difference from the conditions; empty if all are met.
    String complaint(List<Expectation> conditions) {
      return conditions.stream()
          .map(it -> it.complaint(line, result.exitCode(), output))
          .filter(it -> !it.isEmpty())
          .findFirst()
          .orElse("");
    }
  }

  static final int USAGE = 2;
  private static final String PREFIX = "raftctl: ";

  final ScenarioCluster cluster;
  private final Transcript transcript = new Transcript();
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final PrintStream out = transcript.over(new PrintStream(output, false, UTF_8));
  private final Interpreter interpreter;
  private @Nullable Ran last;

  Stage(RunObservers observers, InjectedBug injectedBug) {
    cluster = new ScenarioCluster(observers, injectedBug);
    interpreter = new Interpreter(cluster, this::report, out);
  }

  Ran run(String line) {
    output.reset();
    Interpreter.Result result = interpreter.run(line);
    last = new Ran(line, result, withoutPrefix(output).stripTrailing());
    return last;
  }

  /// The line that has run last, or null.
  @Nullable Ran last() {
    return last;
  }

  private static String withoutPrefix(ByteArrayOutputStream text) {
    return text.toString(UTF_8).replaceAll("(?m)^" + PREFIX, "");
  }

  /// Runs a script with its expectations.
  ///
  /// @param commands runs a command by [#run]
  /// @param comments gets the other lines
  /// @return the failure that has ended the script, or null
  Story.@Nullable Failure runScript(
      LineNumberReader lines,
      String source,
      Function<String, Interpreter.Result> commands,
      Consumer<String> comments) {
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    PrintStream err = new PrintStream(errors, false, UTF_8);
    try {
      int code = new ScriptRunner(commands, err, err, transcript, comments).run(lines, source);
      String text = withoutPrefix(errors).strip();
      // A failed expectation names its cause. That of a failed line is the output of the line.
      Ran failed = last;
      String cause =
          failed != null && text.endsWith(": " + failed.line.strip())
              ? ": " + failed.output.replace('\n', ' ')
              : "";
      return code == 0 ? null : new Story.Failure(code, text + cause);
    } catch (IOException e) {
      throw new AssertionError("the script is in memory", e);
    }
  }

  /// Reports the failure of a line as the command line does, because expectations refer to its
  /// words and exit codes.
  private int report(ClusterException failure) {
    out.append("raftctl: ").append(Problem.oneLine(failure.problem().line())).append('\n').flush();
    return failure.problem().code().exitCode().code();
  }
}
