package io.raftctl.client;

import static io.raftctl.client.ScriptedNode.done;
import static io.raftctl.client.ScriptedNode.error;
import static io.raftctl.client.ScriptedNode.notLeader;
import static io.raftctl.client.ScriptedNode.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.CommandSize;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.api.RequestId;
import io.raftctl.api.status.Members;
import io.raftctl.client.Outcome.RequestStatus;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.Tokens;
import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Slow;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A command is repeated under its request id, and reported as not applied only if that is certain.
@Slow
class ClusterClientTest {
  private static final String SUBMIT = "POST /v1/submit";
  private static final String READ = "POST /v1/read";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @Test
  void commandIsSentToTheLeaderOnly() throws Exception {
    try (ScriptedNode follower = ScriptedNode.start(_ -> status("2", "follower", 1, "1"));
        ScriptedNode leader = ScriptedNode.leader(_ -> done("OK"))) {
      Outcome outcome = client(TIMEOUT, follower.endpoint(), leader.endpoint()).submit("put k v");

      assertThat(outcome).isEqualTo(new Outcome.Done(new RequestId(0xc0ffee, 1), 7, 2, true, "OK"));
      assertThat(follower.count(SUBMIT)).isZero();
      assertThat(leader.requests().getLast().body())
          .containsEntry("command", "put k v")
          .containsEntry("requestId", "0000000000c0ffee-1")
          .containsEntry("since", 3)
          .containsEntry("settledBelow", 1)
          .containsKey("timeoutMillis");
    }
  }

  @Test
  void leaderOutsideTheEndpointsIsFound() throws Exception {
    try (ScriptedNode leader = ScriptedNode.leader(_ -> done("OK"));
        ScriptedNode follower =
            ScriptedNode.start(request ->
                request.target().equals(SUBMIT)
                    ? notLeader(leader.endpoint())
                    : status("2", "follower", 1, "1"))) {
      assertDone(client(TIMEOUT, follower.endpoint()).submit("put k v"));
      assertThat(follower.count(SUBMIT)).isOne();
      assertThat(leader.count(SUBMIT)).isOne();
    }
  }

  @Test
  void closedEndpointIsSkipped() throws Exception {
    try (ScriptedNode leader = ScriptedNode.leader(_ -> done("OK"))) {
      assertDone(client(TIMEOUT, closedPort(), leader.endpoint()).submit("put k v"));
    }
  }

  /// A command that was not sent is certainly not applied, even if the leader does not answer.
  @Test
  void tooLargeCommandIsNotSent() throws Exception {
    try (ScriptedNode leader = ScriptedNode.leader(_ -> new Reply.Silence())) {
      ClusterClient client = client(Duration.ofSeconds(1), leader.endpoint());
      String command = "put k " + "ä".repeat(CommandSize.BYTES_MAX / 2);
      assertThat(client.submit(command))
          .isEqualTo(
              new Outcome.NotApplied(
                  RequestId.NONE, Problem.tooLarge(CommandSize.DEFAULT_BYTES_MAX)));
      assertThat(leader.count(SUBMIT)).isZero();
    }
  }

  /// A paused process still accepts connections, and would accept the command once it continues.
  @Test
  void silentNodeGetsNoCommand() throws Exception {
    try (ScriptedNode silent = ScriptedNode.start(_ -> new Reply.Silence());
        ScriptedNode leader = ScriptedNode.leader(_ -> done("OK"))) {
      assertDone(client(TIMEOUT, silent.endpoint(), leader.endpoint()).submit("put k v"));
      assertThat(silent.count(SUBMIT)).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"not-leader", "unavailable"})
  void refusedCommandIsSentAgain(String code) throws Exception {
    AtomicInteger asked = new AtomicInteger();
    try (ScriptedNode leader =
        ScriptedNode.leader(_ -> asked.incrementAndGet() < 4 ? error(503, code) : done("OK"))) {
      assertDone(client(TIMEOUT, leader.endpoint()).submit("put k v"));
      assertThat(leader.count(SUBMIT)).isEqualTo(4);
      assertThat(leader.requests())
          .filteredOn(request -> request.target().equals(SUBMIT))
          .extracting(request -> request.body().getString("requestId"))
          .containsOnly("0000000000c0ffee-1");
    }
  }

