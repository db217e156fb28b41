package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell.Run;
import io.raftctl.cli.log.LogCommandTest;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// After its start, a node refuses some reads until it has caught up. Commands retry them.
class CatchingUpNodeTest {
  private static final Reply UNAVAILABLE =
      new Reply.Json(
          503,
          """
          {"code":"unavailable","hint":"try again",\
          "message":"this node has not caught up, so it may not know all tokens and users"}\
          """);
  private static final String USAGE =
      """
      {"revision":1,"historyBytes":0,"total":{"prefix":"","keys":0,"bytes":0},"count":0,\
      "prefixes":[]}\
      """;

  @ParameterizedTest
  @ValueSource(strings = {"log", "log --node 1", "log dump 1", "log verify 1", "du"})
  void commandWaitsForTheNode(String command) throws IOException {
    Reply result = new Reply.Json(200, command.equals("du") ? USAGE : LogCommandTest.THREE_ENTRIES);
    AtomicInteger attempts = new AtomicInteger();
    try (ScriptedNode node =
        ScriptedNode.leader(_ -> attempts.incrementAndGet() <= 2 ? UNAVAILABLE : result)) {
      Run early = run(node, command);

      assertThat(early.code()).as(early.err()).isEqualTo(ExitCode.DONE);
      assertThat(early).isEqualTo(run(node, command));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"log", "du"})
  void refusalIsReportedAfterTheTimeout(String command) throws IOException {
    try (ScriptedNode node = ScriptedNode.leader(_ -> UNAVAILABLE)) {
      Run run = run(node, command + " --timeout 2s");

      assertThat(run.code()).isEqualTo(ExitCode.UNAVAILABLE);
      assertThat(run.err()).hasLineCount(1).startsWith("raftctl: this node has not caught up");
    }
  }

  @Test
  void otherRefusalsAreNotRetried() throws IOException {
    try (ScriptedNode node = ScriptedNode.leader(_ -> ScriptedNode.error(503, "unavailable"))) {
      assertThat(run(node, "log verify 1").code()).isEqualTo(ExitCode.UNAVAILABLE);
      assertThat(node.requests()).filteredOn(it -> it.target().contains("/v1/log")).hasSize(1);
    }
  }

  private static Run run(ScriptedNode node, String command) {
    return new Shell(Map.of("RAFTCTL_ENDPOINTS", node.endpoint().toString()))
        .run(command.split(" "));
  }
}
