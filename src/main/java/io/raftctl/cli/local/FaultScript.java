package io.raftctl.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.TextInput;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.script.ScriptCheck;
import io.raftctl.lab.script.ScriptRunner;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.LineNumberReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The script of `with-cluster --faults`, which runs on a thread beside the command. It prints to
/// standard error only, because standard output belongs to the command.
final class FaultScript {
  /// The time for the line in progress to notice the end of the command.
  private static final Duration END_MAX = Duration.ofSeconds(5);

  private final ClusterSession session;
  private final Console console;
  private final String file;
  private final String text;
  private final LineNumberReader lines;
  private final boolean hasCommand;
  private @Nullable Thread thread;

  /// Whether the command has ended. The script then prints nothing, and cannot fail.
  private volatile boolean isOver;

  private volatile boolean hasPrintedFailure;
  private volatile boolean hasFailed;

  /// Reads the script, and refuses one with a mistake.
  FaultScript(ClusterSession session, String file, int nodes) {
    this.session = session;
    this.console = session.report().console();
    this.file = file;
    this.text = TextInput.ofOption("--faults", file, console);
    this.lines = new LineNumberReader(new StringReader(text));
    this.hasCommand =
        ScriptCheck.require(text, file, nodes, session.commandLine().apply(session.report()));
  }

  void start(LocalCluster cluster) {
    if (hasCommand) {
      thread = Thread.ofPlatform().name("faults").daemon().start(() -> run(cluster));
    }
  }

  private void run(LocalCluster cluster) {
    Console marked = console.writing(toError("faults: "), toError(""));
    Report report = new Report(marked, session.report().json());
    ExitCode code;
    try {
      code =
          new ClusterSession(report, session.commandLine(), false)
              .visit(cluster, new ClusterSession.Input(lines, file));
    } catch (ClusterException | IOException e) {
      code = report.failed(file + ": " + e.getMessage(), "");
    }
    // The end of the command interrupts the script, which is no failure. Its error is not printed.
    hasFailed = code != ExitCode.DONE && (!isOver || hasPrintedFailure);
  }

  /// Ends the script after the command. Returns whether one of its lines has failed before.
  boolean end() throws InterruptedException {
    isOver = true;
    if (thread != null) {
      if (thread.isAlive() && !hasPrintedFailure) {
        reportUnfinished();
      }
      thread.interrupt();
      var _ = thread.join(END_MAX);
    }
    return hasFailed;
  }

  /// Reports lines that did not run. Otherwise a test would seem to have survived their faults.
  private void reportUnfinished() {
    int current = lines.getLineNumber();
    long left = text.lines().skip(current).filter(it -> !ScriptRunner.words(it).isEmpty()).count();
    if (left == 0) {
      return;
    }
    String place = current == 0 ? "before the first line" : "during line " + current;
    PrintStream err = console.err();
    err.printf(
        "faults: the command ended %s of %s, so %d later %s not run%n",
        place, file, left, left == 1 ? "line did" : "lines did");
  }

  /// A stream that writes whole lines to standard error, so that they do not mix with the
  /// command's.
  private PrintStream toError(String prefix) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    return new PrintStream(
        new OutputStream() {
          @Override
          public void write(int octet) {
            line.write(octet);
            if (octet == '\n') {
              if (!isOver) {
                hasPrintedFailure |= prefix.isEmpty();
                console.err().append(prefix + line.toString(UTF_8)).flush();
              }
              line.reset();
            }
          }
        },
        false,
        UTF_8);
  }
}
