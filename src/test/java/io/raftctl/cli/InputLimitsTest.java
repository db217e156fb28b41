package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell.Run;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A large file that is given by mistake is refused, and not read to its end.
class InputLimitsTest {
  @TempDir private Path folder;

  private Run run(String input, String line) {
    return new Shell(new EndlessInput(input), Map.of("XDG_STATE_HOME", folder.toString()), folder)
        .run(line.split(" "));
  }

  private void writeSparseFile(long bytes) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(folder.resolve("big").toFile(), "rw")) {
      file.setLength(bytes);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "scenario run big",
        "scenario run -",
        "learn big",
        "test-raft --names big -- true",
        "with-cluster --faults big -- true",
        "local-cluster --script big",
        "txn"
      })
  void textHasAtMost16Mebibytes(String line) throws IOException {
    writeSparseFile(3L << 30);
    Run run = run("a line of a log\n", line);

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("is larger than 16 MiB").hasLineCount(1);
  }

  @Test
  void answerWithoutAnEndIsRefused() {
    Run run = run("x", "learn elections");

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("longer than 32 MiB").hasLineCount(1);
  }

  @Test
  void recordingMustFitIntoTheHeap() throws IOException {
    writeSparseFile(Runtime.getRuntime().maxMemory());
    assertThat(run("x", "explain --from big").err())
        .contains("the limit for this heap")
        .hasLineCount(1);
  }
}
