package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real node whose data take much of its heap.
@EndToEnd
class SmallHeapEndToEndTest {
  private static final int KEYS = 1500;

  @Test
  void nodeAnswersAReadOfAllItsData(@TempDir Path folder) throws Exception {
    String address = FreePorts.addresses(1).getFirst();
    NodeProcesses shell = new NodeProcesses(folder, List.of(address));
    try {
      shell.start(
          "1",
          shell
              .command("node", "--listen=" + address, "--http=127.0.0.1:0", "--ready-file=1.ready")
              .with("RAFTCTL_JAVA_OPTS", "-Xmx64m " + Launcher.SHORT_LIVED));
      String value = "x".repeat(10_000);
      String puts =
          IntStream.range(0, KEYS)
              .mapToObj(key -> "put k" + key + " " + value + "\n")
              .collect(Collectors.joining());
      shell.submit(puts).assertExit(0);

      ProcessRun read = shell.run("get", "--prefix", "k", "--timeout", "60s");

      assertThat(read.err()).isEmpty();
      assertThat(read.out().lines().filter(line -> line.endsWith(value)).count()).isEqualTo(KEYS);
    } finally {
      shell.killAll();
    }
  }
}
