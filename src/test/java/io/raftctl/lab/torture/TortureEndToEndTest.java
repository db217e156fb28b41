package io.raftctl.lab.torture;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import io.raftctl.testing.Await;
import io.raftctl.testing.Depth;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `raftctl torture` on real processes. Only long runs inject faults.
@Timeout(900)
@EndToEnd
class TortureEndToEndTest {
  private static final List<String> FAULTS =
      List.of("kill", "restart", "membership", "pause", "partition", "disk", "clock");

  /// A run with all faults keeps two processors busy for 100 seconds, and shares them with other
  /// tests.
  private static final Duration RUN_MAX = Duration.ofMinutes(12);

  private static final int RATE = Depth.count(80, 500);

  @TempDir private Path folder;

  private Order order(String... arguments) {
    return new NodeProcesses(folder, List.of())
        .command(
            Stream.concat(Stream.of(arguments), Stream.of("--rate=" + RATE)).toArray(String[]::new))
        .with("XDG_STATE_HOME", folder.resolve("state").toString());
  }

  private ProcessRun torture(String... arguments) throws Exception {
    return order(arguments).run(RUN_MAX);
  }

  private ProcessRun inProcess(String... arguments) throws Exception {
    return new NodeProcesses(folder, List.of()).run(arguments);
  }

  @Test
  @Soak
  void eachFaultHasAnEffectAndBreaksNothing() throws Exception {
    ProcessRun run =
        torture(
            ("torture --rounds %d --nemesis %s -n 3 --seed 1 --workload bank -o json"
                    + " --history h.jsonl --report page.html"
                    + (Depth.IS_FULL ? " --tls" : ""))
                .formatted(FAULTS.size(), String.join(",", FAULTS))
                .split(" "));
    assertThat(run.exit()).as(run.out() + run.err()).isZero();
    assertThat(run.err()).isEmpty();
    JsonObject json = JsonParser.object().from(run.out());
    assertThat(json.getLong("seed")).isEqualTo(1);
    assertThat(json.isNull("violation")).isTrue();
    assertThat(json.getArray("rounds"))
        .hasSameSizeAs(FAULTS)
        .allSatisfy(round -> {
          assertThat(((JsonObject) round).getLong("effects")).isPositive();
          assertThat(((JsonObject) round).getLong("acknowledged")).isGreaterThan(40);
          assertThat(((JsonObject) round).getLong("operations")).isGreaterThan(10);
        })
        .extracting(round -> ((JsonObject) round).getString("nemesis"))
        .containsExactlyInAnyOrderElementsOf(FAULTS);
    try (Stream<Path> left = Files.list(folder)) {
      assertThat(left.map(path -> path.getFileName().toString()))
          .containsOnly("state", "h.jsonl", "page.html");
    }
    assertThat(read("page.html"))
        .contains("Torture, seed 1", "No acknowledged write was lost")
        .contains("\"message\":\"entries\"", "\"what\":\"crashes\"", "Fault: killed ")
        .containsOnlyOnce("href=")
        .contains("<link rel=\"icon\" href=\"data:,\">")
        .doesNotContain("src=", "@DATA@");
    ProcessRun explained = inProcess("explain", "leader", "--from", "page.html");
    assertThat(explained.out()).as(explained.err()).containsPattern("Node [0-9]+: leader in term");
    assertThat(read("h.jsonl")).contains("\"f\":\"cas\"", "{\"fault\":\"");
    assertThat(json.getLong("operations"))
        .isEqualTo(read("h.jsonl").lines().filter(it -> it.contains("\"f\":")).count());
    ProcessRun check = inProcess("check", "h.jsonl");
    assertThat(check.out()).startsWith("linearizable: ");
    check.assertExit(0);
  }

