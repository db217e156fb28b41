package io.raftctl.cli.learn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The lesson of docs/learn/lessons.md, as a teacher saves it and with a teacher's mistakes.
class LessonFileTest {
  @TempDir private Path folder;

  private static String example() throws IOException {
    Path page = Path.of(System.getProperty("raftctl.basedir"), "docs/learn/lessons.md");
    return Files.readString(page).split("```\n", -1)[1];
  }

  private Run learn(byte[] file) throws IOException {
    Files.write(folder.resolve("crash.raft"), file);
    return new Shell(InputStream.nullInputStream(), Map.of(), folder)
        .reading("a\ntimeout 2\nsleep 10ms\n")
        .run("learn", "crash.raft");
  }

  @ParameterizedTest
  @CsvSource({"UTF-8,''", "UTF-8,\uFEFF", "UTF-16LE,\uFEFF", "UTF-16BE,\uFEFF"})
  void exampleWorksInEachEncodingWithWindowsLineEnds(String charset, String mark) throws Exception {
    Run run = learn((mark + example().replace("\n", "\r\n")).getBytes(charset));

    assertThat(run.err()).isEmpty();
    assertThat(run.out()).startsWith("A leader fails\n").contains("Right. ", "is lost", "Solved.");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          when 3 candidate | when 3 follower | 17 | marked right, but its 'when' does not fit
          when 3 leader | when 3 | 20 | marked wrong, but its 'when' fits
          right No | wrong No | 16 | needs one 'right' answer
          when 3 leader | "" | 20 | needs a line 'when TEXT'
          why A voter also | # A voter also | 20 | has no reason
          reveal | "" | 16 | has no 'reveal'
          ask The timeout | # The timeout | 17 | 'right' belongs to a question
          rule up-to-date-vote | rule fairness | 2 | 'fairness' is not a rule
          rule up-to-date-vote | rule sessions | 2 | does no harm without sessions
          rule up-to-date-vote | "" | 23 | 'without' needs a line 'rule NAME'
          put x paid | putt x paid | 11 | no command 'putt'
          expect exit 1 | expect exit 3 | 26 | exit code 1, not 3
          goal status | goal put x 1 | 37 | must not change the cluster
          solution sleep 10ms | "" | 37 | the solution does not reach this goal
          when not no leader | when no leader | 30 | reached before it begins
          verbs timeout | kill 7 | 36 | 7
          """)
  void mistakeGetsOneLineWithTheFileTheLineAndTheCause(
      String right, String wrong, int line, String cause) throws Exception {
    Run run = learn(example().replace(right, wrong).getBytes(UTF_8));

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.out()).isEmpty();
    assertThat(run.err())
        .hasLineCount(1)
        .startsWith("raftctl: crash.raft, line " + line)
        .contains(cause);
  }

  @Test
  void fileWithoutACommandIsRefused() throws Exception {
    assertThat(learn(new byte[0]).err()).contains("crash.raft, line 1: the lesson has no command");
  }
}
