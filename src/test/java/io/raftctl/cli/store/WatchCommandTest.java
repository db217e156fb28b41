package io.raftctl.cli.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.testing.Await;
import io.raftctl.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `watch` against a node. A watch without an error does not end by itself, so the tests use a
/// command that fails, or close the output.
@Slow
class WatchCommandTest {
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

  private static long put(String key, String value) {
    return store
        .shell
        .run("put", key, value, "--if-revision", "0", "-o", "json")
        .json()
        .getLong("revision");
  }

  /// The watch begins with an old revision, and goes on with new ones.
  @Test
  void commandRunsForEachChange() throws Exception {
    long first = put("w/a", "one two");
    String script =
        "echo \"$RAFTCTL_WATCH_REVISION $RAFTCTL_WATCH_TYPE $RAFTCTL_WATCH_KEY"
            + " $RAFTCTL_WATCH_VALUE$RAFTCTL_WATCH_VALUE_BASE64\" >>log;"
            + " [ $RAFTCTL_WATCH_KEY != w/end ] || exit 3";
    Run[] run = new Run[1];
    Thread watch =
        Thread.ofVirtual()
            .start(() ->
                run[0] =
                    store.shell.run(
                        "watch", "w/", "--prefix", "--from", "" + first, "--", "sh", "-c", script));
    Await.until("the first change is there", () -> Files.exists(folder.resolve("log")));
    Files.write(folder.resolve("bytes"), new byte[] {0});
    store.shell.run("put", "w/b", "--file", "bytes");
    store.shell.run("put", "other", "x");
    store.shell.run("del", "w/a");
    put("w/end", "");
    watch.join();

    assertThat(Files.readString(folder.resolve("log")))
        .isEqualTo(
            "%d put w/a one two\n%d put w/b AA==\n%d delete w/a \n%d put w/end \n"
                .formatted(first, first + 1, first + 3, first + 4));
    assertThat(run[0])
        .isEqualTo(
            new Run(
                ExitCode.FAILED,
                "",
                "raftctl: the command failed with exit code 3 at revision %d; repeat this change"
                    .concat(" with --from %d\n")
                    .formatted(first + 4, first + 4)));
  }

  /// No variable could hold the value.
  @Test
  void commandReadsTheWholeValueFromItsInput() throws Exception {
    byte[] value = new byte[500_000];
    new Random(1).nextBytes(value);
    Files.write(folder.resolve("large"), value);
    Run put = store.shell.run("put", "l", "--file", "large", "-o", "json");
    store.shell.run("del", "l");
    String script =
        "cat >copy-$RAFTCTL_WATCH_TYPE; [ -z \"$RAFTCTL_WATCH_VALUE$RAFTCTL_WATCH_VALUE_BASE64\" ]"
            + " && [ $RAFTCTL_WATCH_TYPE = put ]";

    String first = "" + put.json().getLong("revision");
    assertThat(store.shell.run("watch", "l", "--from", first, "--", "sh", "-c", script).code())
        .isEqualTo(ExitCode.FAILED);
    assertThat(folder.resolve("copy-put")).hasBinaryContent(value);
    assertThat(folder.resolve("copy-delete")).isEmptyFile();
  }

  @Test
  void changesArePrinted() {
    long first = put("p/a", "one two");
    store.shell.run("del", "p/a");

    assertThat(store.shell.firstLines(2, "watch", "p/a", "--from", "" + first))
        .isEqualTo("%d put \"one two\"\n%d delete\n".formatted(first, first + 1));
    assertThat(store.shell.firstLines(1, "watch", "p/", "--prefix", "--from", "" + first))
        .isEqualTo("%d put p/a \"one two\"\n".formatted(first));
    assertThat(store.shell.firstLines(1, "watch", "p/a", "-o", "json", "--from", "" + first))
        .contains("\"type\":\"put\"", "\"value\":\"one two\"", "\"revision\":" + first);
  }

  @Test
  void compactedRevisionIsReported() {
    long first = put("c", "1");
    long second = put("d", "1");
    store.shell.run("compact", "" + second);

    assertThat(store.shell.run("watch", "c", "--from", "" + first))
        .isEqualTo(
            new Run(
                ExitCode.NEGATIVE,
                "",
                "raftctl: revision %d was compacted, so changes are missing; the oldest"
                    .concat(" revision is %d\n")
                    .formatted(first, second)));
  }

  @Test
  void errorAfterAnOutageNamesTheRevisionToContinueWith(@TempDir Path own) throws Exception {
    long revision;
    CompletableFuture<Run> watch;
    try (OneNodeStore lost = new OneNodeStore(own)) {
      revision =
          lost.shell
              .run("put", "k", "v", "--if-revision", "0", "-o", "json")
              .json()
              .getLong("revision");
      String[] words = {"watch", "k", "--from=" + revision, "--", "touch", own + "/seen"};
      watch =
          CompletableFuture.supplyAsync(() -> lost.shell.run(words), Thread::startVirtualThread);
      Await.until("the change is reported", () -> Files.exists(own.resolve("seen")));
    }

    assertThat(watch.join().code()).isEqualTo(ExitCode.UNAVAILABLE);
    assertThat(watch.join().err())
        .endsWith(
            "; try again; 'raftctl watch' continues with --from %d\n".formatted(revision + 1));
  }

  @Test
  void commandFollowsTwoDashes() {
    Run refused =
        new Run(
            ExitCode.USAGE, "", "raftctl: unexpected argument 'true'; put -- before a command\n");
    assertThat(new Shell(Map.of()).run("watch", "a", "true")).isEqualTo(refused);
    assertThat(new Shell(Map.of()).run("watch", "a", "true", "--", "false")).isEqualTo(refused);
    long first = put("m", "1");
    assertThat(store.shell.run("watch", "m", "--from", "" + first, "--", "/no/such/program").err())
        .isEqualTo(
            "raftctl: at revision %d: cannot run '/no/such/program': there is no such program;"
                .concat(" repeat this change with --from %d\n")
                .formatted(first, first));
  }
}
