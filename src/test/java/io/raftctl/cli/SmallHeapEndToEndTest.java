package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.Soak;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real node whose data take much of its heap.
@EndToEnd
@LongRun
class SmallHeapEndToEndTest {
  private static final int KEYS = 1500;
  private static final String VALUE = "x".repeat(10_000);

  private final String address = FreePorts.address();
  private final NodeProcesses shell;

  SmallHeapEndToEndTest(@TempDir Path folder) throws Exception {
    shell = new NodeProcesses(folder, List.of(address));
  }

  private void start(String javaOptions) throws Exception {
    shell.start(
        "1",
        shell
            .command("node", "--listen=" + address, "--http=127.0.0.1:0", "--ready-file=1.ready")
            .with("RAFTCTL_JAVA_OPTS", javaOptions));
  }

  @AfterEach
  void stop() throws InterruptedException {
    shell.killAll();
  }

  @Test
  void nodeAnswersAReadOfAllItsData() throws Exception {
    start("-Xmx64m " + Launcher.SHORT_LIVED);
    String puts =
        IntStream.range(0, KEYS)
            .mapToObj(key -> "put k" + key + " " + VALUE + "\n")
            .collect(Collectors.joining());
    shell.submit(puts).assertExit(0);

    ProcessRun read = shell.run("get", "--prefix", "k", "--timeout", "60s");

    assertThat(read.err()).isEmpty();
    assertThat(read.out().lines().filter(line -> line.endsWith(VALUE)).count()).isEqualTo(KEYS);
  }

  /// Small values stay in the heap. With its session, the limit is reached after about 78,000 keys.
  @Test
  @Soak
  void nodeRefusesWritesAtTheComputedLimitOfItsMemory() throws Exception {
    start("-Xmx64m " + Launcher.SHORT_LIVED);
    String value = "x".repeat(250);
    String puts =
        IntStream.range(0, 90_000)
            .mapToObj(key -> "put k" + key + " " + value + "\n")
            .collect(Collectors.joining());

    ProcessRun filled = shell.submit(puts);

    assertThat(filled.err()).contains("the memory of node 1, which leads, is full");
    assertThat(filled.out().lines().filter("OK"::equals).count()).isBetween(76_000L, 84_000L);
    assertThat(shell.run("get", "k1").out()).isEqualTo(value + "\n");
  }
}
