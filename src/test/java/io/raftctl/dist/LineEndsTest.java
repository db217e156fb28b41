package io.raftctl.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Git for Windows converts line ends by default.
class LineEndsTest {
  @ParameterizedTest
  @CsvSource({
    "dist/raftctl, false",
    "dist/first-run.sh, false",
    "mvnw, false",
    "dist/raftctl.cmd, true"
  })
  void scriptKeepsItsLineEndsWithAutocrlf(String file, boolean isForWindows) throws Exception {
    Path base = Path.of(System.getProperty("raftctl.basedir"));
    assumeThat(base.resolve(".git")).exists();
    ProcessRun checkedOut =
        Order.of(base, "git", "-c", "core.autocrlf=true", "cat-file", "--filters", ":" + file)
            .run();

    checkedOut.assertExit(0);
    assertThat(checkedOut.out().contains("\r\n")).isEqualTo(isForWindows);
  }
}
