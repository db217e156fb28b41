package io.raftctl.client;

import static io.raftctl.client.ScriptedNode.done;
import static io.raftctl.client.ScriptedNode.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.client.ScriptedNode.Request;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// One node is near, and the others are 300 ms away.
@Slow
class FarClusterTest {
  /// A new connection and an answer.
  private static final Duration TWO_ROUND_TRIPS = Duration.ofMillis(600);

  private static final String TRANSFER = "POST /v1/leader/transfer";
  private static final String CLUSTER = "GET /v1/cluster";

  private static ScriptedNode far(Function<Request, Reply> script) throws Exception {
    return ScriptedNode.start(request -> {
      LockSupport.parkNanos(TWO_ROUND_TRIPS.toNanos());
      return script.apply(request);
    });
  }

  private static ClusterClient client(ScriptedNode... nodes) {
    List<Address> endpoints = List.of(nodes).stream().map(ScriptedNode::endpoint).toList();
    return new ClusterClient(
        new Endpoints(endpoints, "the test"), Duration.ofSeconds(10), new ClientSession(0xc0ffee));
  }

  private static Reply cluster(String leader, long term) {
    String known = leader == null ? "null" : "\"" + leader + "\"";
    return new Reply.Json(
        200,
        """
        {"cluster":"c","leader":%s,"term":%d,"nodes":[{"id":"1","reachable":true}]}\
        """
            .formatted(known, term));
  }

  @Test
  void distantLeaderIsFoundWithoutAHint() throws Exception {
    try (ScriptedNode near = ScriptedNode.start(_ -> status("1", "candidate", 1, null));
        ScriptedNode leader =
            far(request ->
                request.target().equals("GET /v1/status")
                    ? status("2", "leader", 1, "2")
                    : done("OK"))) {
      assertThat(client(near, leader).submit("put k v")).isInstanceOf(Outcome.Done.class);
    }
  }

  /// A large value may need longer than the first try on a slow link, in either direction.
  @Test
  @LongRun
  void laterTriesHaveMoreTime() throws Exception {
    try (ScriptedNode leader =
        ScriptedNode.leader(_ -> {
          LockSupport.parkNanos(Duration.ofMillis(2_500).toNanos());
          return done("v");
        })) {
      assertThat(client(leader).read("get k").reply()).isEqualTo("v");
      assertThat(leader.count("POST /v1/read")).isEqualTo(2);
    }
  }

  /// A second try would need a new connection, which is as slow as the first one.
  @Test
  @LongRun
  void largeCommandHasMoreTimeForItsFirstTry() throws Exception {
    try (ScriptedNode leader =
        far(request -> {
          if (request.target().equals("GET /v1/status")) {
            return status("1", "leader", 1, "1");
          }
          LockSupport.parkNanos(Duration.ofSeconds(2).toNanos());
          return done("OK");
        })) {
      assertThat(client(leader).submit("put k " + "x".repeat(700_000)))
          .isInstanceOf(Outcome.Done.class);
      assertThat(leader.count("POST /v1/submit")).isEqualTo(1);
    }
  }

  @Test
  void largeCommandIsRepeatedWithinTheDefaultTimeoutIfTheLeaderIsSilent() throws Exception {
    AtomicInteger tries = new AtomicInteger();
    try (ScriptedNode leader =
        ScriptedNode.leader(_ -> tries.incrementAndGet() == 1 ? new Reply.Silence() : done("OK"))) {
      Endpoints endpoints = new Endpoints(List.of(leader.endpoint()), "the test");
      ClusterClient client =
          new ClusterClient(endpoints, Duration.ofSeconds(5), new ClientSession());

      assertThat(client.submit("put k " + "x".repeat(40_000))).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void nodeIsFoundByItsOwnStatus() throws Exception {
    Reply members =
        new Reply.Json(
            200,
            """
            {"cluster":"c","leader":"1","term":1,"nodes":[
             {"id":"1","reachable":true},{"id":"2","address":"inside:8080","reachable":true}]}\
            """);
    try (ScriptedNode near =
            ScriptedNode.start(request ->
                request.target().equals(CLUSTER) ? members : status("1", "leader", 1, "1"));
        ScriptedNode other = far(_ -> status("2", "follower", 1, "1"))) {
      assertThat(new AdminClient(client(near, other)).reach("2").endpoint())
          .isEqualTo(other.endpoint());
    }
  }

  /// After "certainly not done", a script would transfer the leadership once more.
  @Test
  void unconfirmedTransferIsIndeterminate() throws Exception {
    AtomicBoolean answered = new AtomicBoolean();
    try (ScriptedNode leader =
        ScriptedNode.leader(request ->
            switch (request.target()) {
              case CLUSTER -> cluster(answered.get() ? null : "1", 1);
              case TRANSFER -> {
                answered.set(true);
                yield new Reply.Json(200, "{\"target\":\"2\"}");
              }
              default -> new Reply.Close();
            })) {
      ClusterClient client =
          new ClusterClient(
              new Endpoints(List.of(leader.endpoint()), "the test"),
              Duration.ofSeconds(2),
              new ClientSession(0xc0ffee));
      assertThatExceptionOfType(ClusterException.class)
          .isThrownBy(() -> new AdminClient(client).transfer(null))
          .matches(e -> e.problem().code() == ErrorCode.INDETERMINATE);
      assertThat(leader.count(TRANSFER)).isOne();
    }
  }

  /// The near node is cut off from the others.
  @Test
  void viewOfADistantMajorityIsAwaited() throws Exception {
    try (ScriptedNode near = ScriptedNode.start(_ -> cluster(null, 1));
        ScriptedNode other = far(_ -> cluster("2", 2))) {
      assertThat(new AdminClient(client(near, other)).status().leader()).isEqualTo("2");
    }
  }

  /// With `--slow 20`, the time limit of `status` is 100 s.
  @Test
  @Timeout(30)
  @LongRun
  void silentNodeDoesNotDelayTheOnlyViewUntilTheTimeLimit() throws Exception {
    try (ScriptedNode near = ScriptedNode.start(_ -> cluster(null, 1));
        ScriptedNode silent = ScriptedNode.start(_ -> new Reply.Silence())) {
      Endpoints endpoints = new Endpoints(List.of(near.endpoint(), silent.endpoint()), "the test");
      ClusterClient client =
          new ClusterClient(endpoints, Duration.ofMinutes(2), new ClientSession(0xc0ffee));
      assertThat(new AdminClient(client).status().term()).isEqualTo(1);
    }
  }
}
