package io.raftctl.cli.bench;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.Table;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.benchmark.ClusterTimes;
import io.raftctl.lab.benchmark.CommandTimes;
import io.raftctl.lab.benchmark.SizeRun;
import io.raftctl.lab.benchmark.Spread;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Prints the results of all benchmarks except `load`, as a table or as JSON.
final class BenchReport {
  private final Report report;
  private final String name;

  /// @param name of the benchmark
  BenchReport(Report report, String name) {
    this.report = report;
    this.name = name;
  }

  ExitCode timings(List<Duration> timings) {
    report.print(table(Map.of(name, timings)), add(timings, JsonData.of("bench", name)));
    return ExitCode.DONE;
  }

  ExitCode command(CommandTimes times) {
    String cache =
        times.cached()
            ? "with the AOT cache"
            : "without the AOT cache; commands are faster once it exists";
    report.print(
        table(Map.of("get", times.get(), "status", times.status())) + "\n" + cache,
        JsonData.of("bench", name)
            .and("aotCache", times.cached())
            .and("get", add(times.get(), new JsonObject()))
            .and("status", add(times.status(), new JsonObject())));
    return ExitCode.DONE;
  }

  ExitCode size(SizeRun.Result result) {
    String memory =
        result.residentBytes().stream()
            .map(bytes -> ", resident memory " + (bytes >> 20) + " MiB")
            .collect(Collectors.joining());
    report.print(
        "values %d MiB%s\n%s"
            .formatted(
                result.dataBytes() >> 20, memory, table(Map.of("restart", result.restarts()))),
        JsonData.of("bench", name)
            .and("dataBytes", result.dataBytes())
            .and("residentBytes", result.residentBytes())
            .and("restart", add(result.restarts(), new JsonObject())));
    return ExitCode.DONE;
  }

  ExitCode idle(List<ClusterTimes.NodeCost> nodes) {
    Table table = new Table("NODE", "ROLE", "CPU %");
    JsonArray list = new JsonArray();
    for (ClusterTimes.NodeCost node : nodes) {
      double cpu = node.cpuPercent();
      table.row(node.id(), node.leads() ? "leader" : "follower", "%.2f".formatted(cpu));
      list.add(
          JsonData.of("id", node.id()).and("leader", node.leads()).and("cpuPercent", rounded(cpu)));
    }
    report.print(table, JsonData.of("bench", name).and("nodes", list));
    return ExitCode.DONE;
  }

  /// The rows are in the order of their names.
  private static Table table(Map<String, List<Duration>> rows) {
    Table table = new Table("", "RUNS", "MEDIAN MS", "MIN MS", "MAX MS");
    for (Map.Entry<String, List<Duration>> row : new TreeMap<>(rows).entrySet()) {
      Spread millis = spread(row.getValue());
      table.row(
          row.getKey(),
          row.getValue().size(),
          "%.0f".formatted(rounded(millis.median())),
          "%.0f".formatted(rounded(millis.min())),
          "%.0f".formatted(rounded(millis.max())));
    }
    return table;
  }

  private static JsonObject add(List<Duration> timings, JsonObject json) {
    Spread millis = spread(timings);
    json.put("runs", timings.size());
    json.put("medianMillis", rounded(millis.median()));
    json.put("minMillis", rounded(millis.min()));
    json.put("maxMillis", rounded(millis.max()));
    json.put("millis", timings.stream().map(BenchReport::millis).toList());
    return json;
  }

  private static Spread spread(List<Duration> timings) {
    return Spread.of(timings, time -> time.toNanos() / 1e6);
  }

  static double millis(Duration time) {
    return rounded(time.toNanos() / 1e6);
  }

  /// Rounds to three decimal places.
  static double rounded(double value) {
    return Math.round(value * 1e3) / 1e3;
  }
}
