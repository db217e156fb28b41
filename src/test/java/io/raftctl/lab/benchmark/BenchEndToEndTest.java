package io.raftctl.lab.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import io.raftctl.api.Json;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Namespaces;
import io.raftctl.testing.NeedsRoot;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.testing.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `raftctl bench` on real clusters. No test depends on the measured times.
@EndToEnd
class BenchEndToEndTest {
  @TempDir private Path folder;

  @Test
  @LongRun
  void temporaryClusterIsMeasuredAndDeleted() throws Exception {
    JsonObject json =
        measure(
            "--clients", "8", "--keys", "50", "--reads", "50", "--warmup", "300ms", "--time", "1s");
    assertThat(json.getString("bench")).isEqualTo("load");
    assertThat(json.getInt("nodes")).isEqualTo(3);
    assertThat(json.getString("fileSystem")).isNotEmpty();
    assertThat(json.getInt("failed")).isZero();
    assertThat(json.getInt("unknown")).isZero();
    assertThat(json.getDouble("measuredSeconds")).isGreaterThanOrEqualTo(1);
    assertThat(json.getDouble("clientCpuMicrosPerRequest")).isPositive();
    assertThat(json.getDouble("leaderCpuMicrosPerRequest"))
        .isPositive()
        .isLessThanOrEqualTo(json.getDouble("nodesCpuMicrosPerRequest"));
    if (Files.isDirectory(Path.of("/proc/self"))) {
      assertThat(json.getArray("residentBytes"))
          .hasSize(3)
          .allMatch(it -> ((Number) it).longValue() > 1 << 20);
    }
    int done = 0;
    for (String kind : new String[] {"writes", "reads"}) {
      JsonObject requests = json.getObject(kind);
      done += requests.getInt("done");
      assertThat(requests.getInt("done")).as(kind).isPositive();
      assertThat(requests.getDouble("donePerSecond")).isPositive();
      assertThat(requests.getDouble("p50Millis")).isPositive();
      for (String percentile : new String[] {"p90Millis", "p99Millis", "p999Millis"}) {
        assertThat(requests.getDouble(percentile))
            .isBetween(requests.getDouble("p50Millis"), requests.getDouble("maxMillis"));
      }
    }
    assertThat(json.getInt("done")).isEqualTo(done);
    try (Stream<Path> left = Files.list(folder)) {
      assertThat(left.map(path -> path.getFileName().toString())).containsOnly("state");
    }
  }

  @Test
  @LongRun
  void protocolOfEtcdHasPutsRangesAndWatchers() throws Exception {
    JsonObject json =
        measure(
            ("--protocol=etcd --clients=6 --connections=3 --keys=50 --reads=50 --range=10"
                    + " --watchers=20 --warmup=1s --time=2s")
                .split(" "));
    assertThat(json.getString("protocol")).isEqualTo("etcd");
    assertThat(json.getInt("failed")).isZero();
    assertThat(json.getObject("reads").getInt("done")).isPositive();
    JsonObject events = json.getObject("events");
    assertThat(events.getInt("done")).isGreaterThan(json.getObject("writes").getInt("done"));
    assertThat(events.getDouble("p50Millis")).isStrictlyBetween(0.0, 60_000.0);
  }

  @Test
  @LongRun
  void sizeReportsTheMemoryAndEachRestart() throws Exception {
    ProcessRun run = raftctl("size", "--keys", "500", "--runs", "2", "-o", "json");

    run.assertExit(0);
    JsonObject json = Objects.requireNonNull(Json.object(run.out()));
    assertThat(json.getLong("dataBytes")).isEqualTo(500 * 5120);
    assertThat(json.getArray("residentBytes").getLong(0)).isGreaterThan(10 << 20);
    assertThat(json.getObject("restart").getArray("millis")).hasSize(2);
  }

  @Test
  @LongRun
  void twoClustersAreComparedInPairsOfRuns() throws Exception {
    String bench = "bench -n 1 --clients 2 --warmup 200ms --time 1s --runs 2 -o json --against";
    ProcessRun run =
        Order.of(
                folder,
                Launcher.PATH,
                "with-cluster",
                "-n",
                "1",
                "--",
                "sh",
                "-c",
                "\"$0\" " + bench + " $RAFTCTL_ENDPOINTS",
                Launcher.PATH)
            .with(Launcher.environment())
            .with("XDG_STATE_HOME", folder.resolve("state").toString())
            .run();
    run.assertExit(0);
    JsonObject json = parse(run.out());
    double[] ratios = new double[2];
    for (int pair = 0; pair < 2; pair++) {
      JsonObject other = json.getArray("against").getObject(pair);
      assertThat(other.isNull("nodes")).isTrue();
      ratios[pair] =
          json.getArray("runs").getObject(pair).getDouble("donePerSecond")
              / other.getDouble("donePerSecond");
    }
    assertThat(json.getDouble("ratio")).isCloseTo((ratios[0] + ratios[1]) / 2, within(0.01));
    assertThat(json.getDouble("ratioMin")).isCloseTo(Math.min(ratios[0], ratios[1]), within(0.01));
  }

