package io.raftctl.cli.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.grack.nanojson.JsonWriter;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.child.CommandRun;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.store.OneNodeStore.End;
import io.raftctl.cli.terminal.Console;
import io.raftctl.client.ClientSession;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.client.store.Candidate;
import io.raftctl.client.store.StoreClient;
import io.raftctl.store.request.Bytes;
import io.raftctl.testing.Await;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `lock` and `elect` against a node. Each test has a lock of its own.
@Slow
class LockCommandTest {
  @TempDir private static Path folder;

  private static OneNodeStore store;

  @BeforeAll
  static void start() throws Exception {
    store = new OneNodeStore(folder);
  }

  @AfterAll
  static void stop() {
    store.close();
  }

  private static End lock(String... words) {
    return run(LockCommand::new, words);
  }

  private static End run(Function<IntConsumer, Subcommand> command, String... words) {
    return store.run(command, words);
  }

  private static CompletableFuture<End> start(Supplier<End> command) {
    return CompletableFuture.supplyAsync(command, Thread::startVirtualThread);
  }

  private static String file(String name) throws Exception {
    return Files.readString(folder.resolve(name)).strip();
  }

  private static void awaitFile(String name) {
    Await.until(name + " exists", () -> Files.exists(folder.resolve(name)));
  }

  @Test
  void exitCodeIsThatOfTheCommand() {
    assertThat(lock("a", "--", "sh", "-c", "exit 0")).isEqualTo(new End(0, ""));
    assertThat(lock("a", "--", "sh", "-c", "exit 77")).isEqualTo(new End(77, ""));
    assertThat(store.shell.run("get", "a/", "--prefix").out()).isEmpty();
  }

  @Test
  void busyLockHasItsOwnExitCode() {
    CompletableFuture<End> holder =
        start(() ->
            lock("busy", "--wait", "0s", "--", "sh", "-c", "mkfifo busy.fifo; read _ <busy.fifo"));
    awaitFile("busy.fifo");

    assertThat(lock("busy", "--wait", "0s", "--", "true").code()).isEqualTo(1);
    assertThat(lock("busy", "--wait", "0s", "-E", "75", "--", "true").code()).isEqualTo(75);
    assertThat(lock("busy", "--wait", "0", "-E", "0", "--", "false")).isEqualTo(new End(0, ""));

    assertThat(
            lock("other", "--wait", "12h", "--timeout", "1d", "--", "sh", "-c", "echo >busy.fifo")
                .code())
        .isZero();
    assertThat(holder.join().code()).isZero();
  }

  @Test
  void freeLockIsTakenHoweverShortTheWait() {
    assertThat(lock("free", "--wait", "1ms", "--", "true").code()).isZero();
  }

  /// The second command waits for the end of the first one, and gets a higher fencing token.
  @Test
  void oneCommandRunsAtATime() throws Exception {
    CompletableFuture<End> first =
        start(() ->
            lock(
                "b",
                "--",
                "sh",
                "-c",
                "echo $RAFTCTL_FENCE >b1; until [ -e b-go ]; do sleep 0.05; done; touch"
                    + " b1-end"));
    awaitFile("b1");
    assertThat(lock("b", "--wait", "300ms", "--", "touch", "b-never"))
        .isEqualTo(
            new End(1, "raftctl: the lock 'b' is not free; try again, or give a longer --wait\n"));
    CompletableFuture<End> second =
        start(() -> lock("b", "--", "sh", "-c", "[ -e b1-end ] && echo $RAFTCTL_FENCE >b2"));
    Await.until(
        "the second command waits",
        () -> store.shell.run("get", "b/", "--prefix", "--keys-only").out().lines().count() == 2);
    Files.createFile(folder.resolve("b-go"));

    assertThat(first.get()).isEqualTo(new End(0, ""));
    assertThat(second.get()).isEqualTo(new End(0, ""));
    assertThat(Long.parseLong(file("b2"))).isGreaterThan(Long.parseLong(file("b1")));
    assertThat(folder.resolve("b-never")).doesNotExist();
  }

