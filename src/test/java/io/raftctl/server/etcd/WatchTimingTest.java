package io.raftctl.server.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.stub.BlockingClientCall;
import io.raftctl.node.Answer;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.WatchCancelRequest;
import io.raftctl.proto.etcd.WatchCreateRequest;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.proto.etcd.WatchProgressRequest;
import io.raftctl.proto.etcd.WatchRequest;
import io.raftctl.proto.etcd.WatchResponse;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.testing.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Watches at moments that a real cluster seldom has.
class WatchTimingTest {
  /// The read with which a node asks its leader for the newest revision.
  private static final RangeRequest NEWEST_REVISION =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFrom(new byte[1]))
          .setRevision(Long.MIN_VALUE)
          .setCountOnly(true)
          .build();

  private OneNode one;

  @BeforeEach
  void start() throws Exception {
    one = new OneNode();
    one.store.beginRevisions();
  }

  @AfterEach
  void stop() {
    one.close();
  }

  /// Clients that got events lately know the revision from these.
  @Test
  void progressIsReportedToIdleWatchesOnRequest() throws Exception {
    BlockingClientCall<WatchRequest, WatchResponse> stream =
        WatchGrpc.newBlockingV2Stub(one.channel).watch();
    for (String key : new String[] {"idle", "busy", "silent"}) {
      WatchCreateRequest.Builder watch =
          WatchCreateRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8(key))
              .setProgressNotify(!key.equals("silent"));
      stream.write(WatchRequest.newBuilder().setCreateRequest(watch).build());
      assertThat(stream.read().getCreated()).isTrue();
    }
    one.put("busy");
    assertThat(stream.read().getWatchId()).isEqualTo(1);
    one.put("other");

    one.services.assembled().store().watches().reportProgress();
    WatchResponse report = stream.read();
    assertThat(report.getWatchId()).isZero();
    assertThat(report.getEventsCount()).isZero();
    assertThat(report.getHeader().getRevision()).isEqualTo(3);
    one.put("busy");
    assertThat(stream.read().getEventsCount()).isEqualTo(1);
    stream.cancel("the test ends", null);
  }

  /// A follower is behind the revision with which the leader lets a watch begin.
  @Test
  void progressRequestIsAnsweredOnceTheNodeHasReachedTheStartOfTheWatch() throws Exception {
    BlockingClientCall<WatchRequest, WatchResponse> stream =
        WatchGrpc.newBlockingV2Stub(one.channel).watch();
    create(stream, watch("quiet").setStartRevision(3));
    WatchProgressRequest progress = WatchProgressRequest.getDefaultInstance();
    stream.write(WatchRequest.newBuilder().setProgressRequest(progress).build());
    create(stream, watch("later").setStartRevision(2)); // The node has taken the request.
    one.put("other");
    assertThat(stream.read(30, TimeUnit.SECONDS).getHeader().getRevision()).isEqualTo(2);
    stream.cancel("the test ends", null);
  }

  @Test
  void progressIsReportedAfterACompactionAlsoToWatchesThatHadEvents() throws Exception {
    BlockingClientCall<WatchRequest, WatchResponse> stream =
        WatchGrpc.newBlockingV2Stub(one.channel).watch();
    create(stream, watch("k").setProgressNotify(true));
    one.put("k");
    assertThat(stream.read().getEventsCount()).isOne();
    one.put("other");
    one.put("other");
    compact(4);
    assertThat(stream.read(30, TimeUnit.SECONDS).getHeader().getRevision()).isEqualTo(4);
    stream.cancel("the test ends", null);
  }

  private static void create(
      BlockingClientCall<WatchRequest, WatchResponse> stream, WatchCreateRequest.Builder watch)
      throws Exception {
    stream.write(WatchRequest.newBuilder().setCreateRequest(watch).build());
    assertThat(stream.read().getCreated()).isTrue();
  }

  private static WatchCreateRequest.Builder watch(String key) {
    return WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
  }

  private static void cancel(BlockingClientCall<WatchRequest, WatchResponse> stream, long id)
      throws Exception {
    WatchCancelRequest cancel = WatchCancelRequest.newBuilder().setWatchId(id).build();
    stream.write(WatchRequest.newBuilder().setCancelRequest(cancel).build());
    WatchResponse reply = stream.read();
    assertThat(reply.getCanceled()).isTrue();
    assertThat(reply.getWatchId()).isEqualTo(id);
  }

  private void compact(long revision) {
    byte[] command = RequestFormat.encode(new Request.Compact(revision));
    assertThat(one.store.apply(1, command).ok()).isTrue();
  }

  /// Each read takes a round trip to a majority.
  @Test
  void waitingWatchesBeginAfterOneRead() throws Exception {
    CompletableFuture<Void> reading = new CompletableFuture<>();
    CompletableFuture<Void> arrived = new CompletableFuture<>();
    one.node.beforeState =
        () -> {
          reading.complete(null);
          arrived.join();
        };
    try (RecordedWatches stream = new RecordedWatches(one.channel)) {
      stream.send(watch("k").build());
      reading.get(10, TimeUnit.SECONDS);
      for (int i = 0; i < 50; i++) {
        stream.send(watch("k" + i).build());
      }
      // This call arrives after all requests of the stream, on the same connection.
      RangeRequest get = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
      KVGrpc.KVBlockingStub node = KVGrpc.newBlockingStub(one.channel);
      assertThat(node.range(get.toBuilder().setSerializable(true).build()).getCount()).isZero();
      arrived.complete(null);
      Await.until("all watches begin", () -> stream.replies().size() == 51);
      assertThat(one.node.counters().reads().sum())
          .as("the first watch, this call, and all other watches")
          .isEqualTo(3);
      assertThat(stream.replies())
          .extracting(WatchResponse::getWatchId)
          .isEqualTo(LongStream.range(0, 51).boxed().toList());
    }
  }

  /// jetcd does not wait for the reply to its request.
  @Test
  void writeWaitsUntilAnEarlierWatchKnowsItsRevision() throws Exception {
    try (OneNode follower = OneNode.following(one.address);
        RecordedWatches stream = new RecordedWatches(follower.channel)) {
      follower.store.beginRevisions();
      // While gRPC connects, a later call can overtake the stream. This watch waits for that.
      var _ = stream.create(watch("other").setStartRevision(1).build());
      CompletableFuture<Void> submitted = new CompletableFuture<>();
      one.node.hold(); // The put needs no reply.
      one.node.beforeSubmit = () -> submitted.complete(null);
      CompletableFuture<Void> confirmed = new CompletableFuture<>();
      one.node.beforeState = confirmed::join;
      stream.send(watch("k").build());
      PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
      var _ = KVGrpc.newFutureStub(follower.channel).put(put);
      var _ = KVGrpc.newFutureStub(follower.channel).range(NEWEST_REVISION);
      Await.until(
          "the later read has reached the leader", () -> one.node.counters().reads().sum() == 2);
      assertThat(submitted).isNotDone();

      confirmed.complete(null);
      assertThat(submitted).succeedsWithin(Duration.ofSeconds(30));
    }
  }

  /// The write comes through another node, or through a route that is not held back.
  @Test
  void watchReportsAWriteThatIsAppliedWhileTheLeaderIsConfirmed() throws Exception {
    one.put("k");
    one.node.beforeState = () -> one.put("k");
    try (RecordedWatches stream = new RecordedWatches(one.channel)) {
      stream.send(watch("k").build());
      Await.until("the watch gets an event", () -> stream.replies().size() == 2);
      assertThat(stream.replies().getLast().getEventsList())
          .extracting(event -> event.getKv().getModRevision())
          .containsExactly(3L);
    }
  }

  /// It could not tell new writes from those that it lacks.
  @Test
  void nodeWithoutALeaderBeginsNoWatchOfNewChanges() throws Exception {
    one.node.halted = "stopped"; // The read then fails without further attempts.
    one.node.answer = new Answer.Unavailable("no majority answers");
    BlockingClientCall<WatchRequest, WatchResponse> stream =
        WatchGrpc.newBlockingV2Stub(one.channel).watch();
    create(stream, watch("k").setStartRevision(2));
    stream.write(WatchRequest.newBuilder().setCreateRequest(watch("k")).build());
    assertThatThrownBy(stream::read).hasMessageStartingWith("UNAVAILABLE");
  }

  /// Clients in Java open a stream for each watch, and the number of streams is limited.
  @Test
  void streamEndsAfterItsLastRequestAndItsLastWatch() throws Exception {
    BlockingClientCall<WatchRequest, WatchResponse> stream =
        WatchGrpc.newBlockingV2Stub(one.channel).watch();
    create(stream, watch("a"));
    create(stream, watch("b"));
    cancel(stream, 0);
    one.put("b");
    assertThat(stream.read().getWatchId()).as("goes on").isEqualTo(1);
    cancel(stream, 1);
    stream.halfClose();
    assertThatThrownBy(() -> stream.read(30, TimeUnit.SECONDS))
        .hasMessage("CANCELLED: etcdserver: watch canceled");
  }

  @Test
  void watchGoesOnAfterTheLastRequest() throws Exception {
    BlockingClientCall<WatchRequest, WatchResponse> stream =
        WatchGrpc.newBlockingV2Stub(one.channel).watch();
    create(stream, watch("k"));
    stream.halfClose();
    one.put("k");
    assertThat(stream.read().getEventsCount()).isEqualTo(1);
    stream.cancel("the test ends", null);
  }

  /// Its client would take the reported revision for the one to continue with.
  @Test
  void watchThatACompactionHasEndedReportsNoProgress() throws Exception {
    one.put("k");
    one.put("k");
    compact(3);
    BlockingClientCall<WatchRequest, WatchResponse> stream =
        WatchGrpc.newBlockingV2Stub(one.channel).watch();
    create(stream, watch("k").setStartRevision(2).setProgressNotify(true));
    assertThat(stream.read().getCompactRevision()).isEqualTo(3);

    one.services.assembled().store().watches().reportProgress();
    WatchProgressRequest progress = WatchProgressRequest.getDefaultInstance();
    for (int i = 0; i < 2; i++) { // The first reply may precede the other report.
      stream.write(WatchRequest.newBuilder().setProgressRequest(progress).build());
      assertThat(stream.read().getWatchId()).as("all watches").isEqualTo(-1);
    }
    create(stream, watch("k")); // The ended watch keeps its id until the client cancels it.
    cancel(stream, 0);
    cancel(stream, 1);
    stream.cancel("the test ends", null);
  }

  /// Kubernetes takes an event without it for an error.
  @Test
  void eventAfterACompactionHasThePreviousValue() throws Exception {
    assertThat(one.store.apply(1, ("put k " + "x".repeat(40_000)).getBytes(UTF_8)).ok()).isTrue();
    one.put("k");
    compact(3);
    BlockingClientCall<WatchRequest, WatchResponse> stream =
        WatchGrpc.newBlockingV2Stub(one.channel).watch();
    create(stream, watch("k").setPrevKv(true));
    one.put("k");
    assertThat(stream.read().getEvents(0).getPrevKv().getModRevision()).isEqualTo(3);
    stream.cancel("the test ends", null);
  }
}
