package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real node whose data take much of its heap.
@EndToEnd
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

  /// With these options, G1 marks late and frees only empty regions. Each region keeps a value.
  @Test
  @LongRun
  void nodeRefusesWritesBecauseOfDataAndNotBecauseOfGarbage() throws Exception {
    start(
        "-Xms192m -Xmx192m -Xmn16m -XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent=75"
            + " -XX:G1HeapWastePercent=100 "
            + Launcher.SHORT_LIVED);
    shell.submit("put first 1\n").assertExit(0);
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (int i = 0; i < 4000; i++) {
        assertThat(put(client, "old" + i / 10)).as("write %d", i).isEqualTo(200);
      }

      int keys = 0;
      while (put(client, "new" + keys) == 200) {
        keys++;
      }
      assertThat(keys).isGreaterThan(1000);
    }
    assertThat(shell.run("get", "first").out()).isEqualTo("1\n");
  }

  /// Writes 50 KB, and returns the status.
  private int put(HttpClient client, String key) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + "/kv/" + key))
            .PUT(HttpRequest.BodyPublishers.ofString(VALUE.repeat(5)))
            .build();
    return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }
}
