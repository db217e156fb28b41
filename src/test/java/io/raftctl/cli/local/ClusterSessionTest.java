package io.raftctl.cli.local;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.TextInput;
import io.raftctl.system.file.MalformedTextException;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterSessionTest {
  private static final Console SHELL =
      new Console(InputStream.nullInputStream(), System.out, System.err, Map.of(), Path.of("/"));

  private static String nameOfInput(Console console) throws Exception {
    ClusterSession session =
        new ClusterSession(
            new Report(console, false),
            _ -> {
              throw new AssertionError("no line runs");
            },
            false);
    return session.open("-").name();
  }

  /// `scenario run FILE --processes` passes the lines of the file on standard input.
  @Test
  void errorsNameTheScriptThatStandardInputContains() throws Exception {
    assertThat(nameOfInput(SHELL)).isEmpty();
    Console scripted = SHELL.reading(InputStream.nullInputStream(), "mine.raft");
    assertThat(nameOfInput(scripted)).isEqualTo("mine.raft");
  }

  /// The second text ends within a character.
  @ParameterizedTest
  @ValueSource(strings = {"put a \u00ff\n", "put a \u00c3"})
  void inputThatIsNotUtf8IsWrongUsage(String bytes) {
    BufferedReader lines = TextInput.lines(new ByteArrayInputStream(bytes.getBytes(ISO_8859_1)));
    assertThatExceptionOfType(MalformedTextException.class)
        .isThrownBy(() -> ClusterSession.isToSave(lines))
        .withMessage("standard input is not valid UTF-8 in line 1")
        .matches(e -> FileErrors.problem(e).code() == ErrorCode.USAGE);
  }
}
