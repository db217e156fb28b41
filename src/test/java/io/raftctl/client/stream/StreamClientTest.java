package io.raftctl.client.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.client.Endpoints;
import io.raftctl.client.Outcome;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.stream.ScriptedStreamNode.Answer;
import io.raftctl.client.stream.ScriptedStreamNode.Received;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.Tokens;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Slow
class StreamClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Test
  void commandsArriveOnceAndInOrder() throws IOException {
    try (ScriptedStreamNode node = new ScriptedStreamNode(_ -> Answer.DONE);
        StreamClient client = client(node.endpoint(), TIMEOUT)) {
      List<Outcome> outcomes = outcomes(submit(client, 5000));

      assertThat(outcomes).allMatch(Outcome.Done.class::isInstance);
      assertThat(node.received())
          .extracting(Received::sequence)
          .containsExactlyElementsOf(LongStream.rangeClosed(1, 5000).boxed().toList());
    }
  }

  /// On a new connection to a distant node, a large batch would take so long that the client leaves
  /// the node as silent.
  @Test
  void batchesAreSmall() throws IOException {
    try (ScriptedStreamNode node = new ScriptedStreamNode(_ -> Answer.DONE);
        StreamClient client = client(node.endpoint(), TIMEOUT)) {
      List<Outcome> outcomes = outcomes(submit(client, 64, new byte[10_000]));

      assertThat(outcomes).allMatch(Outcome.Done.class::isInstance);
      assertThat(node.batchSizes()).isNotEmpty().allMatch(commands -> commands <= 3);
    }
  }

  /// The second request and all later ones are refused, as by a deposed leader.
  @Test
  void refusedRequestsAreRepeatedInOrder() throws IOException {
    try (ScriptedStreamNode node =
            new ScriptedStreamNode(
                it -> it.stream() == 0 && it.sequence() > 1 ? Answer.NOT_LEADER : Answer.DONE);
        StreamClient client = client(node.endpoint(), TIMEOUT)) {
      List<Outcome> outcomes = outcomes(submit(client, 4));

      assertThat(outcomes).allMatch(Outcome.Done.class::isInstance);
      assertThat(node.received())
          .filteredOn(it -> it.stream() == 1)
          .extracting(Received::sequence)
          .isSorted()
          .endsWith(4L)
          .doesNotContain(1L);
      assertThat(node.received()).extracting(Received::stream).isSorted();
    }
  }

  /// This scripted node accepts the second command; a cluster would refuse it, because it follows
  /// the first.
  @Test
  void eachCommandNamesItsPredecessor() throws IOException {
    try (ScriptedStreamNode node =
            new ScriptedStreamNode(
                it -> it.stream() == 0 && it.sequence() == 1 ? Answer.NOT_LEADER : Answer.DONE);
        StreamClient client = client(node.endpoint(), TIMEOUT)) {
      assertThat(outcomes(submit(client, 2))).allMatch(Outcome.Done.class::isInstance);
      assertThat(node.received())
          .allMatch(it -> it.after() == it.sequence() - 1)
          .allMatch(it -> it.since() == 5);
    }
  }

  @Test
  void requestsOfABrokenStreamKeepTheirIds() throws IOException {
    try (ScriptedStreamNode node =
            new ScriptedStreamNode(it ->
                it.stream() > 0
                    ? Answer.DONE
                    : it.sequence() == 3 ? Answer.BREAK : Answer.SILENCE);
        StreamClient client = client(node.endpoint(), TIMEOUT)) {
      assertThat(outcomes(submit(client, 3))).allMatch(Outcome.Done.class::isInstance);

      assertThat(node.received())
          .filteredOn(it -> it.stream() > 0)
          .extracting(Received::sequence)
          .containsExactly(1L, 2L, 3L);
      assertThat(node.received()).extracting(Received::session).containsOnly(sessionOf(node));
    }
  }

  @Test
  void requestsOfADeniedStreamAreNotApplied() throws IOException {
    try (ScriptedStreamNode node = new ScriptedStreamNode(_ -> Answer.DENY);
        StreamClient client = client(node.endpoint(), TIMEOUT)) {
      assertThat(outcomes(submit(client, 3)))
          .allSatisfy(it -> {
            assertThat(it).isInstanceOf(Outcome.NotApplied.class);
            assertThat(((Outcome.NotApplied) it).problem())
                .isEqualTo(new Problem(ErrorCode.DENIED, "no role", "get one"));
          });
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"REFUSE", "DENY_WITH_HINT"})
  void hintOfARefusalArrivesWhole(Answer answer) throws IOException {
    try (ScriptedStreamNode node = new ScriptedStreamNode(_ -> answer);
        StreamClient client = client(node.endpoint(), TIMEOUT)) {
      assertThat(((Outcome.NotApplied) outcomes(submit(client, 1)).getFirst()).problem())
          .isEqualTo(new Problem(ErrorCode.DENIED, "no role", ScriptedStreamNode.HINT));
    }
  }

  /// The node at the endpoint, which is on loopback, names a leader that is not.
  @Test
  void tokenIsNotSentInPlainText() throws IOException {
    ClientCredentials credentials = ClientCredentials.NONE.withToken(Tokens::create);
    try (ScriptedStreamNode node = new ScriptedStreamNode(_ -> Answer.LEADER_AT_ANY_HOST);
        StreamClient client =
            new StreamClient(endpoints(node.endpoint()).with(credentials), TIMEOUT)) {
      Outcome outcome = outcomes(submit(client, 1)).getFirst();
      assertThat(outcome).isInstanceOf(Outcome.NotApplied.class);
      assertThat(((Outcome.NotApplied) outcome).problem())
          .isEqualTo(
              new Problem(
                  ErrorCode.DENIED,
                  "0.0.0.0:" + node.endpoint().port() + " would get the token in plain text",
                  "use TLS, with --tls-ca"));
      assertThat(node.received()).hasSize(1);
    }
  }

  @Test
  void denialDoesNotSettleAnEarlierAttempt() throws IOException {
    try (ScriptedStreamNode node =
            new ScriptedStreamNode(it -> it.stream() == 0 ? Answer.BREAK : Answer.DENY);
        StreamClient client = client(node.endpoint(), TIMEOUT)) {
      assertThat(outcomes(submit(client, 1)).getFirst()).isInstanceOf(Outcome.Indeterminate.class);
    }
  }

  private static long sessionOf(ScriptedStreamNode node) {
    return node.received().getFirst().session();
  }

  @Test
  void expiredSessionIsReplacedIfNoAnswerWasLost() throws IOException {
    try (ScriptedStreamNode node =
            new ScriptedStreamNode(it -> it.stream() == 0 ? Answer.FORGOTTEN : Answer.DONE);
        StreamClient client = client(node.endpoint(), TIMEOUT)) {
      List<Outcome> outcomes = outcomes(submit(client, 3));

      assertThat(outcomes).allMatch(Outcome.Done.class::isInstance);
      assertThat(node.received())
          .filteredOn(it -> it.stream() > 0)
          .extracting(Received::session)
          .doesNotContain(sessionOf(node));
    }
  }

  @Test
  void lostAnswerInAnExpiredSessionIsIndeterminate() throws IOException {
    try (ScriptedStreamNode node =
            new ScriptedStreamNode(it -> it.stream() == 0 ? Answer.BREAK : Answer.FORGOTTEN);
        StreamClient client = client(node.endpoint(), TIMEOUT)) {
      assertThat(outcomes(submit(client, 1)).getFirst()).isInstanceOf(Outcome.Indeterminate.class);
      assertThat(node.received()).hasSize(2);
    }
  }

  @Test
  void reasonOfANodeIsKeptAfterALaterTimeout() throws IOException {
    try (ScriptedStreamNode node =
            new ScriptedStreamNode(it -> it.stream() == 0 ? Answer.INDETERMINATE : Answer.SILENCE);
        StreamClient client = client(node.endpoint(), Duration.ofMillis(1500))) {
      Outcome outcome = outcomes(submit(client, 1)).getFirst();

      assertThat(((Outcome.Indeterminate) outcome).reason()).isEqualTo("no quorum");
      assertThat(node.received()).hasSizeGreaterThan(1);
    }
  }

  @Test
  void cancelledRequestIsNotApplied() throws IOException {
    try (ScriptedStreamNode node =
            new ScriptedStreamNode(it -> it.stream() == 0 ? Answer.BREAK : Answer.CANCELLED);
        StreamClient client = client(node.endpoint(), TIMEOUT)) {
      assertThat(outcomes(submit(client, 1)).getFirst()).isInstanceOf(Outcome.NotApplied.class);
    }
  }

  /// The callback that gets the failure submits the next command.
  @Test
  void stoppingClientSendsNothingAfterAFailure() throws IOException {
    try (ScriptedStreamNode node =
            new ScriptedStreamNode(it -> it.stream() > 0 ? Answer.FORGOTTEN : Answer.BREAK);
        StreamClient client =
            StreamClient.stoppingAtFirstFailure(endpoints(node.endpoint()), TIMEOUT)) {
      CompletableFuture<Outcome> lost = new CompletableFuture<>();
      CompletableFuture<Outcome> next = new CompletableFuture<>();
      client.submit(
          "x".getBytes(UTF_8),
          outcome -> {
            client.submit("y".getBytes(UTF_8), next::complete);
            lost.complete(outcome);
          });

      assertThat(lost.join()).isInstanceOf(Outcome.Indeterminate.class);
      assertThat(next.join()).isInstanceOf(Outcome.NotApplied.class);
      assertThat(node.received()).extracting(Received::sequence).containsExactly(1L, 1L);
    }
  }

  @Test
  void readIsRepeatedWhenItsStreamBreaks() throws IOException {
    try (ScriptedStreamNode node =
            new ScriptedStreamNode(it -> it.stream() == 0 ? Answer.BREAK : Answer.DONE);
        StreamClient client = client(node.endpoint(), TIMEOUT)) {
      CompletableFuture<Outcome> read = new CompletableFuture<>();
      client.read("get k".getBytes(UTF_8), read::complete);

      assertThat(read.join()).isInstanceOf(Outcome.Done.class);
      assertThat(node.received()).hasSize(2);
    }
  }

  @Test
  void indeterminateRequestIsRepeated() throws IOException {
    try (ScriptedStreamNode node =
            new ScriptedStreamNode(it -> it.stream() == 0 ? Answer.INDETERMINATE : Answer.DONE);
        StreamClient client = client(node.endpoint(), TIMEOUT)) {
      assertThat(outcomes(submit(client, 1)).getFirst()).isInstanceOf(Outcome.Done.class);
      assertThat(node.received()).extracting(Received::stream).containsExactly(0, 1);
      assertThat(node.received()).extracting(Received::sequence).containsOnly(1L);
    }
  }

  @Test
  void unansweredCommandIsIndeterminateAtTheTimeout() throws IOException {
    try (ScriptedStreamNode node = new ScriptedStreamNode(_ -> Answer.SILENCE);
        StreamClient client = client(node.endpoint(), Duration.ofMillis(1500))) {
      long start = System.nanoTime();

      assertThat(outcomes(submit(client, 3))).allMatch(Outcome.Indeterminate.class::isInstance);
      assertThat(Duration.ofNanos(System.nanoTime() - start))
          .isBetween(Duration.ofMillis(1500), Duration.ofSeconds(5));
    }
  }

  @Test
  void silentNodeIsLeftInTimeForAnother() throws IOException {
    try (ScriptedStreamNode node =
            new ScriptedStreamNode(it -> it.stream() == 0 ? Answer.SILENCE : Answer.DONE);
        StreamClient client = client(node.endpoint(), Duration.ofSeconds(4))) {
      assertThat(outcomes(submit(client, 3))).allMatch(Outcome.Done.class::isInstance);
    }
  }

  /// A paused process is such a node: the operating system accepts its connections.
  @Test
  void nodeThatOnlyAcceptsConnectionsIsLeft() throws IOException {
    AtomicInteger asked = new AtomicInteger();
    try (ScriptedStreamNode node = new ScriptedStreamNode(_ -> Answer.DONE);
        ScriptedNode pausedOnce =
            ScriptedNode.start(request ->
                request.target().equals(ScriptedNode.GRPC) && asked.getAndIncrement() == 0
                    ? new ScriptedNode.Reply.Silence()
                    : node.asLeader(request));
        StreamClient client = client(pausedOnce.endpoint(), TIMEOUT)) {
      assertThat(outcomes(submit(client, 1)).getFirst()).isInstanceOf(Outcome.Done.class);
      assertThat(asked).hasValueGreaterThan(1);
    }
  }

  @Test
  void requestWithoutAConnectionIsNotApplied() throws IOException {
    Address closed = new Address("127.0.0.1", FreePorts.choose());
    try (StreamClient client = client(closed, Duration.ofMillis(300))) {
      assertThat(outcomes(submit(client, 3))).allMatch(Outcome.NotApplied.class::isInstance);
    }
  }

  @Test
  void tooLargeCommandDoesNotAffectOthers() throws IOException {
    try (ScriptedStreamNode node = new ScriptedStreamNode(_ -> Answer.DONE);
        StreamClient client = client(node.endpoint(), TIMEOUT)) {
      CompletableFuture<Outcome> large = new CompletableFuture<>();
      client.submit(new byte[100 << 20], large::complete);

      assertThat(outcomes(submit(client, 1)).getFirst()).isInstanceOf(Outcome.Done.class);
      assertThat(((Outcome.NotApplied) large.join()).problem().code())
          .isEqualTo(ErrorCode.TOO_LARGE);
    }
  }

  @Test
  void requestsOverTheLimitAreRefused() throws IOException {
    try (ScriptedStreamNode node = new ScriptedStreamNode(_ -> Answer.SILENCE);
        StreamClient client = client(node.endpoint(), Duration.ofMinutes(1))) {
      submit(client, StreamClient.PENDING_MAX);

      assertThat(outcomes(submit(client, 1)).getFirst()).isInstanceOf(Outcome.NotApplied.class);
    }
  }

  @Test
  void closingEndsAllRequests() throws IOException {
    List<CompletableFuture<Outcome>> open;
    try (ScriptedStreamNode node = new ScriptedStreamNode(_ -> Answer.SILENCE);
        StreamClient client = client(node.endpoint(), Duration.ofMinutes(1))) {
      open = submit(client, 100);
    }
    assertThat(open).allMatch(CompletableFuture::isDone);
  }

  @Test
  @SuppressWarnings("try") // The test closes the client twice.
  void closedClientRefusesRequestsAndCanBeClosedAgain() throws IOException {
    try (ScriptedStreamNode node = new ScriptedStreamNode(_ -> Answer.DONE);
        StreamClient client = client(node.endpoint(), TIMEOUT)) {
      client.close();

      assertThat(outcomes(submit(client, 3))).allMatch(Outcome.NotApplied.class::isInstance);
    }
  }

  private static StreamClient client(Address endpoint, Duration timeout) {
    return new StreamClient(endpoints(endpoint), timeout);
  }

  private static Endpoints endpoints(Address endpoint) {
    return new Endpoints(List.of(endpoint), "the test");
  }

  private static List<CompletableFuture<Outcome>> submit(StreamClient client, int count) {
    return submit(client, count, "x".getBytes(UTF_8));
  }

  private static List<CompletableFuture<Outcome>> submit(
      StreamClient client, int count, byte[] command) {
    List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      CompletableFuture<Outcome> outcome = new CompletableFuture<>();
      outcomes.add(outcome);
      client.submit(command, outcome::complete);
    }
    return outcomes;
  }

  private static List<Outcome> outcomes(List<CompletableFuture<Outcome>> pending) {
    return pending.stream().map(CompletableFuture::join).toList();
  }
}
