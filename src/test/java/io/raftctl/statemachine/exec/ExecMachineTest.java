package io.raftctl.statemachine.exec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.statemachine.MachineLostException;
import io.raftctl.statemachine.NoStateException;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.testing.Await;
import io.raftctl.testing.ShellWords;
import io.raftctl.testing.Slow;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Slow
class ExecMachineTest {
  private static final Path COUNTERS =
      Path.of(System.getProperty("raftctl.basedir", "."), "docs/examples/counters.py")
          .toAbsolutePath();

  private static final String PROMPTS_WITH_TWO_THREADS =
      """
      python3 -c '
      import threading
      threading.Thread(target=threading.Event().wait, daemon=True).start()
      while True: print(input("> "))'\
      """;

  private static final String COMPUTES_IN_ANOTHER_THREAD =
      """
      python3 -c '
      import threading
      def compute():
        while True: pass
      threading.Thread(target=compute, daemon=True).start()
      while True: print(input(), flush=True)'\
      """;

  private final List<String> log = new CopyOnWriteArrayList<>();
  private final List<ExecMachine> machines = new CopyOnWriteArrayList<>();

  @AfterEach
  void closeAll() {
    machines.forEach(ExecMachine::close);
  }

  private ExecMachine lines(String command) {
    return machine(command, Protocol.LINES);
  }

