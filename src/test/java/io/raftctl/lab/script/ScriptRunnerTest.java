package io.raftctl.lab.script;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.lab.script.Interpreter.Result;
import io.raftctl.system.file.MalformedTextException;
import io.raftctl.system.file.TextReader;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.io.PrintStream;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScriptRunnerTest {
  private final List<String> lines = new ArrayList<>();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final Transcript transcript = new Transcript();
  private final ByteArrayOutputStream written = new ByteArrayOutputStream();
  private final PrintStream out = transcript.over(new PrintStream(written, false, UTF_8));
  private final PrintStream errors = transcript.heldBack();

  @Test
  void runsToTheEnd() throws Exception {
    assertThat(run("one\n\ntwo\n", "")).isZero();
    assertThat(lines).containsExactly("one", "two");
    assertThat(err.toString(UTF_8)).isEmpty();
  }

  @Test
  void firstFailureEndsTheScript() throws Exception {
    assertThat(run("one\n# two\n  fail 4 \nfour\n", "")).isEqualTo(4);
    assertThat(lines).doesNotContain("four");
    assertThat(err.toString(UTF_8)).isEqualTo("raftctl: line 3 ended with exit code 4: fail 4\n");
  }

  @Test
  void namesTheFile() throws Exception {
    run("fail 1", "a.script");
    assertThat(err.toString(UTF_8))
        .isEqualTo("raftctl: a.script, line 1 ended with exit code 1: fail 1\n");
  }

  @Test
  void exitEndsTheScript() throws Exception {
    assertThat(run("one\nexit\nfail 1\n", "")).isZero();
    assertThat(lines).containsExactly("one", "exit");
  }

  @Test
  void expectedFailureDoesNotEndTheScript() throws Exception {
    assertThat(run("fail 4\n# why\n\nexpect says   fail\nexpect exit 4\ntwo\n", "a")).isZero();
    assertThat(lines).containsExactly("fail 4", "two");
    assertThat(err.toString(UTF_8)).isEmpty();
    assertThat(run("fail 4\nexpect says fail\ntwo\n", "a")).isEqualTo(4);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "expect exit 3 | 'fail 4' ended with exit code 4, not 3",
        "expect OK | the output of 'fail 4' does not contain 'OK'",
        "expect not says fail | the output of 'fail 4' contains 'says fail'",
        "expect | expect needs a text or an exit code; for example: expect OK, expect not OK,"
            + " expect exit 4"
      })
  void unmetExpectationEndsTheScript(String expectation, String complaint) throws Exception {
    assertThat(run("fail 4\n" + expectation + "\ntwo\n", "a")).isEqualTo(1);
    assertThat(lines).containsExactly("fail 4");
    assertThat(err.toString(UTF_8))
        .isEqualTo("raftctl: a, line 2: " + expectation + ": " + complaint + "\n");
  }

  @Test
  void expectationNeedsALineBeforeIt() throws Exception {
    assertThat(run("expect OK\n", "a")).isEqualTo(1);
  }

  @Test
  void standardInputHasTheSameLanguage() throws Exception {
    assertThat(run("fail 4\nexpect exit 4\none\n", "")).isZero();
    assertThat(lines).containsExactly("fail 4", "one");
    assertThat(run("fail 4\none\n", "")).isEqualTo(4);
  }

  @Test
  void expectedErrorIsPrintedAsOutput() throws Exception {
    assertThat(run("refuse 4\nexpect refused\nexpect exit 4\none\n", "a")).isZero();
    assertThat(err.toString(UTF_8)).isEmpty();
    assertThat(written.toString(UTF_8)).isEqualTo("says refuse 4\nrefused\nsays one\n");
    assertThat(run("refuse 4\nexpect exit 3\n", "a")).isEqualTo(1);
    assertThat(err.toString(UTF_8)).startsWith("refused\nraftctl: a, line 2: ");
  }

  @Test
  void failuresDoNotEndAnInteractiveSession() {
    ScriptRunner prompt = runner();
    assertThat(prompt.enter("fail 4")).isFalse();
    assertThat(prompt.enter("expect exit 4")).isFalse();
    assertThat(err.toString(UTF_8)).isEmpty();
    assertThat(prompt.enter("expect OK # or not")).isFalse();
    assertThat(err.toString(UTF_8))
        .isEqualTo("raftctl: the output of 'fail 4' does not contain 'OK'\n");
    assertThat(prompt.enter("repeat 2 put k{}")).isFalse();
    assertThat(lines).containsExactly("fail 4", "put k1", "put k2");
    assertThat(prompt.enter("exit")).isTrue();
  }

  /// The runner explains what is wrong.
  @ParameterizedTest
  @ValueSource(strings = {"repeat 2 expect OK", "repeat 2 repeat 3 put k{} v"})
  void lineThatCannotBeRepeatedIsPassedOn(String line) throws Exception {
    run(line, "");
    assertThat(lines).containsExactly(line);
  }

  /// The command may end before it notices the interrupt.
  @Test
  void interruptEndsARepetition() {
    ScriptRunner prompt =
        new ScriptRunner(
            line -> {
              Thread.currentThread().interrupt();
              return runLine(line);
            },
            new PrintStream(written, true, UTF_8),
            new PrintStream(err, true, UTF_8),
            transcript,
            _ -> {});
    assertThat(prompt.enter("repeat 3 put k{}")).isFalse();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(lines).containsExactly("put k1");
  }

  /// A program may write a line and wait for the end of the process before it writes more.
  @Test
  void failureEndsTheScriptWithOpenInput() throws Exception {
    try (PipedWriter program = new PipedWriter();
        BufferedReader input = new BufferedReader(new PipedReader(program))) {
      program.write("one\nfail 4\n");
      program.flush();
      assertThat(runner().run(input, "")).isEqualTo(4);
    }
  }

  @Test
  void invalidTextEndsTheScript() throws Exception {
    byte[] bytes = {'o', 'n', 'e', '\n', (byte) 0xff, '\n'};
    BufferedReader script =
        new BufferedReader(new TextReader(new ByteArrayInputStream(bytes), "a.script"));
    ScriptRunner runner = runner();

    assertThatExceptionOfType(MalformedTextException.class)
        .isThrownBy(() -> runner.run(script, "a.script"))
        .withMessage("a.script is not valid UTF-8 in line 2");
    assertThat(runner.hasRun()).isTrue();
  }

  private int run(String script, String name) throws IOException {
    return runner().run(new BufferedReader(new StringReader(script)), name);
  }

  private ScriptRunner runner() {
    return new ScriptRunner(
        this::runLine,
        new PrintStream(written, true, UTF_8),
        new PrintStream(err, true, UTF_8),
        transcript,
        _ -> {});
  }

  private Result runLine(String line) {
    lines.add(line);
    out.println("says " + line);
    String[] words = line.strip().split(" ", -1);
    boolean refused = words[0].equals("refuse");
    if (refused) {
      errors.println("refused");
    }
    return new Result(
        refused || words[0].equals("fail") ? Integer.parseInt(words[1]) : 0,
        words[0].equals("exit"));
  }
}
