package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.testraft.sample.SampleProgram;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.testing.ShellWords;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the examples of the help texts in a shell.
///
/// Examples that need no running cluster ([#standsAlone]) run in a separate folder and thread, one
/// after the other. All others use the same cluster, and run in the order of the help. Three things
/// differ from the printed text: addresses and ids ([#placed]), sizes ([#shortened]), and the end
/// of commands that run until they are stopped ([#ended]).
@Timeout(300)
@EndToEnd
@LongRun
class HelpExamplesEndToEndTest {
  private static final Duration ONE_MAX = Duration.ofSeconds(100);

  /// The result of each example, in the order of the help.
  private static final Map<String, Future<ProcessRun>> RUNS = new LinkedHashMap<>();

  private static final ExecutorService SHARED = Executors.newSingleThreadExecutor();
  private static final ExecutorService ALONE = Executors.newSingleThreadExecutor();

  @TempDir private static Path folder;

  private static List<String> addresses;
  private static NodeProcesses nodes;

  @BeforeAll
  @Timeout(300)
  static void startAll() throws Exception {
    addresses = FreePorts.addresses(20);
    nodes = new NodeProcesses(folder, addresses.subList(0, 3));
    Path fakes = Files.createDirectory(folder.resolve("fakes"));
    Path ssh = Files.writeString(fakes.resolve("ssh"), "#!/bin/sh\nshift\nexec sh -c \"$*\"\n");
    assertThat(ssh.toFile().setExecutable(true)).isTrue();
    for (int id = 1; id <= 3; id++) {
      nodes.start("n" + id, "--id=" + id, "--http=" + http(id), "--faults", "--peers=" + peers());
    }
    nodes.awaitLeader();
    String lines = "put greeting hello\nput app/COLOUR red\n" + "incr n\n".repeat(150);
    nodes.command("submit", "-", "--timeout=1m").reading(lines).run().assertExit(0);

    examples()
        .forEach(it -> RUNS.put(it, (standsAlone(it) ? ALONE : SHARED).submit(() -> run(it))));
  }

  @AfterAll
  static void endAll() throws Exception {
    for (ExecutorService lane : List.of(SHARED, ALONE)) {
      lane.shutdownNow();
      lane.close();
    }
    nodes.killAll();
  }

  @ParameterizedTest
  @MethodSource("examples")
  void exampleWorksAsPrinted(String example) throws Exception {
    ProcessRun run = RUNS.get(example).get();

    // The cluster has never received the request of `outcome`, and a missing rule does harm.
    int expected = example.startsWith("raftctl outcome") || example.contains("--without") ? 1 : 0;
    assertThat(run.exit()).as("%s%n%s%s", example, run.out(), run.err()).isEqualTo(expected);
    assertThat(run.err()).as(example).isEmpty();
  }

  static Stream<String> examples() {
    return Subcommands.names().stream().flatMap(it -> examples(it)).distinct();
  }

  /// All that the help of a command prints behind `Examples:`, up to its end. A line that is
  /// indented further continues the one before it.
  private static Stream<String> examples(String command) {
    String help = new Shell(Map.of()).run(command, "--help").out();
    return Stream.of(help.split("(?m)^Examples:\\s+"))
        .skip(1)
        .flatMap(it -> Stream.of(it.strip().split("\n(?! {3})")))
        .map(String::strip);
  }

  private static boolean standsAlone(String example) {
    return example.matches(
            "(?s).*raftctl (local-cluster|with-cluster|node|etcd"
                + "|bench|simulate|torture|check|scenario|test-raft)\\b.*")
        && !example.matches("(?s).* (-e|--join) .*");
  }

  private static ProcessRun run(String example) throws Exception {
    if (example.startsWith("raftctl member promote")) {
      join(4);
      join(5);
    } else if (example.startsWith("raftctl member replace")) {
      join(6);
    }
    String place = standsAlone(example) ? "mkdir -p alone; cd alone; rm -rf raftctl-data\n" : "";
    String script = place + before(example) + "\n" + ended(shortened(placed(example)));
    assertThat(script)
        .as("only addresses of this test; a new one needs a line in #placed")
        .doesNotContainPattern("\\b(?!127\\.0\\.0\\.1\\b)[0-9]+(\\.[0-9]+){3}");
    return shell("bash", "-e", "-o", "pipefail", "-c", script).run(ONE_MAX);
  }