  /// The lock is taken away while the command and its child run.
  @ParameterizedTest
  @CsvSource({"kill, 123", "signal:TERM, 7", "ignore, 0"})
  @LongRun
  void lostLockHasTheChosenEffect(String action, int code) throws Exception {
    String name = "c" + code;
    String script =
        "trap 'kill $!; exit 7' TERM; sleep 60 & echo $! >NAME; until [ -e NAME-go ]; do"
            + " sleep 0.05; done; kill $!";
    CompletableFuture<End> run =
        start(() ->
            lock(
                name,
                "--ttl",
                "2s",
                "--on-lost",
                action,
                "--",
                "sh",
                "-c",
                script.replace("NAME", name)));
    awaitFile(name);
    Await.until("the id of the child is known", () -> !file(name).isEmpty());
    ProcessHandle child = ProcessHandle.of(Long.parseLong(file(name))).orElseThrow();
    String key = store.shell.run("get", name + "/", "--prefix", "--keys-only").out().strip();
    store.shell.run("lease", "revoke", key.substring(key.indexOf('/') + 1));
    if (action.equals("ignore")) {
      long start = System.nanoTime();
      Await.until("the loss is noticed", () -> System.nanoTime() - start > 2_000_000_000L);
      assertThat(child.isAlive()).isTrue();
      Files.createFile(folder.resolve(name + "-go"));
    }

    assertThat(run.get()).isEqualTo(new End(code, "raftctl: the lock '" + name + "' was lost\n"));
    Await.until("the child has ended", () -> !child.isAlive());
  }

  /// The lease is so long that only the watch of the key can report these losses.
  @ParameterizedTest
  @ValueSource(strings = {"del KEY", "put KEY other", "lease revoke LEASE"})
  void holderLearnsOfTheLossAtOnce(String change) throws Exception {
    String name = "n" + change.split(" ")[0];
    String script = "touch " + name + "; sleep 600";
    CompletableFuture<End> run = start(() -> lock(name, "--ttl", "1h", "--", "sh", "-c", script));
    awaitFile(name);
    String key = keys(name + "/").getFirst();
    String lease = key.substring(name.length() + 1);
    store.shell.run(change.replace("KEY", key).replace("LEASE", lease).split(" "));

    assertThat(run.get()).isEqualTo(new End(123, "raftctl: the lock '" + name + "' was lost\n"));
  }

  /// A node that is cut off from the others reports no changes.
  @Test
  void lossIsNoticedWithoutAWatch() throws Exception {
    String address = "http://" + store.address();
    CountDownLatch watching = new CountDownLatch(1);
    try (HttpClient http = HttpClient.newHttpClient();
        ScriptedNode node =
            ScriptedNode.start(request -> {
              if (request.target().endsWith("/watch")) {
                watching.countDown();
              }
              return forward(http, address, request);
            })) {
      String endpoint = node.endpoint().toString();
      CompletableFuture<End> run =
          start(() ->
              lock("o", "-e", endpoint, "--timeout", "10m", "--ttl", "3s", "--", "sleep", "600"));
      watching.await();
      store.shell.run("del", "o/", "--prefix");

      assertThat(run.get()).isEqualTo(new End(123, "raftctl: the lock 'o' was lost\n"));
    }
  }

