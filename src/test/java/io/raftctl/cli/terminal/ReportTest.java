package io.raftctl.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.api.Problem;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReportTest {
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final Console console =
      new Console(
          InputStream.nullInputStream(),
          new PrintStream(new ByteArrayOutputStream(), false, UTF_8),
          new PrintStream(err, true, UTF_8),
          Map.of(),
          Path.of("/"));

  @ParameterizedTest
  @CsvSource({
    "INVALID, invalid, usage, USAGE",
    "NOT_FOUND, not-found, usage, USAGE",
    "TOO_LARGE, too-large, usage, USAGE",
    "DENIED, denied, denied, DENIED",
    "UNAVAILABLE, unavailable, unavailable, UNAVAILABLE",
  })
  void actionReportsAnInvalidRequestAsWrongUsage(
      ErrorCode code, String ofRequest, String ofAction, ExitCode exit) {
    Report report = new Report(console, true);
    Problem problem = new Problem(code, "no", "");
    assertThat(report.fail(problem)).isEqualTo(exit);
    assertThat(report.actionFailed(new ClusterException(problem))).isEqualTo(exit);
    assertThat(err.toString(UTF_8).lines())
        .satisfiesExactly(
            line -> assertThat(line).contains("\"code\":\"" + ofRequest + '"'),
            line -> assertThat(line).contains("\"code\":\"" + ofAction + '"'));
  }
}
