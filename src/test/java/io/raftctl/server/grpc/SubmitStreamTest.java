package io.raftctl.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.RequestId;
import io.raftctl.node.Answer;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.proto.legacy.ClientRequestArgs;
import io.raftctl.proto.legacy.RpcGrpc;
import io.raftctl.proto.v1.AdminGrpc;
import io.raftctl.proto.v1.ClientGrpc;
import io.raftctl.proto.v1.CommandBatch;
import io.raftctl.proto.v1.CommandOutcome;
import io.raftctl.proto.v1.CommandRequest;
import io.raftctl.proto.v1.OutcomeBatch;
import io.raftctl.proto.v1.OutcomeReply;
import io.raftctl.proto.v1.OutcomeRequest;
import io.raftctl.proto.v1.StatusRequest;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.security.Tokens;
import io.raftctl.server.TestServer;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.statemachine.session.LogPosition;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.RequestState;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.testing.Await;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Commands over gRPC, on a stream and one by one.
class SubmitStreamTest {
  private TestServer server;
  private final Queue<CommandOutcome> outcomes = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private StreamObserver<CommandBatch> stream;

  @BeforeEach
  void start() throws Exception {
    server = TestServer.single();
    stream = open(ClientGrpc.newStub(server.channel()));
  }

  private StreamObserver<CommandBatch> open(ClientGrpc.ClientStub client) {
    return client.submit(
        new StreamObserver<OutcomeBatch>() {
          @Override
          public void onNext(OutcomeBatch batch) {
            outcomes.addAll(batch.getOutcomesList());
          }

          @Override
          public void onError(Throwable error) {
            end.completeExceptionally(error);
          }

          @Override
          public void onCompleted() {
            end.complete(null);
          }
        });
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static CommandRequest.Builder request(long sequence, String command) {
    return CommandRequest.newBuilder()
        .setSession(7)
        .setSequence(sequence)
        .setCommand(ByteString.copyFromUtf8(command));
  }

  private void send(CommandRequest.Builder... requests) {
    CommandBatch.Builder batch = CommandBatch.newBuilder();
    List.of(requests).forEach(batch::addRequests);
    stream.onNext(batch.build());
  }

  private List<CommandOutcome> awaitOutcomes(int count) {
    Await.until(count + " outcomes come", () -> outcomes.size() >= count);
    return List.copyOf(outcomes);
  }

  @Test
  void commandsEnterTheLogInOrder() {
    int commands = 10_000;
    for (int i = 1; i <= commands; i += 100) {
      int first = i;
      send(
          IntStream.range(0, 100)
              .mapToObj(offset -> request(first + offset, "c"))
              .toArray(CommandRequest.Builder[]::new));
    }
    assertThat(awaitOutcomes(commands)).allMatch(it -> it.getDone().getIndex() == it.getSequence());
  }

  /// Heartbeats use the same thread.
  @Test
  void otherClientsAreServedBetweenSlowCommands() {
    int commands = 1_000;
    CompletableFuture<Long> seen = new CompletableFuture<>();
    server.node.beforeSubmit =
        () -> {
          long begin = System.nanoTime();
          while (!seen.isDone()
              && System.nanoTime() - begin < SubmitStream.UNINTERRUPTED.toNanos()) {
            Thread.onSpinWait();
          }
        };
    send(
        IntStream.rangeClosed(1, commands)
            .mapToObj(sequence -> request(sequence, "c"))
            .toArray(CommandRequest.Builder[]::new));
    Await.until("the first command is there", () -> server.node.status().log().lastIndex() > 0);
    seen.complete(
        AdminGrpc.newBlockingStub(server.channel())
            .status(StatusRequest.getDefaultInstance())
            .getLastIndex());
    assertThat(seen.join()).isLessThan(commands);
    awaitOutcomes(commands);
  }

  @Test
  void eachOutcomeHasItsWireForm() {
    send(request(1, "fine"));
    assertThat(awaitOutcomes(1).getLast().getDone())
        .matches(it -> it.getOk() && it.getReply().equals("fine") && it.getIndex() == 1);

    server.node.answer = new Answer.Done(new EntryId(3, 9), Reply.no("compare failed"));
    send(request(2, "x"));
    assertThat(awaitOutcomes(2).getLast().getDone())
        .matches(it -> !it.getOk() && it.getTerm() == 3 && it.getReply().equals("compare failed"));

    server.node.answer = new Answer.NotLeader(new NodeId("1"));
    send(request(3, "x"));
    assertThat(awaitOutcomes(3).getLast().getNotLeader())
        .matches(it -> it.getLeader().equals("1"))
        .matches(it -> it.getAddress().equals(server.address().toString()));

    server.node.answer = new Answer.NotLeader(null);
    send(request(4, "x"));
    assertThat(awaitOutcomes(4).getLast().getNotLeader().getLeader()).isEmpty();

    server.node.answer = new Answer.Unavailable("busy");
    send(request(5, "x"));
    assertThat(awaitOutcomes(5).getLast().getUnavailable().getReason()).isEqualTo("busy");

    server.node.answer = new Answer.Indeterminate("late");
    send(request(6, "x"));
    assertThat(awaitOutcomes(6).getLast().getIndeterminate().getReason()).isEqualTo("late");
    assertThat(outcomes).extracting(CommandOutcome::getSession).containsOnly(7L);
  }

  /// A joining node may know the leader before its log has the leader's address.
  @Test
  void unknownAddressOfTheLeaderIsEmpty() {
    server.node.answer = new Answer.NotLeader(new NodeId("2"));
    send(request(1, "x"));
    assertThat(awaitOutcomes(1).getLast().getNotLeader())
        .matches(it -> it.getLeader().equals("2"))
        .matches(it -> it.getAddress().isEmpty());
  }

  @Test
  void lateReplyIsComplete() {
    server.node.answer = new Answer.Done(new EntryId(1, 1), Reply.madeLater(List.of("a\n", "b")));
    send(request(1, "keys").setReadOnly(true), request(2, "keys").setReadOnly(true));
    assertThat(awaitOutcomes(2)).allMatch(it -> it.getDone().getReply().equals("a\nb"));

    String piece = "k".repeat(1 << 20);
    server.node.answer =
        new Answer.Done(new EntryId(1, 1), Reply.madeLater(Collections.nCopies(1_000_000, piece)));
    send(request(3, "keys").setReadOnly(true));
    assertThat(awaitOutcomes(3).getLast().getRefused().getReason()).contains("read it over HTTP");
  }

  @Test
  void sessionFieldsOfARequestGoIntoTheLog() {
    send(request(1, "a"));
    send(request(2, "b").setSince(0).setSettledBelow(2).setAfter(1));
    send(request(3, "c").setSince(1));
    awaitOutcomes(3);
    assertThat(server.node.committed(1))
        .extracting(entry -> ((SessionCommand.Once) CommandEnvelope.decode(entry.data())).header())
        .containsExactly(
            RequestHeader.first(new RequestId(7, 1), 0),
            new RequestHeader(new RequestId(7, 2), 0, 2, 1),
            RequestHeader.first(new RequestId(7, 3), 1));
  }

  @Test
  void invalidSessionIsRefused() {
    send(request(2, "b").setSince(0).setAfter(2), request(3, "c").setSince(-1));
    assertThat(awaitOutcomes(2))
        .allMatch(it -> it.getRefused().getReason().contains("cannot have"));
    assertThat(server.node.committed(1)).isEmpty();
  }

  @Test
  void requestThatIsNotAppliedNamesTheReason() {
    server.node.answer =
        new Answer.Known(new EntryId(1, 9), new RequestState.Cancelled(new LogPosition(2, 4)));
    send(request(1, "x"));
    assertThat(awaitOutcomes(1).getLast().getCancelled())
        .matches(it -> it.getTerm() == 2 && it.getIndex() == 4);
    server.node.answer = new Answer.Known(new EntryId(1, 9), new RequestState.Forgotten());
    send(request(2, "x"));
    assertThat(awaitOutcomes(2).getLast().hasForgotten()).isTrue();
  }

  @Test
  void requestStateIsReportedAndRequestsAreCancelled() {
    server.node.answer =
        new Answer.Known(
            new EntryId(1, 9), new RequestState.Applied(new LogPosition(2, 7), Reply.ok("first")));
    assertThat(outcome(false).getApplied())
        .matches(it -> it.getIndex() == 7 && it.getTerm() == 2 && it.getReply().equals("first"));
    assertThat(server.node.committed(1)).isEmpty();
    server.node.answer =
        new Answer.Known(new EntryId(1, 9), new RequestState.Cancelled(new LogPosition(1, 1)));
    assertThat(outcome(true).getCancelled().getIndex()).isEqualTo(1);
    assertThat(server.node.committed(1)).hasSize(1);
    server.node.answer = new Answer.Known(new EntryId(1, 9), new RequestState.NotYetApplied());
    assertThat(outcome(false).hasNotApplied()).isTrue();
    server.node.answer = new Answer.Known(new EntryId(1, 9), new RequestState.Forgotten());
    assertThat(outcome(false).getAsOf()).isEqualTo(9);
    server.node.answer = new Answer.NotLeader(new NodeId("1"));
    assertThatThrownBy(() -> outcome(false)).hasMessageContaining("node 1 leads");
  }

  private OutcomeReply outcome(boolean cancel) {
    return ClientGrpc.newBlockingStub(server.channel())
        .outcome(
            OutcomeRequest.newBuilder().setSession(7).setSequence(1).setCancel(cancel).build());
  }

  @Test
  void readNeverEntersTheLog() {
    send(request(1, "get k").setReadOnly(true));
    assertThat(awaitOutcomes(1).getFirst().getDone().getReply()).isEqualTo("get k");
    assertThat(server.node.committed(1)).isEmpty();
  }

  @Test
  void onlyInvalidRequestsOfABatchAreRefused() {
    send(request(1, "x".repeat((3 << 19) + 1)), request(2, "x".repeat(3 << 19)), request(0, "x"));
    assertThat(awaitOutcomes(3))
        .anyMatch(it -> it.getRefused().getReason().contains("1572864 bytes"))
        .anyMatch(it -> it.getSequence() == 2 && it.getDone().getOk())
        .anyMatch(it -> it.getRefused().getReason().contains("numbered from 1"));
  }

  @Test
  void pendingRequestsAreLimited() {
    server.node.hold();
    int sent = 3 * SubmitStream.REQUESTS_MAX;
    for (int i = 1; i <= sent; i++) {
      send(request(i, "x"));
    }
    Await.until("the bound is reached", () -> server.node.held() == SubmitStream.REQUESTS_MAX);
    server.node.release(new Answer.Unavailable("held"));
    assertThat(awaitOutcomes(sent)).hasSize(sent);
    assertThat(server.node.committed(1)).hasSize(sent);
  }

  @Test
  void pendingCommandsHoldTheirPartOfTheBudget() {
    server.node.hold();
    send(request(1, "x".repeat(500_000)), request(2, "x".repeat(500_000)));
    Await.until("both commands are pending", () -> server.node.held() == 2);
    Await.until("they hold their memory", () -> requestBytes() > 1e6);

    server.node.release(new Answer.Unavailable("held"));

    Await.until("the memory is back", () -> requestBytes() == 0);
  }

  private double requestBytes() throws Exception {
    String name = "raftctl_budget_used_bytes{share=\"requests\"} ";
    return server
        .operator("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
        .findAny()
        .orElseThrow();
  }

  @Test
  void closedStreamStillGetsItsOutcomes() throws Exception {
    server.node.hold();
    send(request(1, "a"), request(2, "b"));
    stream.onCompleted();
    Await.until("both are under way", () -> server.node.held() == 2);
    assertThat(end).isNotDone();
    server.node.release(new Answer.Unavailable("held"));
    end.get(10, TimeUnit.SECONDS);
    assertThat(outcomes).hasSize(2);
  }

  @Test
  void revokedTokenEndsTheStream() {
    openWithToken();
    send(request(1, "a"));
    awaitOutcomes(1);
    assertThat(end).isNotDone();

    server.node.access = AccessTable.EMPTY;
    send(request(2, "b"));
    assertEndsAsRevoked();
    assertThat(server.node.committed(1)).hasSize(1);
  }

  /// Otherwise the client would take the earlier commands for refused, too.
  @Test
  void commandsBeforeTheRevocationOfATokenGetTheirOutcomes() {
    openWithToken();
    server.node.hold();
    send(request(1, "a"));
    Await.until("the command is under way", () -> server.node.held() == 1);

    server.node.access = AccessTable.EMPTY;
    send(request(2, "b"));
    // This call arrives after the batch, on the same connection.
    var _ = AdminGrpc.newBlockingStub(server.channel()).status(StatusRequest.getDefaultInstance());
    server.node.release(new Answer.Done(new EntryId(1, 1), Reply.ok("a")));

    assertEndsAsRevoked();
    assertThat(outcomes).extracting(CommandOutcome::getSequence).containsExactly(1L);
    assertThat(server.node.committed(1)).hasSize(1);
  }

  private void openWithToken() {
    String token = Tokens.create();
    AccessToken writer = new AccessToken(Tokens.hash(token), "", List.of("write"), "", 0);
    server.node.access = AccessTable.EMPTY.apply(1, new AccessChange.CreateToken(writer)).table();
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    stream =
        open(
            ClientGrpc.newStub(server.channel())
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers)));
  }