  /// After a restore, a waiting host learns at the same time that its watch is compacted and that
  /// its lease is gone.
  @Test
  @LongRun
  void hostStandsAgainIfItsWatchIsCompactedAfterItsLeaseHasEnded() throws Exception {
    String address = "http://" + store.address();
    String leader = putKeyOfACandidate("s");
    CountDownLatch watching = new CountDownLatch(1);
    CompletableFuture<Void> lost = new CompletableFuture<>();
    try (HttpClient http = HttpClient.newHttpClient();
        ScriptedNode node =
            ScriptedNode.start(request -> {
              if (request.target().endsWith("/watch") && watching.getCount() > 0) {
                watching.countDown();
                lost.join();
                return new Reply.Json(
                    200, "{\"result\":{\"canceled\":true,\"compact_revision\":\"9999\"}}\n");
              }
              if (request.target().endsWith("/keepalive") && !lost.isDone()) {
                return new Reply.Close();
              }
              return forward(http, address, request);
            })) {
      String[] words = {
        "s",
        "-e",
        node.endpoint().toString(),
        "--ttl",
        "2s",
        "--timeout",
        "10s",
        "--",
        "sh",
        "-c",
        "exit 8"
      };
      CompletableFuture<End> run = start(() -> run(ElectCommand::new, words));
      watching.await();
      Await.until("the lease has ended", () -> keys("s/").equals(List.of(leader)));
      store.shell.run("del", leader);
      lost.complete(null);

      assertThat(run.get()).isEqualTo(new End(8, ""));
    }
  }

