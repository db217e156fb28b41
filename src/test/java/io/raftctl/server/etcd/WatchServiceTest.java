package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.BlockingClientCall;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.WatchCreateRequest;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.proto.etcd.WatchRequest;
import io.raftctl.proto.etcd.WatchResponse;
import io.raftctl.testing.Await;
import io.raftctl.testing.LongRun;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Watches with many or large events. [EtcdComparisonTest] compares the usual ones with etcd.
class WatchServiceTest {
  private static ThreeNodes nodes;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    nodes = new ThreeNodes(folder);
  }

  @AfterAll
  static void stop() {
    if (nodes != null) {
      nodes.close();
    }
  }

  private static long put(String key, ByteString value) {
    PutRequest put =
        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(value).build();
    return KVGrpc.newBlockingStub(nodes.channels().getFirst()).put(put).getHeader().getRevision();
  }

  private static WatchCreateRequest.Builder prefix(String prefix) {
    return WatchCreateRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(prefix + "/"))
        .setRangeEnd(ByteString.copyFromUtf8(prefix + "0"));
  }

  @Test
  void thousandsOfWatchesGetTheSameEvent() {
    List<RecordedWatches> streams = new ArrayList<>();
    for (Channel node : nodes.channels()) {
      RecordedWatches stream = new RecordedWatches(node);
      streams.add(stream);
      for (int i = 0; i < 1000; i++) {
        stream.send(prefix("many").build());
      }
      Await.until("all watches begin", () -> stream.replies().size() == 1000);
    }
    assertThat(put("other", ByteString.EMPTY)).isPositive();
    long revision = put("many/1", ByteString.EMPTY);
    for (RecordedWatches stream : streams) {
      Await.until("all watches get the event", () -> stream.replies().size() == 2000);
      assertThat(stream.replies().subList(1000, 2000))
          .allMatch(reply -> reply.getEvents(0).getKv().getModRevision() == revision)
          .extracting(WatchResponse::getWatchId)
          .doesNotHaveDuplicates();
      stream.close();
    }
  }

  @Test
  void busyStreamGetsEachEventOnceWithSeveralRevisionsInAReply() {
    try (RecordedWatches stream = new RecordedWatches(nodes.channels().getLast())) {
      for (int i = 0; i < 50; i++) {
        stream.create(prefix("busy").build());
      }
      var client = KVGrpc.newFutureStub(nodes.channels().getFirst());
      PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("busy/k")).build();
      List<Long> revisions =
          IntStream.range(0, 200).mapToObj(_ -> client.put(put)).toList().stream()
              .map(reply -> Futures.getUnchecked(reply).getHeader().getRevision())
              .sorted()
              .toList();
      stream.awaitProgress(revisions.getLast());

      for (long id = 0; id < 50; id++) {
        long watch = id;
        assertThat(stream.replies().stream().filter(reply -> reply.getWatchId() == watch))
            .flatMap(WatchResponse::getEventsList)
            .map(event -> event.getKv().getModRevision())
            .isEqualTo(revisions);
      }
      assertThat(stream.replies()).anyMatch(reply -> reply.getEventsCount() > 1);
    }
  }

  @Test
  void clientMayHaveAStreamForEachWatch() {
    List<RecordedWatches> streams = new ArrayList<>();
    for (int i = 0; i < 1500; i++) {
      streams.add(new RecordedWatches(nodes.channels().getFirst()));
      streams.getLast().send(prefix("single").build());
    }
    for (RecordedWatches stream : streams) {
      Await.until("the watch begins", () -> stream.replies().size() == 1);
      stream.close();
    }
  }

  /// jetcd does not wait for the reply to its request.
  @Test
  @LongRun
  void watchReportsTheNextWriteOfItsClientAndNoEarlierOne() {
    for (int i = 0; i < 90; i++) {
      Channel node = nodes.channels().get(i % 3);
      assertThat(put("next/k", ByteString.EMPTY)).isPositive();
      try (RecordedWatches stream = new RecordedWatches(node)) {
        stream.send(prefix("next").build());
        PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("next/k")).build();
        long revision = KVGrpc.newBlockingStub(node).put(put).getHeader().getRevision();
        Await.until("the watch gets an event", () -> stream.replies().size() > 1);
        assertThat(stream.replies().get(1).getEvents(0).getKv().getModRevision())
            .isEqualTo(revision);
      }
    }
  }

  /// As in etcd, where this holds until the first compaction.
  @Test
  void watchFromRevisionMinusOneGetsOnlyNewEvents() {
    assertThat(put("minus/1", ByteString.EMPTY)).isPositive();
    RecordedWatches stream = new RecordedWatches(nodes.channels().getFirst());
    stream.send(prefix("minus").setStartRevision(-1).build());
    Await.until("the watch begins", () -> !stream.replies().isEmpty());
    long revision = put("minus/2", ByteString.EMPTY);
    Await.until("the watch gets a second reply", () -> stream.replies().size() == 2);
    WatchResponse reply = stream.replies().getLast();
    assertThat(reply.getCanceled()).isFalse();
    assertThat(reply.getEventsList())
        .extracting(event -> event.getKv().getModRevision())
        .containsExactly(revision);
    stream.close();
  }

  /// Together, the events are far larger than the buffers of the connection.
  @Test
  @LongRun
  void slowClientGetsAllEventsLater() throws Exception {
    BlockingClientCall<WatchRequest, WatchResponse> stream =
        WatchGrpc.newBlockingV2Stub(nodes.channels().getLast()).watch();
    stream.write(WatchRequest.newBuilder().setCreateRequest(prefix("slow")).build());
    assertThat(stream.read().getCreated()).isTrue();
    List<Long> revisions = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      revisions.add(put("slow/" + i, ByteString.copyFrom(new byte[50_000])));
    }
    List<Long> reported = new ArrayList<>();
    while (reported.size() < revisions.size()) {
      stream.read().getEventsList().forEach(it -> reported.add(it.getKv().getModRevision()));
    }
    assertThat(reported).isEqualTo(revisions);
    stream.cancel("the test ends", null);
  }

  /// The connection has the default limit of gRPC, as that of jetcd has.
  @Test
  void watchThatCatchesUpGetsRepliesBelowFourMebibytes() throws Exception {
    List<Long> revisions = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      revisions.add(put("behind/k", ByteString.copyFrom(new byte[1_000_000])));
    }
    BlockingClientCall<WatchRequest, WatchResponse> stream =
        WatchGrpc.newBlockingV2Stub(nodes.channels().getFirst())
            .withMaxInboundMessageSize(4 << 20)
            .watch();
    WatchCreateRequest.Builder watch =
        prefix("behind").setPrevKv(true).setStartRevision(revisions.getFirst());
    stream.write(WatchRequest.newBuilder().setCreateRequest(watch).build());
    List<Long> reported = new ArrayList<>();
    while (reported.size() < revisions.size()) {
      stream.read().getEventsList().forEach(it -> reported.add(it.getKv().getModRevision()));
    }
    assertThat(reported).isEqualTo(revisions);
    stream.cancel("the test ends", null);
  }

  @Test
  void largeRevisionIsSplitOnRequest() throws Exception {
    BlockingClientCall<WatchRequest, WatchResponse> stream =
        WatchGrpc.newBlockingV2Stub(nodes.channels().getFirst()).watch();
    for (int i = 0; i < 5; i++) {
      assertThat(put("large/" + i, ByteString.copyFrom(new byte[700_000]))).isPositive();
    }
    for (boolean fragment : List.of(false, true)) {
      WatchCreateRequest.Builder watch = prefix("large").setPrevKv(true).setFragment(fragment);
      stream.write(WatchRequest.newBuilder().setCreateRequest(watch).build());
      assertThat(stream.read().getCreated()).isTrue();
    }
    DeleteRangeRequest all =
        DeleteRangeRequest.newBuilder()
            .setKey(prefix("large").getKey())
            .setRangeEnd(prefix("large").getRangeEnd())
            .build();
    assertThat(KVGrpc.newBlockingStub(nodes.channels().getFirst()).deleteRange(all).getDeleted())
        .isEqualTo(5);

    List<String> replies = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      WatchResponse reply = stream.read();
      replies.add(
          "watch %d, %d events, more %s"
              .formatted(reply.getWatchId(), reply.getEventsCount(), reply.getFragment()));
    }
    assertThat(replies)
        .containsExactly(
            "watch 0, 5 events, more false",
            "watch 1, 2 events, more true",
            "watch 1, 2 events, more true",
            "watch 1, 1 events, more false");
    stream.cancel("the test ends", null);
  }
}