  @Test
  void addressesAreDoubtedOnlyIfNoNodeAnswers() throws Exception {
    Duration second = Duration.ofSeconds(1);
    try (ScriptedNode leader = ScriptedNode.leader(_ -> error(503, "unavailable"))) {
      ClusterClient client = client(second, leader.endpoint());
      assertThat(problem(() -> client.read("keys")).hint())
          .isEqualTo("check the nodes with 'raftctl status'");
    }
    ClusterClient client = client(second, closedPort());
    assertThat(problem(() -> client.read("keys")).hint())
        .isEqualTo("check the nodes with 'raftctl status', and the addresses in the test");
  }

  @Test
  void unansweredStaleReadSaysWhatToCheck() throws Exception {
    try (ScriptedNode silent = ScriptedNode.leader(_ -> new Reply.Silence())) {
      ClusterClient client = client(Duration.ofSeconds(1), silent.endpoint());
      assertThat(problem(() -> client.read("keys", "stale")).hint())
          .isEqualTo("check the nodes with 'raftctl status', and the addresses in the test");
    }
  }

  @Test
  void staleReadThatABusyNodeRefusesIsRepeated() throws Exception {
    AtomicInteger asked = new AtomicInteger();
    try (ScriptedNode node =
        ScriptedNode.leader(
            _ -> asked.incrementAndGet() < 3 ? error(503, "unavailable") : done("v"))) {
      assertThat(client(TIMEOUT, node.endpoint()).read("get k", "stale").reply()).isEqualTo("v");
    }
  }

  /// A paused node blocks the link once it continues.
  @Test
  void unansweredBlockIsIndeterminate() throws Exception {
    try (ScriptedNode paused = ScriptedNode.leader(_ -> new Reply.Silence())) {
      ClusterClient client = client(Duration.ofSeconds(1), paused.endpoint());
      Problem problem = problem(() -> new AdminClient(client).setLinks("1", true, null));
      assertThat(problem.code()).isEqualTo(ErrorCode.INDETERMINATE);
      assertThat(problem.message()).startsWith("whether node 1 has changed its links is unknown: ");
    }
    ClusterClient client = client(Duration.ofSeconds(1), closedPort());
    assertThat(problem(() -> new AdminClient(client).setLinks("1", true, null)).code())
        .isEqualTo(ErrorCode.UNAVAILABLE);
  }

  /// A program may need long for its snapshot, so the only request has the whole time.
  @Test
  void failureOfASnapshotIsFinal() throws Exception {
    try (ScriptedNode leader = ScriptedNode.leader(_ -> error(500, "failed"))) {
      ClusterClient client = client(Duration.ofMinutes(10), leader.endpoint());
      ClusterException failure =
          catchThrowableOfType(
              ClusterException.class, () -> new AdminClient(client).snapshot().close());
      assertThat(failure.problem().code()).isEqualTo(ErrorCode.FAILED);
      assertThat(leader.requests().getLast().target())
          .matches("GET /v1/snapshot\\?timeoutMillis=5\\d{5}");
    }
  }

  @Test
  void snapshotIsNotRequestedWithATokenInPlainText() throws Exception {
    ClientCredentials credentials = ClientCredentials.NONE.withToken(Tokens::create);
    try (ScriptedNode node = ScriptedNode.start(_ -> new Reply.Close())) {
      Address exposed = new Address("0.0.0.0", node.endpoint().port());
      NodeClient elsewhere = new NodeClient(exposed, credentials, Deadline.after(TIMEOUT));
      assertThat(problem(() -> elsewhere.snapshot(false)))
          .isEqualTo(
              new Problem(
                  ErrorCode.DENIED,
                  exposed + " would get the token in plain text",
                  "use TLS, with --tls-ca"));
      assertThat(node.requests()).isEmpty();
    }
  }

