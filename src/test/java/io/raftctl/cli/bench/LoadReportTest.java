package io.raftctl.cli.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.benchmark.Load;
import io.raftctl.lab.benchmark.LoadResult;
import io.raftctl.lab.benchmark.Samples;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LoadReportTest {
  @Test
  void longestGapHasADecimalPlace() {
    Duration second = Duration.ofSeconds(1);
    LoadResult result =
        new LoadResult(
            new Load(false, 8, 1, 100, 16, 64, 0, 1, 0, second, second),
            second,
            new Samples(),
            new Samples(),
            new Samples(),
            Duration.ofNanos(12_345_678),
            Duration.ZERO,
            Duration.ZERO,
            Duration.ZERO,
            List.of());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream data = new PrintStream(out, true, UTF_8);
    Console console =
        new Console(InputStream.nullInputStream(), data, data, Map.of(), Path.of("/"));

    new LoadReport(new Report(console, false), null).print(result);

    assertThat(out.toString(UTF_8))
        .contains("longest time without an answer on one connection 12.3 ms\n");
  }
}
