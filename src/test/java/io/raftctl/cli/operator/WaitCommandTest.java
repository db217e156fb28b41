package io.raftctl.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.testing.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// A cluster that has a leader from the third request on. Its node 2 has caught up from the fifth
/// request on.
class WaitCommandTest {
  private static String cluster(String leader, int applied) {
    return """
    {"cluster":"c","leader":%s,"term":3,"nodes":[
    {"id":"1","role":"leader","term":3,"commitIndex":7,"appliedIndex":7,
     "lastIndex":7,"blocked":false,"blockedLinks":[],"reachable":true},
    {"id":"2","role":"follower","term":3,"commitIndex":7,"appliedIndex":%d,
     "lastIndex":7,"blocked":false,"blockedLinks":[],"reachable":true}]}\
    """
        .formatted(leader, applied);
  }

  private static Run await(String... words) throws IOException {
    AtomicInteger requests = new AtomicInteger();
    try (ScriptedNode node =
        ScriptedNode.start(_ -> {
          int count = requests.incrementAndGet();
          return new Reply.Json(200, cluster(count > 2 ? "\"1\"" : "null", count > 4 ? 7 : 5));
        })) {
      return new Shell(Map.of("RAFTCTL_ENDPOINTS", node.endpoint().toString())).run(words);
    }
  }

  @Test
  void returnsOnceTheConditionIsTrue() throws IOException {
    assertThat(await("wait", "leader")).isEqualTo(new Run(ExitCode.DONE, "leader 1 term 3\n", ""));
    assertThat(await("wait", "converged"))
        .isEqualTo(new Run(ExitCode.DONE, "converged at index 7 term 3\n", ""));
    assertThat(await("wait", "index:6", "-o", "json"))
        .isEqualTo(new Run(ExitCode.DONE, "{\"index\":6,\"term\":3}\n", ""));
  }

  /// A node that is far away first waits for another one that does not answer.
  @Test
  void slowAnswerIsAwaited() throws IOException {
    try (ScriptedNode node =
        ScriptedNode.start(_ -> new Reply.Working(Duration.ofMillis(2_500), cluster("\"1\"", 7)))) {
      assertThat(new Shell(Map.of()).run("wait", "leader", "-e", node.endpoint().toString()))
          .isEqualTo(new Run(ExitCode.DONE, "leader 1 term 3\n", ""));
    }
  }

  @Test
  void timeLimitIsANegativeAnswer() throws IOException {
    assertThat(await("wait", "index:8", "--timeout", "2s"))
        .isEqualTo(
            new Run(
                ExitCode.NEGATIVE,
                "",
                "raftctl: 'index:8' was not reached within 2.0 s; 'raftctl status' shows the"
                    + " nodes\n"));
  }

  @Test
  void unreachableClusterAndWrongConditionHaveTheirOwnCodes() throws IOException {
    Shell shell = new Shell(Map.of("RAFTCTL_ENDPOINTS", FreePorts.address()));
    assertThat(shell.run("wait", "leader", "--timeout", "200ms").code())
        .isEqualTo(ExitCode.UNAVAILABLE);
    assertThat(shell.run("wait", "quorum"))
        .isEqualTo(
            new Run(
                ExitCode.USAGE,
                "",
                "raftctl: 'quorum' is not a condition; use leader, converged or index:N; for a key,"
                    + " use 'raftctl get K --wait TIME'\n"));
  }
}
