package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.api.ClusterException;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TypicalCommandsTest {
  @Test
  void trainingWithoutALeaderFails() throws IOException {
    String cluster =
        """
        {"cluster":"c","leader":null,"term":3,"nodes":[
        {"id":"1","role":"follower","reachable":true}]}\
        """;
    try (ScriptedNode node = ScriptedNode.start(_ -> new Reply.Json(200, cluster))) {
      Raftctl raftctl =
          new Raftctl(TypicalCommands.quiet(node.endpoint().toString(), Path.of("/")));
      assertThatExceptionOfType(ClusterException.class)
          .isThrownBy(() -> TypicalCommands.awaitLeader(raftctl, Duration.ZERO))
          .withMessage("the training cluster had no leader for 0 s");
    }
  }
}
