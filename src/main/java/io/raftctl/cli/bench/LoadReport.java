package io.raftctl.cli.bench;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.Problem;
import io.raftctl.api.Table;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.benchmark.ClusterLauncher;
import io.raftctl.lab.benchmark.Load;
import io.raftctl.lab.benchmark.LoadResult;
import io.raftctl.lab.benchmark.Samples;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Prints the result of a load as a table, or as JSON with the unit in each name.
final class LoadReport {
  private final Report report;
  private final @Nullable ClusterLauncher own;

  /// @param own the launcher of the temporary cluster; null if the load ran on an existing cluster
  LoadReport(Report report, @Nullable ClusterLauncher own) {
    this.report = report;
    this.own = own;
  }

  ExitCode print(LoadResult result) {
    if (report.json()) {
      report.line(json(result));
    } else {
      text(result);
    }
    return result.done() > 0
        ? ExitCode.DONE
        : report.negative(NegativeCode.NEGATIVE, "no request succeeded", "see 'raftctl status'");
  }

  private void text(LoadResult result) {
    Table table =
        new Table("", "DONE", "PER SECOND", "P50 MS", "P90 MS", "P99 MS", "P99.9 MS", "MAX MS");
    row(table, "writes", result.writes(), result.measured());
    row(table, "reads", result.reads(), result.measured());
    row(table, "events", result.events(), result.measured());
    report.line(table.toString());
    report.line("failed " + result.failed() + ", outcome unknown " + result.unknown());
    Stream.of(result.writes(), result.reads(), result.events())
        .map(Samples::reason)
        .filter(reason -> !reason.isEmpty())
        .limit(1)
        .forEach(reason -> report.line("for example: " + Problem.oneLine(reason)));
    Load load = result.load();
    report.line(
        "%d clients on %s, %d keys of %d bytes, values of %d bytes, measured for %.1f s"
            .formatted(
                load.clients(),
                load.connections()
                    + (load.isEtcd() ? " connection" : " stream")
                    + (load.connections() == 1 ? "" : "s"),
                load.keys(),
                load.keyBytes(),
                load.valueBytes(),
                seconds(result.measured())));
    report.line(
        "longest time without an answer on one connection %.1f ms"
            .formatted(BenchReport.millis(result.longestGap())));
    String cpu =
        "processor time per request: client %.1f µs"
            .formatted(result.microsPerRequest(result.clientCpu()));
    if (own == null) {
      report.line(cpu);
    } else {
      double nodes = result.microsPerRequest(result.nodesCpu());
      double leader = result.microsPerRequest(result.leaderCpu());
      report.line(cpu + ", all nodes %.1f µs, the leader alone %.1f µs".formatted(nodes, leader));
      report.line(own.nodes() + " nodes, data on " + own.fileSystem() + memory(result));
    }
  }

  /// A line for the end of a text, with the line break before it; empty if the memory is unknown.
  String memory(LoadResult result) {
    return result.residentBytes().isEmpty()
        ? ""
        : result.residentBytes().stream()
            .map(bytes -> Long.toString(bytes >> 20))
            .collect(Collectors.joining(", ", "\nresident memory of the nodes: ", " MiB"));
  }

  private static void row(Table table, String kind, Samples samples, Duration measured) {
    if (samples.latencies() > 0) {
      table.row(
          kind,
          samples.done(),
          "%.0f".formatted(samples.perSecond(measured)),
          "%.2f".formatted(samples.millis(50)),
          "%.2f".formatted(samples.millis(90)),
          "%.2f".formatted(samples.millis(99)),
          "%.2f".formatted(samples.millis(99.9)),
          "%.2f".formatted(samples.millis(100)));
    }
  }

  JsonObject json(LoadResult result) {
    Load load = result.load();
    return JsonData.of("bench", "load")
        .and("nodes", own == null ? null : own.nodes())
        .and("fileSystem", own == null ? null : own.fileSystem())
        .and("protocol", load.isEtcd() ? "etcd" : "raftctl")
        .and("clients", load.clients())
        .and("connections", load.connections())
        .and("keys", load.keys())
        .and("keyBytes", load.keyBytes())
        .and("valueBytes", load.valueBytes())
        .and("readsPercent", load.readsPercent())
        .and("rangeKeys", load.rangeKeys())
        .and("watchers", load.watchers())
        .and("warmUpSeconds", seconds(load.warmUp()))
        .and("measuredSeconds", seconds(result.measured()))
        .and("done", result.done())
        .and("donePerSecond", BenchReport.rounded(result.perSecond()))
        .and("failed", result.failed())
        .and("unknown", result.unknown())
        .and("longestGapMillis", BenchReport.millis(result.longestGap()))
        .and("clientCpuMicrosPerRequest", perRequest(result, result.clientCpu()))
        .and("nodesCpuMicrosPerRequest", own == null ? null : perRequest(result, result.nodesCpu()))
        .and(
            "leaderCpuMicrosPerRequest",
            own == null ? null : perRequest(result, result.leaderCpu()))
        .and("residentBytes", result.residentBytes().isEmpty() ? null : result.residentBytes())
        .and("writes", json(result.writes(), result.measured()))
        .and("reads", json(result.reads(), result.measured()))
        .and("events", json(result.events(), result.measured()));
  }

  private static JsonObject json(Samples samples, Duration measured) {
    return JsonData.of("done", samples.done())
        .and("donePerSecond", BenchReport.rounded(samples.perSecond(measured)))
        .and("failed", samples.failed())
        .and("unknown", samples.unknown())
        .and("p50Millis", samples.millis(50))
        .and("p90Millis", samples.millis(90))
        .and("p99Millis", samples.millis(99))
        .and("p999Millis", samples.millis(99.9))
        .and("maxMillis", samples.millis(100));
  }

  private static double perRequest(LoadResult result, Duration cpu) {
    return BenchReport.rounded(result.microsPerRequest(cpu));
  }

  private static double seconds(Duration time) {
    return BenchReport.rounded(time.toNanos() / 1e9);
  }
}
