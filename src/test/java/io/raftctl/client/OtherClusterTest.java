package io.raftctl.client;

import static io.raftctl.client.ClusterClientTest.client;
import static io.raftctl.client.ScriptedNode.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.client.ScriptedNode.Reply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Addresses that belong to nodes of another cluster by now.
class OtherClusterTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static Reply status(String cluster, String role, String leader) {
    return new Reply.Json(
        200,
        """
        {"cluster":"%s","id":"1","role":"%s","term":1,"leader":%s,"commitIndex":3}\
        """
            .formatted(cluster, role, leader));
  }

  @Test
  void endpointsOfTwoClustersAreRefused() throws Exception {
    try (ScriptedNode one = ScriptedNode.start(_ -> status("a", "follower", null));
        ScriptedNode other = ScriptedNode.start(_ -> status("b", "follower", null))) {
      Outcome outcome = client(TIMEOUT, one.endpoint(), other.endpoint()).submit("put k v");

      assertThat(outcome).isInstanceOf(Outcome.NotApplied.class);
      Problem problem = ((Outcome.NotApplied) outcome).problem();
      assertThat(problem.code()).isEqualTo(ErrorCode.USAGE);
      assertThat(problem.message())
          .contains(one.endpoint() + " belongs to cluster 'a'")
          .contains(other.endpoint() + " belongs to cluster 'b'");
      assertThat(problem.hint()).endsWith("the addresses in the test");
    }
  }

  /// The node gets the command and does not answer. For the next two searches, a node of another
  /// cluster has its address.
  @Test
  void commandIsNotRepeatedInAnotherCluster() throws Exception {
    AtomicInteger searches = new AtomicInteger();
    List<String> clusters = new CopyOnWriteArrayList<>();
    try (ScriptedNode leader =
        ScriptedNode.start(request -> {
          boolean search = request.target().equals("GET /v1/status");
          int number = search ? searches.incrementAndGet() : searches.get();
          String cluster = number == 2 || number == 3 ? "b" : "a";
          if (search) {
            return status(cluster, "leader", "\"1\"");
          }
          clusters.add(cluster);
          return clusters.size() == 1 ? new Reply.Close() : done("OK");
        })) {
      assertThat(client(TIMEOUT, leader.endpoint()).submit("put k v"))
          .isInstanceOf(Outcome.Done.class);
      assertThat(clusters).containsExactly("a", "a");
    }
  }
}
