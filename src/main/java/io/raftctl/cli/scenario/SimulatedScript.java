package io.raftctl.cli.scenario;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.scenario.ScenarioCluster;
import io.raftctl.lab.script.Interpreter;
import io.raftctl.lab.script.ScriptRunner;
import io.raftctl.lab.script.Transcript;
import io.raftctl.lab.simulation.observers.RunObservers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import org.jspecify.annotations.Nullable;

/// A script for a simulated cluster.
///
/// @param source the name of the script in messages
record SimulatedScript(String source, String text) {
  /// @param failure the line that has failed, with the cause; null if none has
  record Ending(ExitCode code, @Nullable String failure) {}

  /// Runs the script up to its end or to its first error.
  Ending run(Report report, RunObservers observers) throws IOException {
    Console console = report.console();
    Transcript transcript = new Transcript();
    Console kept = console.writing(transcript.over(console.out()), transcript.heldBack());
    Report recorded = new Report(kept, report.json());
    ScenarioCluster cluster = new ScenarioCluster(observers);
    Interpreter lines = new Interpreter(cluster, e -> recorded.actionFailed(e).code(), kept.out());
    ScriptRunner runner =
        new ScriptRunner(lines::run, console.out(), console.err(), transcript, cluster::comment);
    int code = runner.run(new BufferedReader(new StringReader(text)), source);
    return new Ending(ExitCode.of(code), runner.failure());
  }
}