  @Test
  @LongRun
  void textIsATable() throws Exception {
    ProcessRun run = raftctl("-n", "1", "--clients", "2", "--warmup", "100ms", "--time", "1s");
    assertThat(run.err()).isEmpty();
    run.assertExit(0);
    assertThat(run.out())
        .containsPattern("DONE +PER SECOND +P50 MS")
        .containsPattern("writes +[1-9]")
        .contains("failed 0, outcome unknown 0")
        .doesNotContain("reads ");
  }

  @Test
  @Soak
  void startFailoverAndIdleAreMeasured() throws Exception {
    assertTimings(measure("start", "--runs", "1"), 1);
    assertTimings(measure("failover", "--runs", "2"), 2);
    JsonArray nodes = measure("idle", "--warmup", "100ms", "--time", "1s").getArray("nodes");
    assertThat(nodes).hasSize(3);
    assertThat(nodes.stream().filter(node -> ((JsonObject) node).getBoolean("leader"))).hasSize(1);
    assertThat(nodes)
        .allSatisfy(
            node -> assertThat(((JsonObject) node).getDouble("cpuPercent")).isNotNegative());
  }

  @Test
  @LongRun
  void shellCommandsAreMeasured() throws Exception {
    JsonObject json = measure("command", "-n", "1", "--runs", "2");
    assertThat(json.getBoolean("aotCache")).isTrue();
    assertTimings(json.getObject("get"), 2);
    assertTimings(json.getObject("status"), 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raftctl", "etcd"})
  void runWithoutSuccessFails(String protocol) throws Exception {
    ProcessRun run = raftctl("-e", "127.0.0.1:1", "--timeout", "500ms", "--protocol", protocol);
    run.assertExit(3);
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).startsWith("raftctl: ").hasLineCount(1);
  }

  @Test
  @NeedsRoot
  void missingNetworkCardAddsNoWarning() throws Exception {
    String missing = Namespaces.missing();
    assumeTrue(missing.isEmpty(), missing);
    String script = "unshare -n \"$0\" bench -e 127.0.0.1:1 --timeout 500ms --protocol etcd";
    ProcessRun run =
        Order.of(folder, "sh", "-c", script, Launcher.PATH).with(Launcher.environment()).run();
    assertThat(run.err()).startsWith("raftctl: ").hasLineCount(1);
  }

  @Test
  void invalidOptionsAreRefused() throws Exception {
    assertUsage(refused("start", "--clients", "3"), "--clients does not apply to bench start");
    assertUsage(refused("fast"), "unknown benchmark 'fast'");
    assertUsage(
        refused("-e", "127.0.0.1:1", "-n", "3"), "--nodes applies to a temporary cluster only");
    assertUsage(refused("--key-size", "3"), "--key-size for 10000 keys must be");
    assertUsage(refused("--jvm", "slow"), "unknown --jvm 'slow'");
    assertUsage(refused("--protocol", "zab"), "unknown --protocol 'zab'");
    assertUsage(refused("--watchers", "3"), "need --protocol etcd");
    assertUsage(refused("--runs", "3"), "only with --against");
  }

  private ProcessRun refused(String... arguments) throws Exception {
    String[] command =
        Stream.concat(Stream.of("bench"), Stream.of(arguments)).toArray(String[]::new);
    return new NodeProcesses(folder, List.of()).run(command);
  }

  private static void assertTimings(JsonObject json, int runs) {
    assertThat(json.getInt("runs")).isEqualTo(runs);
    assertThat(json.getArray("millis")).hasSize(runs);
    double min = json.getDouble("minMillis");
    assertThat(min).isPositive();
    assertThat(json.getDouble("medianMillis")).isBetween(min, json.getDouble("maxMillis"));
  }

  private static void assertUsage(ProcessRun run, String message) {
    run.assertExit(2);
    assertThat(run.err()).contains(message).hasLineCount(1);
  }

  private JsonObject measure(String... arguments) throws Exception {
    ProcessRun run = raftctl(Stream.concat(Stream.of(arguments), Stream.of("-o", "json")));
    assertThat(run.err()).isEmpty();
    run.assertExit(0);
    return parse(run.out());
  }

  private static JsonObject parse(String line) throws JsonParserException {
    return JsonParser.object().from(line);
  }

  private ProcessRun raftctl(String... arguments) throws Exception {
    return raftctl(Stream.of(arguments));
  }

  private ProcessRun raftctl(Stream<String> arguments) throws Exception {
    String[] command =
        Stream.concat(Stream.of(Launcher.PATH, "bench"), arguments).toArray(String[]::new);
    return Order.of(folder, command)
        .with(Launcher.environment())
        .with("XDG_STATE_HOME", folder.resolve("state").toString())
        .run();
  }
}