  @ParameterizedTest
  @CsvSource({"lock, --nodes=3", "append, --nodes=2 --tls"})
  @LongRun
  void historyOfAWorkloadIsLinearizable(String workload, String cluster) throws Exception {
    ProcessRun run =
        torture(
            "torture --rounds 1 --nemesis partition --history h.jsonl --workload %s %s"
                .formatted(workload, cluster)
                .split(" "));
    assertThat(run.exit()).as(run.out() + run.err()).isZero();
    assertThat(run.out()).contains(" of the " + workload + " workload: linearizable");
    assertThat(read("h.jsonl")).hasLineCount((int) read("h.jsonl").lines().distinct().count());
    ProcessRun check = inProcess("check", "h.jsonl");
    assertThat(check.out()).startsWith("linearizable: ");
    check.assertExit(0);
  }

  /// Another client deletes the lists.
  @Test
  @Soak
  void deletedListIsFound() throws Exception {
    Process torture =
        start("torture", "--nemesis", "clock", "-n", "1", "--seed", "3", "--workload", "append");
    try {
      awaitRound();
      StringBuilder deletions = new StringBuilder();
      for (int round = 2; round < 40; round++) {
        deletions.append("del torture-%d-list1\n".formatted(round));
      }
      Await.until(
          "it is found",
          () -> {
            new NodeProcesses(directory(), List.of()).submit(deletions.toString());
            return !torture.isAlive();
          });
      assertThat(torture.exitValue()).as(read("err")).isEqualTo(1);
      assertThat(read("err"))
          .hasLineCount(1)
          .containsPattern("round [0-9]+: no order of the operations on torture-[0-9]+-list1 ")
          .contains("history.html");
    } finally {
      torture.destroyForcibly();
    }
  }

  /// Another client writes to the keys first, so the workload reads a foreign value.
  @Test
  @LongRun
  void foreignWriteIsFoundAndDrawn() throws Exception {
    Process torture =
        start("torture", "--nemesis", "clock", "-n", "1", "--seed", "3", "--report", "page.html");
    try {
      awaitRound();
      StringBuilder foreign = new StringBuilder();
      // Rounds 2 and 3 may already have written their keys.
      for (int round = 4; round < 40; round++) {
        for (int key = 1; key <= 3; key++) {
          foreign.append("put torture-%d-rw%d foreign\n".formatted(round, key));
        }
      }
      ProcessRun submitted = new NodeProcesses(directory(), List.of()).submit(foreign.toString());
      submitted.assertExit(0);
      assertThat(torture.waitFor(90, TimeUnit.SECONDS)).isTrue();
      assertThat(torture.exitValue()).as(read("err")).isEqualTo(1);
      assertThat(read("err"))
          .hasLineCount(1)
          .containsPattern(
              "round [0-9]+: no order of the operations on torture-[0-9]+-rw[1-3] explains")
          .contains("history.html", "raftctl torture --seed 3 --nodes 1 --nemesis clock");
      assertThat(directory().resolve("history.html")).exists();
      assertThat(read("page.html")).contains("is not linearizable", "Unexplained answer");
      ProcessRun check = inProcess("check", directory().resolve("history.jsonl").toString());
      check.assertExit(1);
    } finally {
      torture.destroyForcibly();
    }
  }

  @Test
  void unwritableFileIsReportedBeforeTheRun() throws Exception {
    ProcessRun run = inProcess("torture", "--history", "no/such/folder/h.jsonl");
    run.assertExit(6);
    assertThat(run.err()).hasLineCount(1).contains("no/such/folder/h.jsonl");
    ProcessRun page = inProcess("torture", "--report", "no/such/folder/p.html");
    page.assertExit(6);
    assertThat(page.err()).hasLineCount(1).contains("no/such/folder/p.html");
  }