  @Test
  void cancelledCommandIsNotAppliedAfterALostAnswer() throws Exception {
    AtomicInteger asked = new AtomicInteger();
    try (ScriptedNode leader =
        ScriptedNode.leader(
            _ -> asked.incrementAndGet() == 1 ? new Reply.Close() : error(409, "cancelled"))) {
      Outcome outcome = client(TIMEOUT, leader.endpoint()).submit("put k v");

      assertThat(((Outcome.NotApplied) outcome).problem().code()).isEqualTo(ErrorCode.CANCELLED);
    }
  }

  @Test
  void expiredSessionIsReplacedIfNoAnswerWasLost() throws Exception {
    try (ScriptedNode leader =
        ScriptedNode.leader(request ->
            request.body().getString("requestId").startsWith("0000000000c0ffee")
                ? error(410, "expired")
                : done("OK"))) {
      ClusterClient client = client(TIMEOUT, leader.endpoint());

      assertDone(client.submit("put k v"));
      assertDone(client.submit("put k v"));
      assertThat(leader.count(SUBMIT)).isEqualTo(3);
    }
  }

  @Test
  void onlySettledRequestsAreReportedAsSettled() throws Exception {
    AtomicInteger lost = new AtomicInteger();
    try (ScriptedNode leader =
        ScriptedNode.leader(request ->
            request.body().getString("command").equals("lost")
                ? lost.incrementAndGet() == 1 ? new Reply.Close() : error(400, "invalid")
                : done("OK"))) {
      ClusterClient client = client(TIMEOUT, leader.endpoint());
      for (String command : List.of("a", "b", "lost", "c", "d")) {
        client.submit(command);
      }

      assertThat(leader.requests())
          .filteredOn(request -> request.target().equals(SUBMIT))
          .filteredOn(request -> !request.body().getString("command").equals("lost"))
          .extracting(request -> request.body().getInt("settledBelow"))
          .containsExactly(1, 2, 3, 3);
    }
  }

  @Test
  void outcomeIsQueriedAndCancelled() throws Exception {
    AtomicInteger asked = new AtomicInteger();
    try (ScriptedNode leader =
        ScriptedNode.leader(request ->
            asked.incrementAndGet() == 1
                ? new Reply.Close()
                : request.body().getBoolean("cancel")
                    ? new Reply.Json(200, "{\"state\":\"cancelled\",\"index\":9,\"term\":2}")
                    : new Reply.Json(
                        200,
                        "{\"state\":\"applied\",\"index\":7,\"term\":2,\"ok\":true,"
                            + "\"reply\":\"1\",\"asOf\":9}"))) {
      ClusterClient client = client(TIMEOUT, leader.endpoint());
      RequestId id = new RequestId(7, 1);

      assertThat(client.outcome(id, 5, false))
          .isEqualTo(new RequestStatus.Applied(new Outcome.Done(id, 7, 2, true, "1")));
      assertThat(client.outcome(id, 5, true)).isEqualTo(new RequestStatus.Cancelled(9, 2));
      assertThat(leader.requests().getLast().body())
          .containsEntry("requestId", "0000000000000007-1")
          .containsEntry("since", 5)
          .containsEntry("cancel", true);
    }
  }

  @ParameterizedTest
  @MethodSource("refusals")
  void refusalIsFinal(String code, ErrorCode known) throws Exception {
    try (ScriptedNode leader = ScriptedNode.leader(_ -> error(400, code))) {
      assertThat(client(TIMEOUT, leader.endpoint()).submit("put k v"))
          .isEqualTo(
              new Outcome.NotApplied(
                  new RequestId(0xc0ffee, 1), new Problem(known, "it is " + code, "do better")));
      assertThat(leader.count(SUBMIT)).isOne();
    }
  }

  static Stream<Arguments> refusals() {
    return Stream.of(
        Arguments.of("invalid", ErrorCode.INVALID),
        Arguments.of("denied", ErrorCode.DENIED),
        Arguments.of("too-large", ErrorCode.TOO_LARGE),
        Arguments.of("not-found", ErrorCode.NOT_FOUND));
  }