  private void assertEndsAsRevoked() {
    assertThat(end)
        .failsWithin(Duration.ofSeconds(30))
        .withThrowableThat()
        .withMessageContaining("the token is unknown or revoked");
  }

  @Test
  void legacyClientGetsTheOutcomeOfItsCommand() {
    assertThat(legacy()).isTrue();
    server.node.answer = new Answer.NotLeader(new NodeId("2"));
    assertThat(legacy()).isFalse();
    server.node.answer = new Answer.Unavailable("busy");
    assertThat(legacy()).isFalse();
    server.node.answer = new Answer.Indeterminate("it stands in the log");
    assertThat(legacy()).isTrue();
    assertThat(server.node.committed(1)).hasSize(4);
  }

  private boolean legacy() {
    return RpcGrpc.newBlockingStub(server.channel())
        .clientRequest(ClientRequestArgs.newBuilder().setCmd("put k v").build())
        .getIsLeader();
  }

  @Test
  void legacyServiceHasTheSameLimit() {
    assertThatThrownBy(() ->
            RpcGrpc.newBlockingStub(server.channel())
                .clientRequest(
                    ClientRequestArgs.newBuilder().setCmd("x".repeat((3 << 19) + 1)).build()))
        .hasMessageContaining("RESOURCE_EXHAUSTED")
        .hasMessageContaining("1572864 bytes");
  }
}
