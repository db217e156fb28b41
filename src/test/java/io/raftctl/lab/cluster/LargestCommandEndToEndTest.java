package io.raftctl.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.AdminClient;
import io.raftctl.client.ClientSession;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.LogEntry;
import io.raftctl.client.Outcome;
import io.raftctl.client.stream.StreamClient;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.LongRun;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Commands of the largest size, and slightly smaller ones, pass through every part that limits
/// messages: HTTP requests, streams, replication, the transfer to a follower that was down, log
/// segments, the printed log, and reads.
@Timeout(300)
@EndToEnd
class LargestCommandEndToEndTest {
  private static final int BYTES_MAX = 3 << 19;
  private static final Duration WAIT = Duration.ofSeconds(30);

  @TempDir private Path folder;
  private LocalCluster cluster;
  private Endpoints endpoints;

  @BeforeEach
  void start() throws Exception {
    cluster = JarNodeProgram.start(folder, 3);
    endpoints =
        Endpoints.parse(
            String.join(",", cluster.nodes().stream().map(NodeProcess::address).toList()),
            "the test");
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  @LongRun
  void largestCommandIsAccepted() throws Exception {
    ClusterClient client = new ClusterClient(endpoints, WAIT, new ClientSession());
    assertThat(client.submit("put first 1")).isInstanceOf(Outcome.Done.class);
    NodeProcess away = cluster.nodes().getLast();
    assertThat(cluster.kill(away)).isTrue();

    List<String> commands = commands();
    try (StreamClient stream = new StreamClient(endpoints, WAIT)) {
      for (int i = 0; i < commands.size(); i++) {
        Outcome outcome =
            i % 2 == 0 ? client.submit(commands.get(i)) : submit(stream, commands.get(i));
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
      }
      assertTooLarge(client.submit(command(0, BYTES_MAX + 1)));
      assertTooLarge(submit(stream, command(0, BYTES_MAX + 1)));
    }

    cluster.start(away);
    Await.until(
        "the node that was down has all commands", () -> shownBy(away).containsAll(commands));
    for (int i = 0; i < commands.size(); i++) {
      assertThat(client.read("get k" + i).ok()).isTrue();
    }
    assertThat("put k0 " + client.read("get k0").reply()).isEqualTo(commands.getFirst());
  }

  /// More commands than fit into a segment.
  private static List<String> commands() {
    List<String> commands = new ArrayList<>();
    for (int less = 0; less <= 64; less += 4) {
      commands.add(command(commands.size(), BYTES_MAX - less));
    }
    for (int around = -1; around <= 1; around++) {
      commands.add(command(commands.size(), BYTES_MAX / 2 + around));
    }
    return commands;
  }

  private static String command(int key, int bytes) {
    String head = "put k" + key + " ";
    return head + "v".repeat(bytes - head.length());
  }

  private static Outcome submit(StreamClient stream, String command) throws Exception {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    stream.submit(command.getBytes(StandardCharsets.UTF_8), outcome::complete);
    return outcome.get(WAIT.toSeconds() + 10, TimeUnit.SECONDS);
  }

  private static void assertTooLarge(Outcome outcome) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.NotApplied.class,
            refused -> assertThat(refused.problem().code()).isEqualTo(ErrorCode.TOO_LARGE));
  }

  /// The commands that this node has committed, from its own log.
  private List<String> shownBy(NodeProcess node) {
    ClusterClient client =
        new ClusterClient(
            Endpoints.parse(node.address(), "the test"),
            Duration.ofSeconds(5),
            new ClientSession());
    List<String> commands = new ArrayList<>();
    try {
      Address endpoint = new AdminClient(client).reach(null).endpoint();
      List<LogEntry> entries = new AdminClient(client).log(endpoint, 1);
      while (!entries.isEmpty()) {
        entries.forEach(entry -> commands.add(String.valueOf(entry.text())));
        entries = new AdminClient(client).log(endpoint, entries.getLast().index() + 1);
      }
    } catch (ClusterException e) {
      // The node may still be starting.
    }
    return commands;
  }
}
