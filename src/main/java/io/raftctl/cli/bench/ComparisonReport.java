package io.raftctl.cli.bench;

import static io.raftctl.cli.bench.BenchReport.rounded;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.Table;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.benchmark.Comparison;
import io.raftctl.lab.benchmark.LoadResult;
import io.raftctl.lab.benchmark.Spread;
import java.util.List;

/// Prints the results of a load on two clusters.
final class ComparisonReport {
  private final Report report;
  private final LoadReport own;

  /// @param own reports the runs on the temporary cluster, or on that of `-e`
  ComparisonReport(Report report, LoadReport own) {
    this.report = report;
    this.own = own;
  }

  ExitCode print(Comparison all) {
    Table table = new Table("CLUSTER", "PER SECOND", "MIN", "MAX", "P50 MS", "P99 MS", "FAILED");
    row(table, "measured", all.own());
    row(table, "--against", all.other());
    Spread ratio = all.ratio();
    String line =
        "ratio %.2f (%.2f to %.2f): the median of %d pairs of runs, and their range"
            .formatted(ratio.median(), ratio.min(), ratio.max(), all.own().size());
    LoadReport other = new LoadReport(report, null);
    JsonObject json =
        JsonData.of("bench", "load")
            .and("ratio", rounded(ratio.median()))
            .and("ratioMin", rounded(ratio.min()))
            .and("ratioMax", rounded(ratio.max()))
            .and("runs", all.own().stream().map(own::json).toList())
            .and("against", all.other().stream().map(other::json).toList());
    report.print(table + "\n" + line + own.memory(all.own().getLast()), json);
    return ExitCode.DONE;
  }

  private static void row(Table table, String name, List<LoadResult> results) {
    Spread speed = Spread.of(results, LoadResult::perSecond);
    table.row(
        name,
        "%.0f".formatted(speed.median()),
        "%.0f".formatted(speed.min()),
        "%.0f".formatted(speed.max()),
        "%.2f".formatted(Spread.of(results, it -> it.millis(50)).median()),
        "%.2f".formatted(Spread.of(results, it -> it.millis(99)).median()),
        results.stream().mapToLong(it -> it.failed() + it.unknown()).sum());
  }
}
