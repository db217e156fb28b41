package io.raftctl.cli.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.client.Endpoints;
import io.raftctl.testing.Await;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// First guesses, and the commands that scripts coordinate with. Each test has keys of its own.
@Slow
class ScriptCommandsTest {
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

  private static Run run(String line) {
    return store.shell.run(line.split(" "));
  }

  private static Run done(String out) {
    return new Run(ExitCode.DONE, out, "");
  }

  private static <T> CompletableFuture<T> inBackground(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, Thread::startVirtualThread);
  }

  @Test
  void patternInPlaceOfAPrefixIsExplained() {
    assertThat(run("keys none/*").err()).contains("not as a pattern", "'raftctl keys none/'");
  }

  @Test
  void textThatIsNoCommandIsReportedWithItsIndex() {
    long index = run("submit hello -o json").json().getLong("index");

    Run set = run("submit set x 1");

    assertThat(set.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(set.out()).startsWith("not understood: the store has no command 'set'");
    assertThat(set.err()).endsWith("did you mean 'put x 1'?\n");
    assertThat(Long.parseLong(set.err().replaceAll("(?s).*is in the log at index (\\d+).*", "$1")))
        .isGreaterThan(index);
  }

  @Test
  void obviousSpellingsWork() {
    String port = store.shell.env().get(Endpoints.VARIABLE).replaceFirst(".*:", ":");

    assertThat(run("-e " + port + " --timeout=9s put o 1 --ttl 1d")).isEqualTo(done("OK\n"));
    assertThat(run("-o json get o").json()).containsEntry("value", "1");
    assertThat(run("member list")).isEqualTo(run("member ls"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"put k -hx7Qz", "put k -h", "cas k a --help", "submit put k -h", "lock k df -h"})
  void argumentThatLooksLikeTheHelpIsNoSuccess(String line) {
    assertThat(run(line)).extracting(Run::code, Run::out).containsExactly(ExitCode.USAGE, "");
  }

  @Test
  void bytesComeBackExactly() {
    for (String value : List.of("text", "text\r\n")) {
      assertThat(store.shell.reading(value).run("put", "raw", "--file", "-"))
          .isEqualTo(done("OK\n"));
      assertThat(run("get raw --raw")).isEqualTo(done(value));
    }
    assertThat(run("put raw --file -").err()).contains("standard input is empty");
  }

  @Test
  void streamWarnsOnceOfEachPitfall() {
    Run run =
        store
            .shell
            .reading("put w a\nput w b # note\nput w c # note\nput w 'd e'\n")
            .run("submit", "-");

    assertThat(run.out()).isEqualTo("OK\n".repeat(4));
    assertThat(run.err().lines())
        .satisfiesExactly(
            line -> assertThat(line).contains("line 2: the text from # on"),
            line -> assertThat(line).contains("line 4: the single quotes"));
  }

  @Test
  void streamStopsBeforeALineWithOptions() {
    Run run = store.shell.reading("put v a\nput v b --if-absent\nput v c\n").run("submit", "-");

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("line 2", "the options would become part of the value");
    assertThat(run("get v")).isEqualTo(done("a\n"));
  }

  @Test
  void counterExpiresAlthoughItIsIncremented() {
    assertThat(run("incr hits --ttl 2s")).isEqualTo(done("1\n"));

    Await.until("a new window begins", () -> run("incr hits --ttl 1h").out().equals("1\n"));
  }

  @Test
  void ttlShowsTheSecondsThatAreLeft() {
    run("put brief 1 --ttl 1h");
    run("put lasting 1");

    assertThat(Long.parseLong(run("ttl brief").out().strip())).isBetween(3000L, 3600L);
    assertThat(run("ttl brief -o json").json()).containsEntry("ttlSeconds", 3600);
    assertThat(run("ttl lasting -o json").error()).containsEntry("code", "no-ttl");
    assertThat(run("ttl absent -o json").error()).containsEntry("code", "not-found");
  }

  @Test
  void waitEndsWithTheValueOrWithItsTime() {
    assertThat(run("get state --wait 100ms").code()).isEqualTo(ExitCode.NEGATIVE);
    CompletableFuture<Run> ready = inBackground(() -> run("get state --value ready --wait 2h"));
    run("put state starting");
    assertThat(run("get state --wait 0s")).isEqualTo(done("starting\n"));
    assertThat(run("get state --value ready --wait 100ms").err())
        .contains("with the value 'ready'");
    assertThat(ready).isNotDone();

    run("put state ready");

    assertThat(ready.join()).isEqualTo(done("ready\n"));
  }

  @Test
  void eachJobGoesToOneOfTheWaitingWorkers() {
    List<String> jobs = IntStream.range(0, 8).mapToObj(String::valueOf).toList();
    var workers =
        jobs.stream()
            .map(_ -> inBackground(() -> run("get q/ --prefix --take --raw --wait 1m")))
            .toList();

    jobs.forEach(job -> run("put q/" + job + " " + job));

    assertThat(workers.stream().map(worker -> worker.join().out()))
        .containsExactlyInAnyOrderElementsOf(jobs);
    assertThat(run("get q/ --prefix --take").code()).isEqualTo(ExitCode.NEGATIVE);
  }

  @Test
  void watchBeginsWithTheValuesAndRunsOnceForATransaction() throws IOException {
    run("put c/a 1");
    CompletableFuture<Run> watch =
        inBackground(() ->
            store.shell.run(
                "watch",
                "c/",
                "--prefix",
                "--initial",
                "--batch",
                "--",
                "sh",
                "-c",
                "grep -c put >>counts"));
    Await.until("the command has run", () -> Files.exists(folder.resolve("counts")));

    store.shell.reading("a=2\nb=2\nc=2\n").run("import", "--prefix", "c/");
    run("del c/ --prefix");

    assertThat(watch.join().err()).contains("the command failed");
    assertThat(Files.readString(folder.resolve("counts"))).isEqualTo("1\n3\n0\n");
  }

  @Test
  void promptOpensForAnyEndpoint() throws IOException {
    Files.writeString(folder.resolve("note"), "at home");
    Shell shell = new Shell(Map.of("HOME", folder.toString()));
    String endpoint = store.shell.env().get(Endpoints.VARIABLE);

    assertThat(
            shell.reading("put ~/k --file ~/note\nkeys ~\nat leader get ~/k\n").run("-e", endpoint))
        .isEqualTo(done("OK\n~/k\nat home\n"));
    assertThat(shell.reading("kill 1\n").run("-e", endpoint).err())
        .contains("only at the prompt of");
    assertThat(shell.reading("put j {\"a\":1}\n").run("-e", endpoint).err())
        .contains("single quotes");
    assertThat(shell.reading("help\n").run("-e", endpoint).out())
        .contains("partition")
        .doesNotContain("kill");
  }
}