  @Test
  void invalidOptionsAreRefused() throws Exception {
    ProcessRun run = inProcess("torture", "--nemesis", "kill,flood");
    run.assertExit(2);
    assertThat(run.out()).isEmpty();
    assertThat(run.err())
        .hasLineCount(1)
        .contains(
            "unknown --nemesis 'flood'; choose from kill, pause, partition, disk, clock,"
                + " restart, membership");
    ProcessRun workload = inProcess("torture", "--workload", "flood");
    workload.assertExit(2);
    assertThat(workload.err())
        .hasLineCount(1)
        .contains(
            "unknown --workload 'flood'; choose from register, append, lock, lease-lock, bank,"
                + " watch");
    ProcessRun both = inProcess("torture", "--history", "both", "--report", "./both");
    both.assertExit(2);
    assertThat(both.err()).hasLineCount(1).contains("--history and --report name the same file");
    ProcessRun plain = inProcess("torture", "--tls", "-e", "127.0.0.1:1");
    plain.assertExit(2);
    assertThat(plain.err())
        .contains("--tls applies to a temporary cluster only; remove either this option or -e");
    ProcessRun compacting = inProcess("torture", "--workload", "watch", "-e", "127.0.0.1:1");
    compacting.assertExit(2);
    assertThat(compacting.err()).contains("compacts the history of all keys");
    inProcess("torture", "--rounds", "0").assertExit(2);
    inProcess("torture", "-n", "10").assertExit(2);
  }

  /// A round lasts ten seconds and more, and its start and check take time on a busy machine.
  private void awaitRound() {
    Await.until("a round is over", Duration.ofMinutes(2), () -> read("out").contains("round 1: "));
  }

  /// This fault never ends a process, so the end of one is unexpected.
  @Test
  @LongRun
  void unexpectedEndOfANodeFailsTheRun() throws Exception {
    Process torture = start("torture", "--nemesis", "partition", "-n", "3", "--seed", "5");
    try {
      awaitRound();
      NodeProcesses.signal(nodes(torture).getFirst().pid(), "KILL");

      assertThat(torture.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(torture.exitValue()).as(read("err")).isEqualTo(1);
      assertThat(read("err"))
          .hasLineCount(1)
          .containsPattern("round [0-9]+: node [1-3] ended by itself with exit code 137")
          .contains("data and logs are in " + directory(), "raftctl torture --seed 5");
      assertThat(directory().resolve("node-1.log")).exists();
    } finally {
      torture.destroyForcibly();
    }
  }

  @Test
  @LongRun
  void ctrlCEndsTheNodesAndLeavesNoPage() throws Exception {
    Process torture =
        start("torture", "--nemesis", "pause,kill", "-n", "2", "--report", "page.html");
    try {
      awaitRound();
      List<ProcessHandle> nodes = nodes(torture);
      assertThat(nodes).isNotEmpty();
      NodeProcesses.signal(torture.pid(), "INT");

      assertThat(torture.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(torture.exitValue()).isEqualTo(130);
      Await.until("they are gone", () -> nodes.stream().noneMatch(ProcessHandle::isAlive));
      assertThat(read("out")).doesNotContain("nothing lost");
      assertThat(folder.resolve("page.html")).doesNotExist();
    } finally {
      torture.destroyForcibly();
    }
  }

  /// The nodes are starting, and none of them serves yet.
  @Test
  void ctrlCDuringTheStartLeavesNothingBehind() throws Exception {
    Process torture = start("torture", "-n", "3");
    try {
      Await.until("a node is started", () -> !nodes(torture).isEmpty());
      List<ProcessHandle> nodes = nodes(torture);
      NodeProcesses.signal(torture.pid(), "INT");

      assertThat(torture.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(torture.exitValue()).isEqualTo(130);
      Await.until("they are gone", () -> nodes.stream().noneMatch(ProcessHandle::isAlive));
      assertThat(read("out") + read("err")).isEmpty();
      assertThat(folder).isDirectoryNotContaining("glob:**/raftctl-torture-*");
    } finally {
      torture.destroyForcibly();
    }
  }

  private Process start(String... arguments) throws IOException {
    return order(arguments).start(folder.resolve("out"), folder.resolve("err"));
  }

  private String read(String file) throws IOException {
    return Files.readString(folder.resolve(file));
  }

  /// The Java processes of the nodes, without the shells that guard paused ones.
  private static List<ProcessHandle> nodes(Process torture) {
    return torture
        .descendants()
        .filter(it -> it.info().command().orElse("").endsWith("java"))
        .toList();
  }

  /// The cluster's data directory.
  private Path directory() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("raftctl-torture-"))
          .findFirst()
          .orElseThrow();
    }
  }
}
