package io.raftctl.client;

import static io.raftctl.client.ClusterClientTest.client;
import static io.raftctl.client.ClusterClientTest.problem;
import static io.raftctl.client.ScriptedNode.done;
import static io.raftctl.client.ScriptedNode.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.api.RequestId;
import io.raftctl.api.status.Members;
import io.raftctl.client.ScriptedNode.Reply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Without an answer that can be understood, the outcome of a change is unknown, and the client
/// tries again.
class UnansweredChangeTest {
  static Stream<Reply> doubtful() {
    return Stream.of(
        new Reply.Close(),
        new Reply.Bytes("HTTP/1.1 200 OK\r\nContent-Le"),
        new Reply.Bytes("HTTP/1.1 200 OK\r\nContent-Length: 50\r\n\r\n{\"index\":"),
        new Reply.Bytes("SSH-2.0-OpenSSH_9.2\r\n"),
        new Reply.Json(200, "{}"),
        new Reply.Json(200, "OK"),
        new Reply.Json(200, "[".repeat(1 << 20)),
        new Reply.Json(404, "<html>nothing here</html>"),
        new Reply.Json(302, "{}"),
        new Reply.Json(401, "{}"),
        error(500, "failed"),
        error(504, "indeterminate"),
        error(599, "something-new"));
  }

  @ParameterizedTest
  @MethodSource("doubtful")
  void retryHasTheSameRequestId(Reply reply) throws Exception {
    AtomicInteger asked = new AtomicInteger();
    try (ScriptedNode leader =
        ScriptedNode.leader(_ -> asked.incrementAndGet() < 3 ? reply : done("first"))) {
      Outcome outcome = client(Duration.ofSeconds(5), leader.endpoint()).submit("put k v");

      assertThat(outcome)
          .isEqualTo(new Outcome.Done(new RequestId(0xc0ffee, 1), 7, 2, true, "first"));
      assertThat(leader.requests())
          .filteredOn(request -> request.target().equals("POST /v1/submit"))
          .hasSize(3)
          .extracting(request -> request.body().getString("requestId"))
          .containsOnly("0000000000c0ffee-1");
    }
  }

  @ParameterizedTest
  @MethodSource("doubtful")
  void unansweredCommandIsIndeterminate(Reply reply) throws Exception {
    Outcome outcome = atTheTimeout(1, _ -> reply, client -> client.submit("put k v"));

    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Indeterminate.class, unknown -> assertThat(unknown.since()).isEqualTo(3));
    assertThat(outcome.requestId()).hasToString("0000000000c0ffee-1");
  }

  @Test
  void reasonOfANodeIsKeptAfterALaterTimeout() throws Exception {
    Outcome outcome =
        atTheTimeout(
            2,
            attempt -> attempt == 1 ? error(504, "indeterminate") : new Reply.Close(),
            client -> client.submit("put k v"));

    assertThat(((Outcome.Indeterminate) outcome).reason()).isEqualTo("it is indeterminate");
  }

  /// The first attempt may have been accepted, whatever the answer to a later one is.
  @ParameterizedTest
  @ValueSource(strings = {"invalid", "denied", "too-large", "not-leader", "unavailable", "expired"})
  void refusedRetryIsStillIndeterminate(String code) throws Exception {
    Outcome outcome =
        atTheTimeout(
            2,
            attempt -> attempt == 1 ? new Reply.Close() : error(400, code),
            client -> client.submit("put k v"));

    assertThat(outcome).isInstanceOf(Outcome.Indeterminate.class);
  }

  /// A leader may commit a change although its answer was lost.
  @Test
  void unansweredMembershipChangeIsIndeterminate() throws Exception {
    Members.Change change = new Members.Change(List.of(), List.of(), List.of("2"));
    Problem lost =
        atTheTimeout(
            1,
            _ -> new Reply.Silence(),
            client -> problem(() -> new AdminClient(client).changeMembers(change)));
    assertThat(lost.code()).isEqualTo(ErrorCode.INDETERMINATE);
    assertThat(lost.hint()).contains("raftctl member ls");

    Problem refused =
        atTheTimeout(
            1,
            _ -> error(503, "unavailable"),
            client -> problem(() -> new AdminClient(client).changeMembers(change)));
    assertThat(refused.code()).isEqualTo(ErrorCode.UNAVAILABLE);
  }

  /// After a lost answer it is unknown whether the request was cancelled. A query changes nothing.
  @Test
  void onlyCancellationsCanBeIndeterminate() throws Exception {
    assertThat(problemOfOutcome(true).code()).isEqualTo(ErrorCode.INDETERMINATE);
    assertThat(problemOfOutcome(false).code()).isEqualTo(ErrorCode.UNAVAILABLE);
  }

  private static Problem problemOfOutcome(boolean cancel) throws Exception {
    return atTheTimeout(
        1,
        _ -> new Reply.Close(),
        client -> problem(() -> client.outcome(new RequestId(7, 1), 0, cancel)));
  }

  private interface Call<T> {
    T to(ClusterClient client) throws Exception;
  }

  /// The result of a call that ends at its time limit, because the leader never gives a final
  /// answer. If the leader gets fewer attempts, the call is repeated with a longer limit.
  ///
  /// @param attempts how many attempts the leader must get
  /// @param reply the reply to each attempt, by its number
  private static <T> T atTheTimeout(int attempts, IntFunction<Reply> reply, Call<T> call)
      throws Exception {
    Duration limit = Duration.ofMillis(200);
    while (true) {
      AtomicInteger asked = new AtomicInteger();
      try (ScriptedNode leader = ScriptedNode.leader(_ -> reply.apply(asked.incrementAndGet()))) {
        T result = call.to(client(limit, leader.endpoint()));
        if (asked.get() >= attempts) {
          return result;
        }
      }
      limit = limit.multipliedBy(3);
      assertThat(limit).as("time for %s attempts", attempts).isLessThan(Duration.ofMinutes(1));
    }
  }
}
