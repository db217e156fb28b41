package io.raftctl.cli.submit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Raftctl;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.cli.terminal.Console;
import io.raftctl.client.Endpoints;
import io.raftctl.client.stream.ScriptedStreamNode;
import io.raftctl.client.stream.ScriptedStreamNode.Answer;
import io.raftctl.client.stream.ScriptedStreamNode.Received;
import io.raftctl.testing.LongRun;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// `submit -`: the Nth line of the output belongs to the Nth command.
class StreamSubmissionTest {
  /// The first command is refused at first, so its reply comes after those of later ones.
  @Test
  void repliesAreInTheOrderOfTheLines() throws IOException {
    Run run =
        submit(
            lines(3000),
            it -> it.stream() == 0 && it.sequence() == 1 ? Answer.NOT_LEADER : Answer.DONE,
            "text");

    String replies =
        IntStream.rangeClosed(1, 3000).mapToObj(i -> "reply " + i + "\n").collect(joining());
    assertThat(run).isEqualTo(new Run(ExitCode.DONE, replies, ""));
  }

  /// All five commands are in flight when the first stream breaks. On the second stream, the second
  /// command fails, and the others are done.
  @ParameterizedTest
  @EnumSource(names = {"FORGOTTEN", "CANCELLED"})
  void noReplyFollowsAFailedLine(Answer second) throws IOException {
    for (String format : new String[] {"text", "json"}) {
      Run run =
          submit(
              lines(5),
              it ->
                  it.stream() == 0
                      ? it.sequence() == 5 ? Answer.BREAK : Answer.SILENCE
                      : it.sequence() == 2 ? second : Answer.DONE,
              format);

      assertThat(run.out().lines()).as(run.err()).hasSize(1).first().asString().contains("reply 1");
      assertThat(run.err()).contains("line 2: ", "3 later lines were done");
      assertThat(run.code())
          .isEqualTo(second == Answer.FORGOTTEN ? ExitCode.INDETERMINATE : ExitCode.UNAVAILABLE);
    }
  }

  /// On the second stream, the outcome of line 2 is unknown, and line 3 was not applied.
  @Test
  void linesThatWereNotAppliedHaveNoUnknownOutcome() throws IOException {
    Run run =
        submit(
            lines(5),
            it ->
                it.stream() == 0
                    ? it.sequence() == 5 ? Answer.BREAK : Answer.SILENCE
                    : switch ((int) it.sequence()) {
                      case 2 -> Answer.FORGOTTEN;
                      case 3 -> Answer.CANCELLED;
                      default -> Answer.DONE;
                    },
            "text");

    assertThat(run.code()).isEqualTo(ExitCode.INDETERMINATE);
    assertThat(run.err()).contains("line 2: ", "2 later lines were done");
  }

  /// The time limit of each command begins when it is submitted. The first node never answers.
  @Test
  @LongRun
  void fewLongLinesAreUnderWayAtOnce() throws IOException {
    AtomicInteger unanswered = new AtomicInteger();
    Run run =
        submit(
            ("x".repeat(1_000_000) + "\n").repeat(9),
            it -> {
              if (it.stream() > 0) {
                return Answer.DONE;
              }
              unanswered.incrementAndGet();
              return Answer.SILENCE;
            },
            "text");

    assertThat(run.out().lines()).as(run.err()).hasSize(9);
    assertThat(unanswered).hasValue(4);
  }

  /// A script may wait for a reply before it sends the next line.
  @Test
  void replyIsPrintedBeforeTheNextLineArrives() throws IOException {
    PipedOutputStream script = new PipedOutputStream();
    PipedInputStream input = new PipedInputStream(script);
    OutputStream replies =
        new OutputStream() {
          @Override
          public void write(int next) throws IOException {
            if (next == '\n') {
              script.close(); // The script ends once it has the reply.
            }
          }
        };
    script.write("x\n".getBytes(UTF_8));
    try (ScriptedStreamNode node = new ScriptedStreamNode(_ -> Answer.DONE)) {
      Map<String, String> env = Map.of(Endpoints.VARIABLE, node.endpoint().toString());
      PrintStream out = new PrintStream(new BufferedOutputStream(replies), false, UTF_8);
      Console console = new Console(input, out, System.err, env, Path.of("/"));
      assertThat(new Raftctl(console).run(List.of("submit", "-"))).isEqualTo(ExitCode.DONE);
    }
  }

  /// A program may write all its commands before it reads the first reply.
  @Test
  void repliesMayBeReadAfterTheLastLine() throws IOException {
    CountDownLatch allRead = new CountDownLatch(1);
    byte[] commands = ("x".repeat(200) + "\n").repeat(5000).getBytes(UTF_8);
    InputStream input =
        new ByteArrayInputStream(commands) {
          @Override
          public synchronized int read(byte[] target, int from, int length) {
            int count = super.read(target, from, length);
            if (count < 0) {
              allRead.countDown();
            }
            return count;
          }
        };
    ByteArrayOutputStream replies = new ByteArrayOutputStream();
    OutputStream fullPipe =
        new OutputStream() {
          @Override
          public void write(int next) throws IOException {
            try {
              if (!allRead.await(20, TimeUnit.SECONDS)) {
                throw new IOException("the input is not read to its end");
              }
            } catch (InterruptedException e) {
              throw new InterruptedIOException();
            }
            replies.write(next);
          }
        };
    try (ScriptedStreamNode node = new ScriptedStreamNode(_ -> Answer.DONE)) {
      Map<String, String> env = Map.of(Endpoints.VARIABLE, node.endpoint().toString());
      PrintStream out = new PrintStream(new BufferedOutputStream(fullPipe), false, UTF_8);
      Console console = new Console(input, out, System.err, env, Path.of("/"));
      assertThat(new Raftctl(console).run(List.of("submit", "-"))).isEqualTo(ExitCode.DONE);
      out.flush();
    }
    assertThat(replies.toString(UTF_8)).hasLineCount(5000);
  }

  private static String lines(int count) {
    return "x\n".repeat(count);
  }

  private static Run submit(String input, Function<Received, Answer> script, String format)
      throws IOException {
    try (ScriptedStreamNode node = new ScriptedStreamNode(script)) {
      Shell shell = new Shell(Map.of(Endpoints.VARIABLE, node.endpoint().toString()));
      return shell.reading(input).run("submit", "-", "--timeout=1m", "-o", format);
    }
  }
}
