package io.raftctl.node.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@EndToEnd
class HeapSizingEndToEndTest {
  /// The end of a line of the collector's log, such as `74M->45M(96M)`.
  private static final Pattern HEAP_SIZE = Pattern.compile("M\\((\\d+)M\\)");

  @TempDir private Path folder;

  /// The writes leave little old garbage, so G1 itself has no reason to mark the heap.
  @Test
  @LongRun
  void heapThatIsFarTooLargeShrinksDuringALoad() throws Exception {
    String address = FreePorts.address();
    NodeProcesses nodes = new NodeProcesses(folder, List.of(address));
    String options = "-Xmx2g -XX:InitialHeapSize=400m -Xlog:gc:file=gc.log";
    try {
      var _ =
          nodes.start(
              "1",
              nodes
                  .command(
                      "node",
                      "--id=1",
                      "--listen=" + address,
                      "--http=127.0.0.1:0",
                      "--peers=1=" + address,
                      "--data-dir=data",
                      "--ready-file=1.ready")
                  .with("RAFTCTL_JAVA_OPTS", options));
      String writes = ("put key " + "v".repeat(50_000) + "\n").repeat(200);
      Await.until(
          "the heap has shrunk",
          () -> {
            nodes.submit(writes).assertExit(0);
            return heapSizes().stream().anyMatch(megabytes -> megabytes < 300);
          });
      assertThat(heapSizes().getFirst()).isGreaterThanOrEqualTo(400);
    } finally {
      nodes.killAll();
    }
  }

  private List<Integer> heapSizes() throws IOException {
    return HEAP_SIZE
        .matcher(Files.readString(folder.resolve("gc.log")))
        .results()
        .map(size -> Integer.valueOf(size.group(1)))
        .toList();
  }
}
