package io.raftctl.client;

import static io.raftctl.client.ScriptedNode.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Timeout.ThreadMode.SEPARATE_THREAD;

import io.raftctl.client.AdminClient.SnapshotStream;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.client.ScriptedNode.Request;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The first leader sends nothing for a while after a request for a snapshot.
@Timeout(value = 60, threadMode = SEPARATE_THREAD)
class SnapshotStreamTest {
  private final CompletableFuture<Boolean> requested = new CompletableFuture<>();

  private static AdminClient client(Duration timeout, ScriptedNode... nodes) {
    Endpoints endpoints =
        new Endpoints(Stream.of(nodes).map(ScriptedNode::endpoint).toList(), "the test");
    return new AdminClient(endpoints, timeout);
  }

  private static boolean isForStatus(Request request) {
    return request.target().equals("GET /v1/status");
  }

  private Reply freezeAtRequest(Request request) {
    if (!isForStatus(request)) {
      requested.complete(true);
    }
    return requested.isDone() ? new Reply.Silence() : status("1", "leader", 1, "1");
  }

  private Reply leadAfterwards(Request request) {
    if (!isForStatus(request)) {
      return new Reply.Json(200, "a snapshot");
    }
    return requested.isDone() ? status("2", "leader", 2, "2") : status("2", "follower", 1, "1");
  }

  /// The default time limit is 5 seconds. A busy machine gets a little more.
  @Test
  void nextLeaderIsAskedInTimeIfTheFirstOneFreezes() throws Exception {
    try (ScriptedNode first = ScriptedNode.start(this::freezeAtRequest);
        ScriptedNode second = ScriptedNode.start(this::leadAfterwards);
        SnapshotStream snapshot = client(Duration.ofSeconds(8), first, second).snapshot()) {
      assertThat(snapshot.endpoint()).isEqualTo(second.endpoint());
      assertThat(snapshot.bytes()).hasContent("a snapshot");
    }
  }

  /// A program may need long for its state. The node answers other requests meanwhile, except for
  /// the first one, which is lost.
  @Test
  void workingNodeGetsOneRequest() throws Exception {
    AtomicInteger checks = new AtomicInteger();
    CompletableFuture<Boolean> checked = new CompletableFuture<>();
    try (ScriptedNode node =
            ScriptedNode.start(request -> {
              if (!isForStatus(request)) {
                requested.complete(true);
                checked.join();
                return new Reply.Json(200, "a snapshot");
              }
              if (requested.isDone() && checks.incrementAndGet() == 1) {
                return new Reply.Silence();
              }
              if (requested.isDone()) {
                checked.complete(true);
              }
              return status("1", "leader", 1, "1");
            });
        SnapshotStream snapshot = client(Duration.ofMinutes(10), node).snapshot()) {
      assertThat(snapshot.bytes()).hasContent("a snapshot");
      assertThat(node.requests()).filteredOn(request -> !isForStatus(request)).hasSize(1);
    }
  }
}
