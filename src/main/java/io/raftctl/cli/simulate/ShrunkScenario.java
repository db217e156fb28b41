package io.raftctl.cli.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.api.file.FileErrors;
import io.raftctl.lab.simulation.Simulation.Shrunk;
import io.raftctl.lab.simulation.SimulationFailure;
import io.raftctl.lab.simulation.script.Action;
import io.raftctl.lab.simulation.script.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/// A failed run after shrinking, as a scenario file for `scenario run`.
///
/// @param file its name
record ShrunkScenario(String file, Shrunk shrunk) {
  private static final int NAMES_MAX = 1_000;

  /// Writes the file under an unused name.
  ///
  /// @throws IOException if the file cannot be written
  static ShrunkScenario write(Path directory, SimulationFailure failure, Shrunk shrunk)
      throws IOException {
    String name = freeName(directory, "seed-" + failure.report().seed());
    ShrunkScenario scenario = new ShrunkScenario(name, shrunk);
    write(directory, name, scenario.lines(failure));
    return scenario;
  }

  /// A name for a scenario that no file in the directory has.
  static String freeName(Path directory, String base) {
    String name = base + ".raft";
    for (int number = 2; Files.exists(directory.resolve(name)) && number < NAMES_MAX; number++) {
      name = base + "-" + number + ".raft";
    }
    return name;
  }

  static void write(Path directory, String name, List<String> lines) throws IOException {
    try {
      Files.write(directory.resolve(name), lines, UTF_8, StandardOpenOption.CREATE_NEW);
    } catch (IOException e) {
      throw new IOException(
          "cannot write the shrunk scenario %s: %s; run it in another directory"
              .formatted(name, FileErrors.reason(e)),
          e);
    }
  }

  private List<String> lines(SimulationFailure failure) {
    List<String> lines = new ArrayList<>();
    lines.add("# Seed %d: %s".formatted(failure.report().seed(), failure.violation()));
    lines.add("# Shrunk from '" + failure.replay() + "'. It fails with exit code 1");
    lines.add("# until the fault is fixed: raftctl scenario run " + file);
    lines.addAll(shrunk.script().lines());
    return lines;
  }

  /// A summary in one line.
  String text() {
    return "Shrunk to %s, from %s, in %4$d runs; see %3$s"
        .formatted(counts(shrunk.script()), counts(shrunk.whole()), file, shrunk.runs());
  }

  private static String counts(Script script) {
    return "%d nodes, %d requests, %d faults"
        .formatted(script.world().nodes(), requests(script), faults(script));
  }

  private static long requests(Script script) {
    return script.count(Action.Ask.class::isInstance);
  }

  private static long faults(Script script) {
    return script.count(act -> !(act instanceof Action.Ask));
  }

  JsonObject json() {
    return JsonData.of("file", file)
        .and("runs", shrunk.runs())
        .and("nodes", shrunk.script().world().nodes())
        .and("requests", requests(shrunk.script()))
        .and("faults", faults(shrunk.script()));
  }
}