  /// Commands that create the files, keys and processes that the example needs.
  private static String before(String example) {
    String[] words = example.split(" ");
    return switch (words[0].equals("raftctl") ? words[1] : words[0]) {
      case "learn" -> "exec < <(printf 'a\\na\\na\\nskip\\n')";
      // A right Raft takes the place of the handlers that a student writes.
      case "test-raft" ->
          example.contains("--new")
              ? ""
              : "echo \"import os; os.system(\\\"exec %s\\\")\" >my_raft.py"
                  .formatted(ShellWords.join(SampleProgram.command(300)));
      case "local-cluster" ->
          example.contains("--restore") ? "raftctl snapshot save backup.snap >saved" : "";
      case "node" ->
          example.contains("--http")
              ? ""
              : "export RAFTCTL_LISTEN=%s RAFTCTL_HTTP=%s"
                  .formatted(addresses.get(12), addresses.get(13));
      case "submit" -> "raftctl put greeting 'hello, world'";
      case "cas" -> "raftctl put lock free";
      case "put" -> "echo x >logo.png";
      case "elect" ->
          example.contains("--observe")
              ? """
              raftctl elect scheduler -- sh -c 'touch elected; exec sleep 90' & holder=$!
              trap 'kill $holder; wait' EXIT
              until [ -e elected ]; do sleep .1; done
              """
              : "";
      case "watch" ->
          """
          (for i in 1 2 3 4 5 6 7 8 9; do
            sleep 1; raftctl put greeting $i; raftctl put user/1 $i
          done) >changes &
          writer=$!; trap 'kill $writer 2>/dev/null || true' EXIT
          """;
      case "del", "history", "compact" -> "raftctl put greeting hello";
      case "explain" ->
          example.contains("--from") ? "raftctl scenario run stale-leader --report run.html" : "";
      case "block" -> "trap 'raftctl unblock --all' EXIT";
      case "recover" ->
          """
          rm -rf lost; mkdir -p lost/raftctl-data lost/saved
          cp -r raftctl-data/2 lost/raftctl-data; cp -r raftctl-data/2 lost/saved
          """
              + (example.contains("--dry-run") ? "cp -r raftctl-data/1 lost/raftctl-data\n" : "")
              + "cd lost";
      case "check" ->
          """
          mkdir -p store/latest
          [ -e history.jsonl ] ||
            echo '{"client":1,"f":"put","key":"x","in":1,"call":1,"return":2}' >history.jsonl
          echo '{:process 0, :type :invoke, :f :read, :value nil, :time 1, :index 0}
          {:process 0, :type :ok, :f :read, :value nil, :time 2, :index 1}' \
          >store/latest/history.edn
          echo 'INFO  jepsen.util - 0\t:invoke\t:read\tnil
          INFO  jepsen.util - 0\t:ok\t:read\tnil' >etcd_042.log
          """;
      case "completion" -> "mkdir -p ~/.zfunc ~/.config/fish/completions";
      default -> "";
    };
  }

  /// Replaces the addresses and the token's id in the example with those of this test.
  private static String placed(String example) {
    String placed =
        example.replace("3f2a91bc", "$(raftctl token ls | tail -n 1 | cut -d ' ' -f 1)");
    if (example.startsWith("raftctl etcd")) {
      String peer = "http://" + addresses.get(15);
      return example
              .replace("/var/lib/etcd", "etcd-data")
              .replace("127.0.0.1:2379", addresses.get(14))
          + (" --listen-peer-urls " + peer + " --initial-advertise-peer-urls " + peer);
    }
    boolean others = standsAlone(example);
    for (int id = 1; id <= 6; id++) {
      String address = others ? addresses.get(13 + id) : address(id);
      placed =
          placed
              .replace("127.0.0.1:808" + id, address)
              .replace("127.0.0.1:909" + id, others ? addresses.get(13) : http(id))
              .replace("10.0.0." + id + ":8080", address);
    }
    // In a long run, an earlier example has removed node 2.
    return example.matches("raftctl (un)?block .*")
        ? placed.replace("2", "3")
        : placed.replace("127.0.0.1:8080", address(1));
  }

  /// Reduces the example to one round, run or seed, one second, and few nodes. Adds small sizes to
  /// clusters, loads and torture runs if the example names none.
  private static String shortened(String example) {
    String shorter =
        example
            .replaceAll("--time [0-9]+[sm]", "--time 1s")
            .replaceAll("--(seeds|runs|rounds) [0-9]+", "--$1 1")
            .replace("-n 5", "-n 3");
    if (example.matches("(?s)raftctl (local|with)-cluster.*")) {
      return with(shorter, "-n 1");
    }
    if (example.matches("raftctl bench( -.*)?")) {
      return with(shorter, "--time 1s", "--warmup 10ms", "--keys 10");
    }
    if (!example.startsWith("raftctl torture")) {
      return shorter;
    }
    return example.contains(" -e ")
        ? with(shorter, "--rounds 1", "--nemesis partition", "--rate 100")
        : with(shorter, "--rounds 1", "--nemesis pause", "--rate 100", "-n 1");
  }

  /// Adds the options to the first command, except those that the example already has.
  private static String with(String example, String... options) {
    String longer = example;
    for (String option : options) {
      if (!example.contains(" " + option.split(" ")[0] + " ")) {
        longer = longer.replaceFirst("^raftctl [a-z-]+", "$0 " + option);
      }
    }
    return longer;
  }

  /// Stops a command after its first line of output if it would not end by itself.
  private static String ended(String example) {
    if (example.startsWith("raftctl etcd")) {
      String ready = "grep -q 'ready to serve client requests' <&3";
      return "exec 3< <(exec " + example + " 2>&1\n)\n" + ready + "\nkill $!\nwait $! || true";
    }
    boolean endless =
        example.matches(
            "(?s)raftctl (node|watch|elect .*--observe|status --watch|log .*--follow).*");
    return endless
        ? "exec 3< <(exec " + example + "\n)\nread -r line <&3\nkill $!\nwait $! || true"
        : example;
  }

  private static void join(int id) throws Exception {
    nodes.start(
        "n" + id,
        "--id=" + id,
        "--listen=" + address(id),
        "--http=" + http(id),
        "--faults",
        "--join=" + address(1));
  }

  private static Order shell(String... command) {
    String path = Path.of(Launcher.PATH).toAbsolutePath().getParent() + ":" + System.getenv("PATH");
    return Order.of(folder, command)
        .with(Launcher.environment())
        .with("PATH", folder.resolve("fakes") + ":" + path)
        .with("HOME", folder.toString())
        .with("BROWSER", "true")
        .with("XDG_STATE_HOME", folder.resolve("state").toString())
        .with("RAFTCTL_ENDPOINTS", String.join(",", addresses.subList(0, 3)));
  }

  private static String peers() {
    return NodeProcesses.peers(addresses.subList(0, 3));
  }

  private static String address(int id) {
    return addresses.get(id - 1);
  }

  private static String http(int id) {
    return addresses.get(5 + id);
  }
}
