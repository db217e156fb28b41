package io.raftctl.cli.local;

import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.repl.Prompt;
import io.raftctl.lab.script.Cluster;
import io.raftctl.lab.script.CommandLine;
import io.raftctl.lab.script.Interpreter;
import io.raftctl.lab.script.ScriptRunner;
import io.raftctl.lab.script.Transcript;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.function.Function;

/// Connects the lines of a prompt or a script with a cluster, and records their output for
/// `expect`.
final class PromptLines {
  private final Console console;
  private final Interpreter interpreter;
  private final ScriptRunner script;

  /// @param isTyped whether errors appear at once. A script may expect them
  PromptLines(
      Report report,
      boolean isTyped,
      Function<Report, CommandLine> commandLine,
      Function<CommandLine, Cluster> cluster) {
    console = report.console();
    Transcript transcript = new Transcript();
    PrintStream errors = isTyped ? transcript.over(console.err()) : transcript.heldBack();
    Report recorded =
        new Report(console.writing(transcript.over(console.out()), errors), report.json());
    CommandLine commands = commandLine.apply(recorded);
    interpreter =
        new Interpreter(cluster.apply(commands), commands::report, recorded.console().out());
    script = new ScriptRunner(interpreter::run, console.out(), console.err(), transcript, _ -> {});
  }

  ScriptRunner script() {
    return script;
  }

  /// Returns when the user ends the session.
  void prompt() throws IOException {
    Path history = ClusterRegistry.stateFolder(console.env()).resolve("history");
    new Prompt(interpreter, script, history).run();
  }
}
