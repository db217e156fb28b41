package io.raftctl.cli.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends signals to `lock`. None of them may leave its command running without the lock.
@EnabledOnOs(OS.LINUX)
@EndToEnd
class LockSignalsEndToEndTest {
  private static final String SCRIPT =
      """
      for signal in USR1 USR2 ALRM; do trap "touch $signal" $signal; done
      sleep 600 & echo $$ $! >started; mv started pids
      while :; do wait; done
      """;

  @TempDir private static Path data;
  private static OneNodeStore store;

  @TempDir private Path folder;
  private Process lock;

  /// The process ids of the command and of its child.
  private List<String> command = List.of();

  @BeforeAll
  static void start() throws Exception {
    store = new OneNodeStore(data);
  }

  @AfterAll
  static void stop() {
    store.close();
  }

  @AfterEach
  void killAll() {
    lock.destroyForcibly();
    command.forEach(
        pid -> ProcessHandle.of(Long.parseLong(pid)).ifPresent(ProcessHandle::destroyForcibly));
  }

  private void lock(String ttl) throws Exception {
    start(Launcher.PATH, "lock", name(), "--ttl", ttl, "--", "sh", "-c", SCRIPT);
  }

  private void start(String... words) throws Exception {
    lock =
        Order.of(folder, words)
            .with(Launcher.environment())
            .with("RAFTCTL_ENDPOINTS", store.address().toString())
            .start(folder.resolve("out"), folder.resolve("err"));
    Await.until("the command runs", () -> Files.exists(folder.resolve("pids")));
    command = List.of(Files.readString(folder.resolve("pids")).strip().split(" "));
  }

  private String name() {
    return folder.getFileName().toString();
  }

  private boolean isHeld() {
    return !store.shell.run("get", name() + "/", "--prefix").out().isEmpty();
  }

  /// The letters for the states of processes. A process that has ended has `Z`.
  private static String states(Stream<String> pids) {
    return String.join("", pids.map(LockSignalsEndToEndTest::state).toList());
  }

  private static String state(String pid) {
    try {
      String stat = Files.readString(Path.of("/proc", pid, "stat"));
      return stat.substring(stat.lastIndexOf(')') + 2).substring(0, 1);
    } catch (IOException e) {
      return "Z";
    }
  }

  private void awaitCommand(String states) {
    Await.until("the command is " + states, () -> states(command.stream()).equals(states));
  }

  private void suspend() throws Exception {
    NodeProcesses.signal(lock.pid(), "TSTP");
    Await.until("raftctl is stopped", () -> state(String.valueOf(lock.pid())).equals("T"));
    awaitCommand("TT");
  }

  @Test
  void userSignalsAreForTheCommand() throws Exception {
    lock("1h");
    for (String signal : List.of("USR1", "USR2", "ALRM")) {
      NodeProcesses.signal(lock.pid(), signal);
      Await.until("the command has got " + signal, () -> Files.exists(folder.resolve(signal)));
    }
    assertThat(isHeld()).isTrue();

    NodeProcesses.signal(lock.pid(), "TERM");
    assertThat(lock.waitFor()).isEqualTo(143);
    assertThat(states(command.stream())).isEqualTo("ZZ");
    assertThat(isHeld()).isFalse();
    assertThat(folder.resolve("err")).isEmptyFile();
  }

  @Test
  @LongRun
  void cleanupMayTakeLongerThanTheUsualGracePeriod() throws Exception {
    String script = "trap 'sleep 6; touch clean; exit' TERM; " + SCRIPT;
    start(
        Launcher.PATH,
        "--timeout",
        "1m",
        "lock",
        name(),
        "--grace",
        "1h",
        "--",
        "sh",
        "-c",
        script);

    NodeProcesses.signal(lock.pid(), "TERM");

    assertThat(lock.waitFor()).isEqualTo(143);
    assertThat(folder.resolve("clean")).exists();
  }

  /// The cleanup waits for a child, which a second signal would end. The process in the background
  /// ignores SIGINT, so raftctl has to end it.
  @ParameterizedTest
  @ValueSource(strings = {"TERM", "INT"})
  @LongRun
  void signalToTheWholeGroupIsNotRepeated(String signal) throws Exception {
    String script =
        """
        trap 'sleep 1 && touch clean; exit' INT TERM
        sh -c 'trap "touch asked; exit" TERM; echo $PPID $$ >started; mv started pids
          while :; do sleep 0.05; done' &
        wait
        """;
    start("setsid", Launcher.PATH, "lock", name(), "--", "sh", "-c", script);
    Order.of(folder, "sh", "-c", "kill -s " + signal + " -- -" + lock.pid()).run().assertExit(0);

    assertThat(lock.waitFor()).isEqualTo(signal.equals("INT") ? 130 : 143);
    assertThat(folder.resolve("clean")).exists();
    assertThat(folder.resolve("asked")).exists();
    assertThat(isHeld()).isFalse();
  }

  /// The signal ends the outer shell at once, often before raftctl has noticed the signal.
  @Test
  @LongRun
  void lockOutlastsTheCleanupOfAChild() throws Exception {
    String child =
        "trap 'sleep 1; touch clean; exit' TERM; echo $$ >started; mv started pids; sleep 600 &"
            + " wait";
    start("setsid", Launcher.PATH, "lock", name(), "--", "sh", "-c", "sh -c \"$0\"; true", child);
    Order.of(folder, "sh", "-c", "kill -s TERM -- -" + lock.pid()).run().assertExit(0);

    Await.until("the lock is free", () -> !isHeld());
    assertThat(folder.resolve("clean")).exists();
  }

  /// 40 is a real-time signal, which Java cannot catch.
  @ParameterizedTest
  @ValueSource(strings = {"KILL", "40"})
  @LongRun
  void commandEndsIfRaftctlDies(String signal) throws Exception {
    lock("1h");
    NodeProcesses.signal(lock.pid(), signal);

    awaitCommand("ZZ");
    assertThat(isHeld()).as("the lock outlasts the command").isTrue();
  }

  @Test
  @LongRun
  void commandIsStoppedAndContinuedWithRaftctl() throws Exception {
    lock("1h");
    suspend();
    NodeProcesses.signal(lock.pid(), "CONT");

    awaitCommand("SS");
    assertThat(isHeld()).isTrue();
  }

  @Test
  @LongRun
  void commandIsKilledIfTheLockEndsDuringAStop() throws Exception {
    lock("3s");
    suspend();
    Await.until("the lease has ended", () -> !isHeld());
    assertThat(states(command.stream())).isEqualTo("TT");
    NodeProcesses.signal(lock.pid(), "CONT");

    assertThat(lock.waitFor()).isEqualTo(123);
    awaitCommand("ZZ");
  }
}
