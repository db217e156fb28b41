package io.raftctl.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/// Runs the jar on a JDK for arm64, under qemu. `.ci/soak systems` installs both, and sets the
/// variable.
@EndToEnd
@Soak
@Timeout(1200)
@EnabledIfEnvironmentVariable(named = "RAFTCTL_TEST_SYSTEMS", matches = "required")
class Arm64EndToEndTest {
  private static final String ARM64 = System.getProperty("raftctl.basedir") + "/.ci/arm64";
  private static final Duration STEP_MAX = Duration.ofMinutes(5);

  @TempDir private Path folder;
  private String address;

  private Order order(String program, String line) {
    return Order.of(folder, (program + " " + line).split(" ")).with("RAFTCTL_ENDPOINTS", address);
  }

  private Process startNode() throws IOException {
    Path ready = folder.resolve("ready");
    Files.deleteIfExists(ready);
    Process node =
        order(ARM64, "node --ready-file ready --http 127.0.0.1:0 --listen " + address)
            .start(folder.resolve("out"), folder.resolve("err"));
    Await.until("the node is ready", STEP_MAX, () -> Files.exists(ready));
    return node;
  }

  @Test
  void nodeKeepsAWriteAcrossAKillAndLockRunsAProgram() throws Exception {
    address = FreePorts.address();
    Process node = startNode();
    try {
      order(Launcher.PATH, "put k v --timeout 4m").run(STEP_MAX).assertExit(0);
      node.destroyForcibly().waitFor();
      node = startNode();

      assertThat(order(Launcher.PATH, "get k --timeout 4m").run(STEP_MAX).out()).isEqualTo("v\n");
      // It calls the C library.
      ProcessRun locked =
          order(ARM64, "lock a --ttl 5m --timeout 4m -- printenv RAFTCTL_LOCK_KEY").run(STEP_MAX);
      locked.assertExit(0);
      assertThat(locked.out()).startsWith("a/");
    } finally {
      node.destroyForcibly().waitFor();
    }
  }
}