  private ExecMachine machine(String command, Protocol protocol) {
    ExecMachine machine =
        new ExecMachine(new ExecSettings(command, protocol, "1", Duration.ZERO), log::add);
    machines.add(machine);
    return machine;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  @Test
  void commandAndReplyAreOneLineEach() {
    ExecMachine machine = lines("while IFS= read -r l; do echo \"[$l]\"; done");
    assertThat(machine.apply(1, bytes("  à b "))).isEqualTo(Reply.ok("[  à b ]"));
    assertThat(machine.apply(2, bytes(""))).isEqualTo(Reply.ok("[]"));
    assertThat(machine.savable()).isFalse();
    assertThat(machine.readable()).isFalse();
    assertThat(machine.starting()).isFalse();
  }

  @Test
  void commandOfSeveralLinesIsNotSent() {
    ExecMachine machine = lines("while read -r l; do echo $l; done");
    assertThat(machine.apply(1, bytes("a\nb")).ok()).isFalse();
    assertThat(machine.apply(2, bytes("c"))).isEqualTo(Reply.ok("c"));
  }

  @Test
  void endedProgramIsRestarted() {
    ExecMachine machine =
        lines("n=0; while read -r l; do [ $l = die ] && exit 3; n=$((n+l)); echo $n; done");
    assertThat(machine.apply(1, bytes("4"))).isEqualTo(Reply.ok("4"));
    assertThatThrownBy(() -> machine.apply(2, bytes("die")))
        .isInstanceOf(MachineLostException.class)
        .hasMessageContaining("exit code 3, at entry 2");
    assertThat(machine.apply(1, bytes("4"))).isEqualTo(Reply.ok("4"));
    assertThat(log).hasSize(1).allMatch(line -> line.contains("it starts again in 100 ms"));
  }

  @Test
  void differentReplyInAReplayIsReported() {
    ExecMachine machine = lines("while read -r l; do [ $l = die ] && exit; echo $$; done");
    machine.apply(1, bytes("pid"));
    assertThatThrownBy(() -> machine.apply(2, bytes("die")))
        .isInstanceOf(MachineLostException.class);
    machine.apply(1, bytes("pid"));
    assertThat(machine.health().difference())
        .isEqualTo("its reply to entry 1 has changed in a replay");
    assertThat(machine.health().text()).contains("in a replay, it replied", "to entry 1");
    assertThat(log.getLast()).contains("is not deterministic");
  }

  /// Runs three commands; the reply to the first one does not have exactly one line.
  private void assertRefusesTheFirst(String program, String expected) {
    ExecMachine machine = lines("while read -r l; do case $l in odd) " + program);
    Reply odd = machine.apply(3, bytes("odd"));
    assertThat(odd.ok()).isFalse();
    assertThat(odd.text()).contains("entry 3", expected);
    assertThat(machine.apply(4, bytes("a"))).isEqualTo(Reply.ok("a"));
    assertThat(machine.apply(5, bytes("b"))).isEqualTo(Reply.ok("b"));
    assertThat(log).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "printf '1\\n2\\n';; *) echo $l;; esac; done",
        "echo 1; echo 2;; *) echo $l;; esac; done",
        "echo 1; sleep 0.3; echo 2;; *) echo $l;; esac; done",
        "sleep 100 & yes >/dev/null & echo 1; sleep 0.3; echo 2;; *) echo $l;; esac; done",
        "(echo 1; sleep 0.1; echo 2);; *) echo $l;; esac; done | sed -u s/x/y/ | sed -u s/x/y/",
        "echo 1; sleep 0.3 </dev/null; echo 2;; *) echo $l;; esac; done | sed -u s/x/y/",
      })
  void secondReplyLineIsAnErrorEvenIfItIsLate(String program) {
    assertRefusesTheFirst(program, "wrote 2 lines");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "yes >/dev/null & exec cat",
        "sleep 100 & exec cat",
        "while sleep 0.01; do :; done & exec cat",
        "yes >/dev/null & sed -u s/x/y/ | sed -u s/y/x/",
        COMPUTES_IN_ANOTHER_THREAD,
      })
  void backgroundDoesNotDelayReplies(String program) throws Exception {
    ExecMachine machine = lines(program);
    CompletableFuture<List<Reply>> replies =
        CompletableFuture.supplyAsync(
            () -> LongStream.range(1, 50).mapToObj(i -> machine.apply(i, bytes("x"))).toList());
    assertThat(replies.get(30, TimeUnit.SECONDS)).hasSize(49).containsOnly(Reply.ok("x"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ":;; *) echo $l;; esac; done",
        "printf half;; *) echo $l;; esac; done",
        "sleep 0.2;; *) echo $l;; esac; done | sed -u s/x/y/",
      })
  void missingReplyLineIsAnError(String program) {
    assertRefusesTheFirst(program, "wrote no line");
  }

  @Test
  void outputBeforeTheFirstCommandIsLogged() {
    ExecMachine machine = lines("sleep 0.1; echo welcome; while read -r l; do echo $l; done");
    assertThat(machine.apply(1, bytes("a"))).isEqualTo(Reply.ok("a"));
    assertThat(log).containsExactly("the program wrote 1 line without a command");
  }

  /// [io.raftctl.statemachine.ExternalMachine#awaitReady] is called before the time of a command
  /// begins.
  @Test
  void startIsNoPartOfTheFirstCommand(@TempDir Path folder) throws Exception {
    Path go = folder.resolve("go");
    ExecMachine machine =
        lines("echo started >&2; until [ -e " + go + " ]; do sleep 0.01; done; exec cat");
    FutureTask<Boolean> start = new FutureTask<>(machine::awaitReady, true);
    Thread.ofPlatform().daemon().start(start);
    Await.until("the program runs", () -> !log.isEmpty());
    assertThat(start.isDone()).isFalse();
    assertThat(machine.health().text()).isEqualTo("starting");
    Files.createFile(go);
    assertThat(start.get(1, TimeUnit.MINUTES)).isTrue();
    assertThat(machine.apply(1, bytes("a"))).isEqualTo(Reply.ok("a"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "printf '> '; while read -r l; do echo $l; printf '> '; done",
        PROMPTS_WITH_TWO_THREADS,
      })
  void promptIsNoPartOfAReply(String program) {
    ExecMachine machine = lines(program);
    assertThat(machine.apply(1, bytes("a"))).isEqualTo(Reply.ok("a"));
    assertThat(machine.apply(2, bytes("b"))).isEqualTo(Reply.ok("b"));
    assertThat(log).isEmpty();
  }

  @Test
  void programMustNotEndAfterItsReply() {
    ExecMachine machine = lines("while read -r l; do echo $l; [ $l = bye ] && exit; done");
    assertThat(machine.apply(1, bytes("a"))).isEqualTo(Reply.ok("a"));
    assertThatThrownBy(() -> machine.apply(2, bytes("bye")))
        .isInstanceOf(MachineLostException.class);
  }

  @Test
  void programThatCannotRunIsReportedAtTheStart() {
    assertThat(lines("nonsense --x").begin())
        .contains("'nonsense --x' cannot run", "exit code 127", "not found");
    assertThat(lines("python3 -c 'import nonsense'").begin()).contains("No module named");
    assertThat(log).isEmpty();

    ExecMachine machine = lines("echo $$ >&2; while read -r l; do echo $$; done");
    assertThat(machine.begin()).isNull();
    String process = machine.apply(1, bytes("a")).text();
    Await.until("its first line is logged", () -> !log.isEmpty());
    assertThat(log).containsExactly("program: " + process);
  }

  @Test
  void pausedProgramRepliesOnceItContinues() throws Exception {
    ExecMachine machine = lines("echo $$ >&2; while read -r l; do echo $l; done");
    assertThat(machine.apply(1, bytes("a"))).isEqualTo(Reply.ok("a"));
    Await.until("its process is known", () -> !log.isEmpty());
    String process = log.getFirst().replace("program: ", "");
    new ProcessBuilder("kill", "-STOP", process).start().waitFor();
    CompletableFuture<Reply> reply =
        CompletableFuture.supplyAsync(() -> machine.apply(2, bytes("b")));
    Await.until("it is silent", () -> machine.health().text().contains("no reply to entry 2"));
    assertThat(reply).isNotDone();
    new ProcessBuilder("kill", "-CONT", process).start().waitFor();
    assertThat(reply.get(10, TimeUnit.SECONDS)).isEqualTo(Reply.ok("b"));
  }

  @Test
  void commandAndReplyMayHaveAMegabyte() {
    String megabyte = "x".repeat(1 << 20);
    assertThat(lines("cat").apply(1, bytes(megabyte))).isEqualTo(Reply.ok(megabyte));
  }

  @Test
  void replyMustBeUtf8() {
    ExecMachine machine = lines("while read -r l; do printf '\\377\\n'; done");
    Reply reply = machine.apply(1, bytes("a"));
    assertThat(reply.ok()).isFalse();
    assertThat(reply.text()).contains("not UTF-8");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "hello | no JSON object: hello",
        "{} | no text in \"reply\"",
        "{\"reply\":\"a\",\"ok\":\"false\"} | \"ok\" is neither true nor false",
        "{\"reply\":\"\\ud800\"} | not valid Unicode",
      })
  void invalidAnswerIsANegativeReply(String answer, String expected) {
    Reply reply = answering(answer).apply(1, bytes("a"));
    assertThat(reply.ok()).isFalse();
    assertThat(reply.text()).contains(expected);
  }

  /// A node of release 0.1.0 gives the same reply.
  @Test
  void nullCountsAsAMissingField() {
    assertThat(answering("{\"reply\":\"a\",\"ok\":null}").apply(1, bytes("a")))
        .isEqualTo(Reply.ok("a"));
  }

  /// A program that gives the same answer to each command.
  private ExecMachine answering(String answer) {
    return machine(
        "read -r l; echo '{\"version\":1}'; while read -r l; do printf '%s\\n' '"
            + answer
            + "'; done",
        Protocol.JSONL);
  }

  @Test
  void stoppingEndsTheWaitForAHangingProgram() {
    ExecMachine machine = lines("while read -r l; do sleep 1000; done");
    FutureTask<Reply> reply = new FutureTask<>(() -> machine.apply(7, bytes("x")));
    Thread.ofPlatform().daemon().start(reply);
    Await.until("it is silent", () -> machine.health().text().contains("no reply to entry 7"));
    machine.health().reportSilence(log::add);
    machine.health().reportSilence(log::add);
    assertThat(log).hasSize(1);
    machine.close();
    assertThatThrownBy(() -> reply.get(1, TimeUnit.MINUTES))
        .hasCauseInstanceOf(MachineLostException.class);
  }

  @Test
  void longErrorOutputIsShortened() {
    ExecMachine machine = lines("yes oh | head -n 10000 >&2; while read -r l; do echo $l; done");
    machine.apply(1, bytes("x"));
    Await.until("it says so", () -> log.stream().anyMatch(line -> line.contains("too many lines")));
    assertThat(log.size()).isLessThan(200);
    assertThat(log.getFirst()).isEqualTo("program: oh");
  }

  @Test
  void documentedExampleWorks() throws IOException {
    ExecMachine machine =
        machine("python3 " + ShellWords.quote(COUNTERS.toString()), Protocol.JSONL);
    assertThat(machine.begin()).isNull(); // `apply` would restart a broken program forever.
    machine.termBegins(2);
    assertThat(machine.apply(5, bytes("add a 3"))).isEqualTo(Reply.ok("3"));
    assertThat(machine.apply(6, bytes("\n\"")).ok()).isFalse();
    assertThat(machine.apply(7, new byte[] {(byte) 0xff}).ok()).isFalse();
    assertThat(machine.readable()).isTrue();
    assertThat(machine.starting()).isFalse();
    assertThat(machine.query(bytes("get a"))).isEqualTo(Reply.ok("3"));
    assertThat(machine.query(bytes("get b"))).isEqualTo(Reply.no("not found"));

    assertThat(machine.savable()).isTrue();
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    machine.state().write(saved);
    ExecMachine other = machine("python3 " + ShellWords.quote(COUNTERS.toString()), Protocol.JSONL);
    StateMachine.State state = other.read(new ByteArrayInputStream(saved.toByteArray()));
    other.restore(state);
    assertThat(other.state()).isSameAs(state);
    assertThat(other.apply(8, bytes("add a 1"))).isEqualTo(Reply.ok("4"));
    assertThatThrownBy(() -> other.read(new ByteArrayInputStream(new byte[] {1, 0})))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("not written by a program");
  }

  @Test
  void invalidJsonIsReported() {
    ExecMachine machine = machine("while read -r l; do echo hello; done", Protocol.JSONL);
    assertThatThrownBy(machine::awaitReady)
        .isInstanceOf(MachineLostException.class)
        .hasMessage("its answer is no JSON object");
    assertThat(log).anyMatch(line -> line.contains("no JSON object: hello"));
    assertThat(machine.starting()).isTrue();
  }

  @Test
  void programKeepsItsStateAfterAnInvalidSnapshot() {
    String program =
        """
        n=0; while read -r l; do n=$((n+1))
          echo '{"version":1,"snapshots":true,"reply":"'$n'"}'; done
        """;
    ExecMachine machine = machine(program, Protocol.JSONL);
    assertThat(machine.apply(1, bytes("x"))).isEqualTo(Reply.ok("2"));
    assertThatThrownBy(machine::state)
        .isInstanceOf(NoStateException.class)
        .hasMessage("its answer has no text in \"state\"");
    assertThat(machine.apply(2, bytes("x"))).isEqualTo(Reply.ok("4"));
  }

  /// A process that is just ending has no input either.
  @Test
  void childWithoutInputBelongsToTheReplyWhileItsParentWaits() {
    ExecMachine machine =
        lines("cat | while read -r l; do echo 1; (exec sleep 0.3 <&-); echo 2; done");

    assertThat(machine.apply(1, bytes("a")).text()).contains("wrote 2 lines");
  }
}
