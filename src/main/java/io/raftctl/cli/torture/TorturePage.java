package io.raftctl.cli.torture;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.page.ClusterPage;
import io.raftctl.lab.torture.Round;
import io.raftctl.lab.torture.TorturePlan;
import io.raftctl.lab.torture.TortureResult;
import io.raftctl.lab.torture.chart.ResponseTimeline;
import io.raftctl.lab.torture.chart.Span;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/// The results of a run, for its page: answers and latency over time, faults, rounds, and marks at
/// a failure and at the longest wait.
///
/// @param rounds the rounds that passed all checks
/// @param faults the faults of all rounds, including a failed one
/// @param endNanos the length of the run
record TorturePage(
    TorturePlan plan,
    List<Round> rounds,
    List<History.FaultPeriod> faults,
    ResponseTimeline timeline,
    TortureResult result,
    long endNanos) {
  /// The page as HTML. Its times are microseconds since the run began.
  ///
  /// @param nodes the events of the nodes
  String html(ClusterPage nodes) {
    List<List<Long>> leaders =
        timeline.leaderChanges().stream().map(it -> List.of(micros(it.at()), it.term())).toList();
    return nodes.html(
        JsonData.of(
                "title",
                "Torture, seed %d, workload %s".formatted(plan.seed(), plan.workload().word()))
            .and("verdict", verdict())
            .and("broken", !(result instanceof TortureResult.Passed))
            .and("warnings", TortureReport.withoutEffect(rounds))
            .and("end", micros(endNanos))
            .and("marks", marks())
            .and("injected", faults.stream().map(TorturePage::fault).toList())
            .and("rounds", rounds.stream().map(TorturePage::round).toList())
            .and("leaders", leaders)
            .and("points", timeline.points().stream().map(TorturePage::point).toList()));
  }

  private String verdict() {
    return switch (result) {
      case TortureResult.Passed _ -> "No acknowledged write was lost, and none was applied twice.";
      case TortureResult.Failed it -> "Round %d failed: %s.".formatted(it.round(), it.what());
      case TortureResult.NotLinearizable it ->
          "Round %d is not linearizable: no order of the operations on %s explains one answer."
              .formatted(it.round(), it.illegal().key());
      case TortureResult.Undecided it ->
          "Round %d could not be checked: the search ran out of %s."
              .formatted(it.round(), it.unknown().exhausted().name().toLowerCase(Locale.ROOT));
    };
  }

  private JsonArray marks() {
    JsonArray marks = new JsonArray();
    switch (result) {
      case TortureResult.Passed _, TortureResult.Undecided _ -> {}
      case TortureResult.Failed _ -> marks.add(mark("Failure", endNanos));
      case TortureResult.NotLinearizable it ->
          marks.add(mark("Unexplained answer", it.illegal().unexplained().end()));
    }
    if (!rounds.isEmpty()) {
      Span wait = Collections.max(rounds, Comparator.comparing(it -> it.gap().length())).gap();
      marks.add(
          mark("Longest wait: %.1f s".formatted(wait.length().toMillis() / 1e3), wait.begin()));
    }
    return marks;
  }

  private static JsonObject fault(History.FaultPeriod fault) {
    return JsonData.of("at", micros(fault.begin()))
        .and("end", micros(fault.end()))
        .and("text", fault.what());
  }

  private static JsonObject mark(String text, long atNanos) {
    return JsonData.of("text", text).and("at", micros(atNanos));
  }

  private static JsonObject round(Round round) {
    return JsonData.of("number", round.number())
        .and("action", round.action())
        .and("effects", round.fault().effects(round.effects()))
        .and("load", span(round.load()))
        .and("fault", span(round.broken()))
        .and("wait", span(round.gap()))
        .and("acknowledged", round.commands().acknowledged())
        .and("refused", round.commands().refused())
        .and("unknown", round.commands().unknown())
        .and("operations", round.operations());
  }

  private static List<Number> point(ResponseTimeline.Point point) {
    return List.of(micros(point.at()), point.answers(), point.medianMicros(), point.p99Micros());
  }

  private static List<Long> span(Span span) {
    return List.of(micros(span.begin()), micros(span.end()));
  }

  private static long micros(long nanos) {
    return nanos / 1000;
  }
}
