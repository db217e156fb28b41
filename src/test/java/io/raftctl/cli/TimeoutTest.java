package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.client.ScriptedNode.Request;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// `--timeout` limits a whole command, not each of its requests. Here a node answers the first
/// request slowly, and the next one not at all.
@Slow
class TimeoutTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration SLOW = Duration.ofMillis(1500);
  private static final Duration LIMIT = Duration.ofSeconds(3);

  private static final String CLUSTER =
      """
      {"cluster":"c","leader":"1","term":3,"nodes":[\
      {"id":"1","address":"127.0.0.1:1","role":"leader","term":3,"reachable":true}]}\
      """;

  @Test
  void logEndsInTime() throws IOException {
    assertEndsInTime(ExitCode.UNAVAILABLE, answering("/v1/cluster", CLUSTER), "log", "--node", "1");
  }

  @Test
  void staleReadEndsInTime() throws IOException {
    String node = "{\"cluster\":\"c\",\"id\":\"1\",\"role\":\"leader\",\"term\":3}";

    assertEndsInTime(
        ExitCode.UNAVAILABLE, answering("/v1/status", node), "get", "k", "--consistency", "stale");
  }

  @Test
  void leaderTransferEndsInTime() throws IOException {
    Function<Request, Reply> slow = answering("/v1/cluster", CLUSTER);
    assertEndsInTime(
        ExitCode.INDETERMINATE,
        request ->
            switch (request.target()) {
              case "GET /v1/status" -> ScriptedNode.status("1", "leader", 3, "1");
              case "POST /v1/leader/transfer" -> new Reply.Json(200, "{\"target\":\"2\"}");
              default -> slow.apply(request);
            },
        "leader",
        "transfer");
  }

  @Test
  void waitEndsInTime() throws IOException {
    String undecided = CLUSTER.replace("\"leader\":\"1\"", "\"leader\":null");

    assertEndsInTime(ExitCode.NEGATIVE, answering("/v1/cluster", undecided), "wait", "leader");
  }

  /// Answers the first GET of one route, slowly. All other requests get no answer.
  private static Function<Request, Reply> answering(String route, String body) {
    AtomicInteger asked = new AtomicInteger();
    return request -> {
      if (!request.target().equals("GET " + route) || asked.incrementAndGet() > 1) {
        return new Reply.Silence();
      }
      LockSupport.parkNanos(SLOW.toNanos());
      return new Reply.Json(200, body);
    };
  }

  private static void assertEndsInTime(
      ExitCode code, Function<Request, Reply> script, String... words) throws IOException {
    String line = String.join(" ", words) + " --timeout " + TIMEOUT.toMillis() + "ms";
    try (ScriptedNode node = ScriptedNode.start(script)) {
      Shell shell = new Shell(Map.of("RAFTCTL_ENDPOINTS", node.endpoint().toString()));
      long begin = System.nanoTime();

      assertThat(shell.run(line.split(" ")).code()).isEqualTo(code);
      assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(LIMIT);
    }
  }
}
