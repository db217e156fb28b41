package io.raftctl.cli.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.cli.command.OutputOptions;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.simulation.Simulation;
import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.observers.RunObservers;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class InterruptedSimulationTest {
  /// The interrupt does not change the seed that is running.
  @Test
  void noSeedBeginsAfterAnInterrupt() {
    List<Simulation.Report> reports = new ArrayList<>();
    SimulateCommand command =
        new SimulateCommand(
            (seed, choice, observers) -> {
              Thread.currentThread().interrupt();
              reports.add(Simulation.run(seed, choice, observers));
              return reports.getLast();
            },
            Simulation::shrink);
    CommandSpec spec = command.spec("simulate");
    new CommandLine(spec).parseArgs("--seeds", "3");
    PrintStream nowhere = new PrintStream(new ByteArrayOutputStream(), false, UTF_8);
    Console console =
        new Console(InputStream.nullInputStream(), nowhere, nowhere, Map.of(), Path.of("/"));
    Report report = OutputOptions.report(console, spec);

    assertThatExceptionOfType(InterruptedException.class).isThrownBy(() -> command.run(report));
    assertThat(reports).containsExactly(Simulation.run(1, RunOptions.NONE, RunObservers.none()));
  }
}
