package io.raftctl.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.status.Observation;
import io.raftctl.client.ClientSession;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.Outcome;
import io.raftctl.client.stream.StreamClient;
import io.raftctl.testing.Await;
import io.raftctl.testing.Depth;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.LongRun;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Clients increment a key while the leaders of real processes are killed. Each acknowledged
/// increment is applied once, and `outcome` settles those with an unknown outcome.
@Timeout(300)
@EndToEnd
@LongRun
class ExactlyOnceEndToEndTest {
  private static final int KILLS = Depth.count(2, 3);
  private static final int STREAM_REQUESTS = 32;
  private static final Duration WAIT = Duration.ofSeconds(30);

  /// Short, so that some outcomes are unknown while there is no leader.
  private static final Duration SHORT_TIMEOUT = Duration.ofMillis(900);

  @TempDir private Path folder;
  private LocalCluster cluster;
  private Endpoints endpoints;
  private final ConcurrentLinkedQueue<Outcome> outcomes = new ConcurrentLinkedQueue<>();
  private final AtomicInteger acknowledged = new AtomicInteger();
  private volatile boolean stopped;

  @BeforeEach
  void start() throws Exception {
    cluster = JarNodeProgram.start(folder, 3);
    endpoints =
        Endpoints.parse(
            String.join(",", cluster.nodes().stream().map(NodeProcess::address).toList()),
            "the test");
    awaitLeader();
  }

  @AfterEach
  void stop() throws Exception {
    stopped = true;
    cluster.close();
  }

  @Test
  void counterMatchesTheKnownOutcomes() throws Exception {
    List<Thread> shells = new ArrayList<>();
    try (StreamClient patient = new StreamClient(endpoints, WAIT);
        StreamClient impatient = new StreamClient(endpoints, SHORT_TIMEOUT)) {
      for (int i = 0; i < STREAM_REQUESTS; i++) {
        next(patient);
        next(impatient);
      }
      shells.add(Thread.ofPlatform().start(() -> count(WAIT)));
      shells.add(Thread.ofPlatform().start(() -> count(SHORT_TIMEOUT)));
      for (int kill = 1; kill <= KILLS; kill++) {
        killALeader(kill);
      }
      loseAnswers();
      stopped = true;
      for (Thread shell : shells) {
        shell.join();
      }
    }
    requireExactlyOnce();
  }

  private void killALeader(int kill) throws Exception {
    NodeProcess leader = awaitLeader();
    assertThat(cluster.kill(leader)).isTrue();
    int before = acknowledged.get();
    Await.until(
        "increments are acknowledged after kill " + kill, () -> acknowledged.get() > before + 100);
    cluster.start(leader);
  }

  /// Pauses the followers until the outcome of some request is unknown, because kills alone cause
  /// that only sometimes. Meanwhile the leader cannot commit the requests that it has accepted.
  private void loseAnswers() throws Exception {
    NodeProcess leader = awaitLeader();
    List<NodeProcess> others = new ArrayList<>(cluster.nodes());
    others.remove(leader);
    for (NodeProcess other : others) {
      assertThat(other.pause()).isTrue();
    }
    Await.until(
        "an outcome is unknown",
        () -> outcomes.stream().anyMatch(Outcome.Indeterminate.class::isInstance));
    for (NodeProcess other : others) {
      assertThat(other.resume()).isTrue();
    }
  }

  /// Sends a request on the stream, and after its outcome the next one.
  private void next(StreamClient client) {
    client.submit(
        "incr n".getBytes(StandardCharsets.UTF_8),
        outcome -> {
          note(outcome);
          if (!stopped) {
            next(client);
          }
        });
  }

  /// Sends one request after another, as a shell does.
  private void count(Duration timeout) {
    ClusterClient client = new ClusterClient(endpoints, timeout, new ClientSession());
    while (!stopped) {
      note(client.submit("incr n"));
    }
  }

  private void note(Outcome outcome) {
    outcomes.add(outcome);
    if (outcome instanceof Outcome.Done) {
      acknowledged.incrementAndGet();
    }
  }

  private void requireExactlyOnce() throws Exception {
    ClusterClient client = new ClusterClient(endpoints, WAIT, new ClientSession());
    List<Long> counted = new ArrayList<>();
    int unknown = 0;
    for (Outcome outcome : outcomes) {
      switch (outcome) {
        case Outcome.Done done -> counted.add(Long.valueOf(done.reply()));
        case Outcome.NotApplied _ -> {}
        case Outcome.Indeterminate doubt -> {
          unknown++;
          Settled.of(doubt, client)
              .map(first -> Long.valueOf(first.reply()))
              .ifPresent(counted::add);
        }
      }
    }
    assertThat(unknown).as("unknown outcomes").isPositive();
    assertThat(counted).as("each reply is a different number").doesNotHaveDuplicates();
    assertThat(client.read("get n").reply()).isEqualTo(String.valueOf(counted.size()));
  }

  private NodeProcess awaitLeader() throws Exception {
    Observation view = cluster.await(seen -> seen.leader().isPresent(), WAIT);
    return cluster.node(view.leader().orElseThrow().id()).orElseThrow();
  }
}