  /// On a busy machine, a command may not be sent in time. Then it is not applied.
  @Test
  void silentNodeIsGivenUpAtTheTimeout() throws Exception {
    AtomicLong start = new AtomicLong();
    try (ScriptedNode leader = ScriptedNode.leader(_ -> new Reply.Silence())) {
      ClusterClient client = client(Duration.ofMillis(400), leader.endpoint());
      Await.until(
          "the outcome of a command is unknown",
          () -> {
            start.set(System.nanoTime());
            return client.submit("put k v") instanceof Outcome.Indeterminate;
          });

      assertThat(millisSince(start.get())).isGreaterThanOrEqualTo(400);
      assertThat(leader.count(SUBMIT)).isOne();
    }
  }

  @Test
  void commandWithoutAnyAnsweringNodeIsNotApplied() throws Exception {
    try (ScriptedNode silent = ScriptedNode.start(_ -> new Reply.Silence())) {
      long start = System.nanoTime();
      Outcome outcome =
          client(Duration.ofMillis(400), silent.endpoint(), closedPort()).submit("put k v");

      assertThat(outcome).isInstanceOf(Outcome.NotApplied.class);
      assertThat(((Outcome.NotApplied) outcome).problem().code()).isEqualTo(ErrorCode.UNAVAILABLE);
      assertThat(millisSince(start)).isGreaterThanOrEqualTo(400);
    }
  }

  @Test
  void interruptIsNotReportedAsATimeout() throws Exception {
    try (ScriptedNode follower = ScriptedNode.start(_ -> status("1", "follower", 1, null))) {
      ClusterClient client = client(Duration.ofMinutes(1), follower.endpoint());
      Thread.currentThread().interrupt();
      try {
        assertThat(client.submit("put k v"))
            .isInstanceOfSatisfying(
                Outcome.NotApplied.class,
                outcome -> assertThat(outcome.problem().message()).startsWith("interrupted: "));
      } finally {
        assertThat(Thread.interrupted()).isTrue();
      }
    }
  }

  @Test
  void interruptEndsTheWaitForTheStatus() throws Exception {
    try (ScriptedNode paused = ScriptedNode.start(_ -> new Reply.Silence())) {
      Thread.currentThread().interrupt();
      Problem problem =
          problem(new AdminClient(client(Duration.ofSeconds(2), paused.endpoint()))::status);
      assertThat(Thread.interrupted()).isTrue();
      assertThat(problem).isEqualTo(Problem.unavailable("interrupted", ""));
    }
  }

  /// The client may have lost its permission after the first attempt, or because of it.
  @Test
  void refusalLeavesTheOutcomeOfAnEarlierAttemptUnknown() throws Exception {
    Members.Change change = new Members.Change(List.of(), List.of(), List.of("2"));
    assertThat(problemAfterALostAnswer(403, "denied", client -> client.changeMembers(change)))
        .isEqualTo(ErrorCode.INDETERMINATE);
    assertThat(problemAfterALostAnswer(403, "denied", client -> client.revokeToken("t")))
        .isEqualTo(ErrorCode.INDETERMINATE);
  }

  /// The state machine gives all attempts the reply to the first one that was applied.
  @Test
  void negativeReplySettlesAnEarlierChangeOfTheTokens() throws Exception {
    assertThat(problemAfterALostAnswer(409, "negative", client -> client.revokeToken("t")))
        .isEqualTo(ErrorCode.NEGATIVE);
  }

  private interface Change {
    void by(AdminClient client);
  }

  /// The error of a change whose first attempt gets no answer, and whose second one is refused.
  private static ErrorCode problemAfterALostAnswer(int status, String code, Change change)
      throws Exception {
    AtomicInteger asked = new AtomicInteger();
    try (ScriptedNode leader =
        ScriptedNode.leader(
            _ -> asked.incrementAndGet() == 1 ? new Reply.Close() : error(status, code))) {
      ClusterClient client = client(TIMEOUT, leader.endpoint());
      return problem(() -> change.by(new AdminClient(client))).code();
    }
  }

