package io.raftctl.cli.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.client.Endpoints;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LeaseCommandTest {
  /// The interrupt comes during the second renewal. The lease exists for two more seconds then.
  @Test
  void interruptedRenewalIsNotRepeated() throws Exception {
    Thread user = Thread.currentThread();
    AtomicInteger renewals = new AtomicInteger();
    try (ScriptedNode node =
        ScriptedNode.leader(_ -> {
          if (renewals.getAndIncrement() == 0) {
            return new Reply.Json(200, "{\"result\":{\"ID\":\"7\",\"TTL\":\"3\"}}");
          }
          user.interrupt();
          return new Reply.Silence();
        })) {
      Shell shell = new Shell(Map.of(Endpoints.VARIABLE, node.endpoint().toString()));
      Run run = shell.run("lease", "keepalive", "7");

      assertThat(Thread.interrupted()).isTrue();
      assertThat(run.code()).isEqualTo(ExitCode.UNAVAILABLE);
      assertThat(run.err()).startsWith("raftctl: interrupted").hasLineCount(1);
      assertThat(node.count("GET /v1/status")).as("one search for each renewal").isEqualTo(2);
    }
  }
}
