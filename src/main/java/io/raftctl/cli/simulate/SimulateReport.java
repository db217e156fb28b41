package io.raftctl.cli.simulate;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.benchmark.CpuTime;
import io.raftctl.lab.simulation.SimulationFailure;
import io.raftctl.lab.simulation.coverage.Coverage;
import io.raftctl.lab.simulation.coverage.Mark;
import java.time.Duration;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Prints the result of all seeds, as text or one JSON object.
final class SimulateReport {
  private final Report report;
  private final Seeds seeds;
  private final Coverage coverage;
  private final long start = System.nanoTime();
  private final Duration cpuBefore = CpuTime.ofThisProcess();

  SimulateReport(Report report, Seeds seeds, Coverage coverage) {
    this.report = report;
    this.seeds = seeds;
    this.coverage = coverage;
  }

  /// The time since the first seed began.
  Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - start);
  }

  /// @param failure of the last seed, or null
  /// @param shrunk the shrunk scenario, or null
  ExitCode print(
      Totals totals, @Nullable SimulationFailure failure, @Nullable ShrunkScenario shrunk) {
    if (report.json()) {
      JsonObject json = json(totals);
      if (failure != null) {
        addTo(json, failure);
      }
      if (shrunk != null) {
        json.put("shrunk", shrunk.json());
      }
      report.line(json);
    } else if (failure != null) {
      report.line(report.console().wording().of(String.valueOf(failure.getMessage())));
      if (shrunk != null) {
        report.line(shrunk.text());
      }
    } else {
      report.line(
          "%d seeds, %.2f simulated hours, %d steps, %d writes acknowledged, %d reads: no error"
                  .formatted(
                      totals.seeds(),
                      totals.simulatedHours(),
                      totals.steps(),
                      totals.acknowledged(),
                      totals.reads())
              + " found");
      report.line("trace " + HexFormat.of().toHexDigits(totals.traceHash()));
      report.line("%.0f simulated hours per hour of CPU".formatted(speed(totals)));
      report.line(
          "reached %d combinations of role, input and outcome, %d of %d rare situations, %d states"
              .formatted(
                  coverage.pairs(), coverage.marks(), Coverage.marksKnown(), coverage.states()));
    }
    return failure == null ? ExitCode.DONE : ExitCode.NEGATIVE;
  }

  private double speed(Totals totals) {
    return totals.simulatedHours() * 3600 / cpuSeconds();
  }

  /// The processor time of the run. It is at least 0.01 s, the unit in which the system counts.
  private double cpuSeconds() {
    return Math.max(0.01, CpuTime.ofThisProcess().minus(cpuBefore).toNanos() / 1e9);
  }

  private JsonObject json(Totals totals) {
    return JsonData.of("seed", seeds.first())
        .and("seeds", totals.seeds())
        .and("traceHash", HexFormat.of().toHexDigits(totals.traceHash()))
        .and("steps", totals.steps())
        .and("simulatedMicros", totals.simulatedMicros())
        .and("acknowledged", totals.acknowledged())
        .and("reads", totals.reads())
        .and("wallSeconds", elapsed().toNanos() / 1e9)
        .and("cpuSeconds", cpuSeconds())
        .and("simulatedHoursPerCpuHour", speed(totals))
        .and("coverage", coverageJson());
  }

  private JsonObject coverageJson() {
    return JsonData.of("pairs", coverage.pairs())
        .and("marks", coverage.marks())
        .and("marksKnown", Coverage.marksKnown())
        .and("marksMissed", coverage.marksMissed().stream().map(Mark::word).toList())
        .and("states", coverage.states());
  }

  private static void addTo(JsonObject json, SimulationFailure failure) {
    json.put("violation", failure.violation());
    json.put("invariant", failure.invariant());
    json.put("failedSeed", failure.report().seed());
    json.put("failedStep", failure.report().steps());
    json.put("failedMicros", failure.report().simulatedMicros());
    json.put("replay", failure.replay());
    JsonArray nodes = new JsonArray();
    for (SimulationFailure.Last last : failure.nodes()) {
      nodes.add(
          JsonData.of("id", last.node()).and("state", last.state()).and("events", last.events()));
    }
    json.put("nodes", nodes);
  }
}