  @Test
  void repeatedChangeOfTheMembersSettlesALostAnswer() throws Exception {
    Members.Change change = new Members.Change(List.of(), List.of(), List.of("2"));
    AtomicInteger asked = new AtomicInteger();
    String members = "{\"cluster\":\"c\",\"members\":[],\"removed\":[\"2\"]}";
    try (ScriptedNode leader =
        ScriptedNode.leader(
            _ -> asked.incrementAndGet() == 1 ? new Reply.Close() : new Reply.Json(200, members))) {
      assertThat(
              new AdminClient(client(TIMEOUT, leader.endpoint())).changeMembers(change).removed())
          .containsExactly("2");
    }
  }

  @Test
  void readIsRepeatedAfterAnyFailure() throws Exception {
    AtomicInteger asked = new AtomicInteger();
    try (ScriptedNode leader =
        ScriptedNode.leader(_ ->
            switch (asked.incrementAndGet()) {
              case 1 -> new Reply.Close();
              case 2 -> error(500, "failed");
              case 3 -> new Reply.Json(200, "{}");
              default -> done("v");
            })) {
      assertThat(client(TIMEOUT, leader.endpoint()).read("get k").ok()).isTrue();
      assertThat(leader.count(READ)).isEqualTo(4);
    }
  }

  /// The client gives up a silent node after two seconds, to have time for another one.
  @Test
  void respondingNodeGetsTheWholeTimeForARead() throws Exception {
    String answer = ((Reply.Json) done("all keys")).body();
    try (ScriptedNode node =
        ScriptedNode.leader(_ -> new Reply.Working(Duration.ofMillis(2_500), answer))) {
      assertThat(client(Duration.ofSeconds(20), node.endpoint()).read("keys").reply())
          .isEqualTo("all keys");
      assertThat(node.count(READ)).isOne();
    }
  }

  @Test
  void failureAfterTheFirstBlankIsRecognized() throws Exception {
    String refusal = ((Reply.Json) error(400, "invalid")).body();
    try (ScriptedNode node = ScriptedNode.leader(_ -> new Reply.Working(Duration.ZERO, refusal))) {
      assertThat(problem(() -> client(TIMEOUT, node.endpoint()).read("keys")).code())
          .isEqualTo(ErrorCode.INVALID);
    }
  }

  @Test
  void nodeThatFreezesDuringItsAnswerIsGivenUp() throws Exception {
    AtomicInteger reads = new AtomicInteger();
    try (ScriptedNode node =
        ScriptedNode.leader(
            _ -> reads.incrementAndGet() == 1 ? new Reply.Frozen() : done("all keys"))) {
      assertThat(client(Duration.ofSeconds(20), node.endpoint()).read("keys").ok()).isTrue();
      assertThat(reads).hasValue(2);
    }
  }

  @Test
  void slowAnswerIsReportedAsSlow() throws Exception {
    try (ScriptedNode node =
        ScriptedNode.leader(_ -> new Reply.Working(Duration.ofSeconds(3), ""))) {
      ClusterClient client = client(Duration.ofSeconds(1), node.endpoint());
      assertThat(problem(() -> client.read("keys")))
          .isEqualTo(
              Problem.unavailable(
                  node.endpoint() + " was still sending its answer when the time was over",
                  "give it more time with --timeout"));
    }
  }

  @Test
  void requestIdsCountUpWithinASession() throws Exception {
    try (ScriptedNode leader = ScriptedNode.leader(_ -> done("OK"))) {
      ClusterClient client = client(TIMEOUT, leader.endpoint());

      assertThat(client.submit("a").requestId()).hasToString("0000000000c0ffee-1");
      assertThat(client.submit("b").requestId()).hasToString("0000000000c0ffee-2");
    }
  }

  static Problem problem(ThrowingCallable call) {
    return catchThrowableOfType(ClusterException.class, call).problem();
  }

  static ClusterClient client(Duration timeout, Address... endpoints) {
    return new ClusterClient(
        new Endpoints(List.of(endpoints), "the test"), timeout, new ClientSession(0xc0ffee));
  }

  private static void assertDone(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
  }

  private static long millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1_000_000;
  }

  /// A port on which no process listens.
  private static Address closedPort() throws Exception {
    return new Address("127.0.0.1", FreePorts.choose());
  }
}
