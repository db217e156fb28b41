package io.raftctl.lab.simulation;

import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.script.Script;
import io.raftctl.lab.simulation.time.Trace;
import io.raftctl.lab.simulation.world.SimulatedNode;
import java.util.ArrayList;
import java.util.List;

/// A failed run. The message names the broken invariant, the step, the last events, and the command
/// that repeats the run.
public final class SimulationFailure extends RuntimeException {
  /// The last state of a node.
  ///
  /// @param state its state in one line
  /// @param events the last events at the node, oldest first
  public record Last(String node, String state, List<String> events) {}

  private final Simulation.Report report;
  private final String violation;
  private final String replay;
  private final List<String> lastLines;
  private final List<Last> nodes;
  private final Script script;

  SimulationFailure(ScriptedWorld world, RunOptions options, Throwable cause) {
    super(cause);
    Trace trace = world.cluster().trace();
    this.report = world.report();
    this.violation = Violation.text(cause);
    this.replay = "raftctl simulate --seed " + report.seed() + options.words();
    this.lastLines = trace.lastLines();
    this.nodes = world.cluster().machines().stream().map(node -> last(node, trace)).toList();
    this.script = world.script();
  }

  private static Last last(SimulatedNode node, Trace trace) {
    String id = node.id().value();
    return new Last(id, node.toString(), trace.lastLines(id));
  }

  /// The numbers of the run up to the failure.
  public Simulation.Report report() {
    return report;
  }

  /// The broken invariant, with details.
  public String violation() {
    return violation;
  }

  /// Only the name of the broken invariant. It is `assertion` if an assertion failed. It is `no
  /// exception` if another exception was thrown, because none may be thrown.
  public String invariant() {
    if (!(getCause() instanceof Violation)) {
      return getCause() instanceof AssertionError ? "assertion" : "no exception";
    }
    int colon = violation.indexOf(':');
    return colon < 0 ? violation : violation.substring(0, colon);
  }

  /// All nodes, ascending.
  public List<Last> nodes() {
    return nodes;
  }

  /// The actions up to the failure.
  public Script script() {
    return script;
  }

  /// The command that repeats the run.
  public String replay() {
    return replay;
  }

  @Override
  public String getMessage() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "seed %d violates an invariant at step %d, after %.3f simulated seconds: %s"
            .formatted(report.seed(), report.steps(), report.simulatedMicros() / 1e6, violation));
    lines.add("Last events:");
    lines.addAll(lastLines);
    for (Last node : nodes) {
      lines.add("Node " + node.state + ". Its last events:");
      lines.addAll(node.events);
    }
    lines.add("Repeat it with: " + replay);
    return String.join(System.lineSeparator(), lines);
  }
}