  /// A leader of etcd's clients may announce another value with its own lease.
  @Test
  void newValueAndCompactionDoNotEndTheLock() throws Exception {
    String script = "touch p; until [ -e p-go ]; do sleep 0.05; done";
    CompletableFuture<End> run = start(() -> lock("p", "--", "sh", "-c", script));
    awaitFile("p");
    String key = keys("p/").getFirst();
    store.shell.run("put", key, "other", "--lease", key.substring(2));
    String written = store.shell.run("put", "p-other", "1", "--if-absent", "-o", "json").out();
    String revision = written.replaceAll("(?s).*\"revision\":([0-9]+).*", "$1");
    assertThat(store.shell.run("compact", revision).code()).isEqualTo(ExitCode.DONE);
    assertThat(lock("p", "--wait", "300ms", "--", "true").code()).isEqualTo(1);
    Files.createFile(folder.resolve("p-go"));

    assertThat(run.get()).isEqualTo(new End(0, ""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"kill", "signal:TERM"})
  void leaderThatLosesItsKeyStandsAgain(String action) throws Exception {
    String name = "q" + action.length();
    String script = "[ ! -e NAME ] || exit 9; touch NAME; exec sleep 600".replace("NAME", name);
    CompletableFuture<End> run =
        start(() ->
            run(
                ElectCommand::new,
                name,
                "--ttl",
                "1h",
                "--on-lost",
                action,
                "--",
                "sh",
                "-c",
                script));
    awaitFile(name);
    String lease = keys(name + "/").getFirst().substring(name.length() + 1);
    store.shell.run("del", name + "/", "--prefix");

    assertThat(run.get())
        .isEqualTo(new End(9, "raftctl: this host no longer leads '" + name + "'\n"));
    assertThat(store.shell.run("lease", "ls").out()).as("the lost lease").doesNotContain(lease);
  }

  @Test
  void lockEndsWithTheCommandAndLeavesItsBackgroundAlone() throws Exception {
    assertThat(lock("r", "--", "sh", "-c", "sleep 60 >/dev/null 2>&1 & echo $! >r"))
        .isEqualTo(new End(0, ""));
    ProcessHandle child = ProcessHandle.of(Long.parseLong(file("r"))).orElseThrow();

    assertThat(lock("r", "--wait", "1ms", "--", "true")).isEqualTo(new End(0, ""));
    assertThat(child.info().command()).as("it still runs").isPresent();
    child.destroy();
  }

  /// The lease is renewed in time, but the answer comes only after the command got its signal. The
  /// command ends a little later, when the client knows the answer.
  @Test
  void lossIsReportedEvenIfALateAnswerRenewsTheLease() throws Exception {
    String address = "http://" + store.address();
    String script =
        "trap 'touch m-lost; sleep 0.2; exit 7' TERM; touch m; while :; do sleep 0.05; done";
    try (HttpClient http = HttpClient.newHttpClient();
        ScriptedNode node =
            ScriptedNode.start(request -> {
              Reply reply = forward(http, address, request);
              if (request.target().endsWith("/lease/keepalive")) {
                awaitFile("m-lost");
              }
              return reply;
            })) {
      String[] words = {"m", "-e", node.endpoint().toString(), "--ttl", "2s"};
      String[] command = {"--on-lost", "signal:TERM", "--", "sh", "-c", script};
      assertThat(lock(Stream.of(words, command).flatMap(Stream::of).toArray(String[]::new)))
          .isEqualTo(new End(7, "raftctl: the lock 'm' was lost\n"));
    }
  }

  /// Passes all requests on, except watches.
  private static Reply forward(HttpClient http, String address, ScriptedNode.Request request) {
    if (request.target().endsWith("/watch")) {
      return new Reply.Close();
    }
    String[] target = request.target().split(" ");
    HttpRequest copy =
        HttpRequest.newBuilder(URI.create(address + target[1]))
            .method(target[0], BodyPublishers.ofString(JsonWriter.string(request.body())))
            .build();
    try {
      HttpResponse<String> response = http.send(copy, BodyHandlers.ofString());
      return new Reply.Json(response.statusCode(), response.body());
    } catch (IOException | InterruptedException e) {
      return new Reply.Close();
    }
  }

  /// The parent of the daemon has ended, so the daemon is no longer a descendant of the command.
  @Test
  void lostLockEndsAProcessInTheBackground() throws Exception {
    String script = "(setsid sleep 60 & echo $! >daemon); touch g; sleep 60";
    CompletableFuture<End> run =
        start(() -> lock("g", "-o", "json", "--ttl", "2s", "--", "sh", "-c", script));
    awaitFile("g");
    ProcessHandle daemon = ProcessHandle.of(Long.parseLong(file("daemon"))).orElseThrow();
    store.shell.run("lease", "revoke", keys("g/").getFirst().substring(2));

    String error = "{\"code\":\"lost\",\"message\":\"the lock 'g' was lost\",\"hint\":\"\"}\n";
    assertThat(run.get()).isEqualTo(new End(123, error));
    Await.until("the daemon has ended", () -> !daemon.isAlive());
  }

  /// Another host may get the lock when the lease ends, so the command must end before that.
  @Test
  void silentClusterEndsTheCommand(@TempDir Path other) throws Exception {
    CompletableFuture<End> run =
        beforeAnOutage(
            other,
            () -> {
              var holder =
                  start(() -> lock("d", "--ttl", "2s", "--", "sh", "-c", "touch d; sleep 60"));
              Await.until("the command runs", () -> Files.exists(other.resolve("d")));
              return holder;
            });
    assertThat(run.get()).isEqualTo(new End(123, "raftctl: the lock 'd' was lost\n"));
  }

  @Test
  void silentClusterEndsTheWait(@TempDir Path other) throws Exception {
    CompletableFuture<End> run =
        beforeAnOutage(
            other,
            () -> {
              putKeyOfACandidate("m");
              var waiter = start(() -> lock("m", "--ttl", "2s", "--timeout", "3s", "--", "true"));
              Await.until("the command waits", () -> keys("m/").size() == 2);
              return waiter;
            });
    assertThatThrownBy(run::get).rootCause().hasMessageContaining("so nothing was run");
  }

  /// Runs the steps against a node of their own, and then stops that node.
  private static <T> T beforeAnOutage(Path data, Supplier<T> steps) throws Exception {
    OneNodeStore shared = store;
    try (OneNodeStore own = new OneNodeStore(data)) {
      store = own;
      return steps.get();
    } finally {
      store = shared;
    }
  }

  /// The key of the leader is older than that of the host.
  @Test
  void hostThatLosesItsLeaseWhileItWaitsStandsAgain() throws Exception {
    String leader = putKeyOfACandidate("f");
    String script = "echo $RAFTCTL_LOCK_KEY >f; exit 8";
    CompletableFuture<End> waiting =
        start(() -> run(ElectCommand::new, "f", "--", "sh", "-c", script));
    Await.until("the host stands", () -> keys("f/").size() == 2);
    String key = keys("f/").stream().filter(it -> !it.equals(leader)).findFirst().orElseThrow();
    store.shell.run("lease", "revoke", key.substring(2));
    store.shell.run("del", leader);

    assertThat(waiting.get()).isEqualTo(new End(8, ""));
    assertThat(file("f")).as("the key of the new candidacy").startsWith("f/").isNotEqualTo(key);
  }

  /// Creates the key of a client of etcd, and returns it.
  private static String putKeyOfACandidate(String name) {
    String lease = store.shell.run("lease", "grant", "60s").out().strip();
    String key = name + "/" + lease.replaceFirst("^0+", "");
    assertThat(store.shell.run("put", key, "x", "--lease", lease).code()).isEqualTo(ExitCode.DONE);
    return key;
  }

  /// A backup may keep its settings below the name of its lock.
  @Test
  void onlyKeysOfCandidatesHoldTheLock() {
    store.shell.run("put", "i/last", "1");
    String inner = putKeyOfACandidate("i/j");
    assertThat(lock("i", "--wait", "1ms", "--", "true")).isEqualTo(new End(0, ""));
    assertThat(lock("i/j", "--wait", "1ms", "--", "true").code()).as(inner).isEqualTo(1);
  }

  /// A signal to raftctl ends the shell at once, but the program that it runs cleans up first.
  @Test
  @LongRun
  void lockIsHeldUntilAllProcessesOfTheCommandHaveEnded() throws Exception {
    Console console = store.console(new ByteArrayOutputStream());
    Endpoints endpoints = Endpoints.find(List.of(), console.env(), folder);
    StoreClient client =
        new StoreClient(new ClusterClient(endpoints, Duration.ofSeconds(10), new ClientSession()));
    Candidate candidate = new Candidate("k", Bytes.EMPTY, Duration.ofSeconds(10), client);
    CommandGuard guard = new CommandGuard(OnLost.KILLING, CommandRun.GRACE);
    GuardedCommand guarded = new GuardedCommand(candidate, guard);
    String program =
        "exec 2>/dev/null; trap 'sleep 0.5; touch k-clean; exit' TERM; touch k;"
            + " while :; do sleep 0.05; done";
    guarded.command.start(
        List.of("sh", "-c", "sh -c \"$PROGRAM\"; true"), Map.of("PROGRAM", program), console);
    awaitFile("k");
    CompletableFuture<Void> hook = CompletableFuture.runAsync(guarded.command::end);
    guarded.leaveAtExit();

    assertThat(folder.resolve("k-clean")).exists();
    assertThat(keys("k/")).isEmpty();
    hook.get();
    guarded.close(); // Removes its shutdown hook.
    guard.close();
  }

  /// `lock` uses this exit code for a lost lock.
  @Test
  void exitCode123OfAnElectedCommandIsItsOwn() {
    String script = "[ ! -e h ] || exit 9; touch h; exit 123";
    assertThat(run(ElectCommand::new, "h", "--", "sh", "-c", script)).isEqualTo(new End(123, ""));
  }

  private static List<String> keys(String prefix) {
    return store.shell.run("get", prefix, "--prefix", "--keys-only").out().lines().toList();
  }

  @Test
  void leaderIsObserved() throws Exception {
    CompletableFuture<End> leader =
        start(() ->
            run(
                ElectCommand::new,
                "e",
                "--value",
                "host-1",
                "--",
                "sh",
                "-c",
                "touch e1; until [ -e e-go ]; do sleep 0.05; done; exit 5"));
    awaitFile("e1");

    assertThat(store.shell.firstLines(1, "elect", "e", "--observe")).isEqualTo("host-1\n");
    String check =
        "[ \"$RAFTCTL_LEADER $(cat)\" = 'host-1 host-1' ] && [ \"$RAFTCTL_FENCE\" -gt 0 ] && exit"
            + " 4";
    assertThatThrownBy(() -> run(ElectCommand::new, "e", "--observe", "--", "sh", "-c", check))
        .rootCause()
        .hasMessageContaining("the command failed with exit code 4 after an election");
    Files.createFile(folder.resolve("e-go"));
    assertThat(leader.get()).isEqualTo(new End(5, ""));
  }
}
