package io.raftctl.server.connection;

import static io.raftctl.server.connection.SmallPort.MEGABYTE;
import static io.raftctl.server.connection.SmallPort.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.proto.etcd.WatchCancelRequest;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.proto.etcd.WatchRequest;
import io.raftctl.proto.etcd.WatchResponse;
import io.raftctl.raft.NodeId;
import io.raftctl.server.TestNodes;
import io.raftctl.server.grpc.CallHeaders;
import io.raftctl.service.Caller;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.budget.Share;
import io.raftctl.testing.Await;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.RawHttp2;
import io.raftctl.transport.grpc.NodeRefusal;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests, replies and streams that need more memory than the budget has.
class ConnectionMemoryTest {
  private static final PutRequest SMALL_PUT = PutRequest.getDefaultInstance();
  private static final String UPLOAD = "PUT / HTTP/1.1\r\nContent-Length: 700000\r\n\r\n";

  private SmallPort port;

  @BeforeEach
  void open() throws IOException {
    port = new SmallPort(100);
  }

  @AfterEach
  void close() throws IOException {
    port.close();
  }

  private static RangeRequest keys(int count) {
    return RangeRequest.newBuilder().setLimit(count).build();
  }

  private static WatchRequest replyOf(int bytes) {
    return WatchRequest.newBuilder()
        .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(bytes))
        .build();
  }

  @Test
  void largeRequestsOfBothProtocolsShareOneLimitAndSmallOnesPass() throws Exception {
    var client = KVGrpc.newFutureStub(port.channel());
    PutRequest large = PutRequest.newBuilder().setValue(MEGABYTE.substring(0, 700_000)).build();
    var waiting = client.put(large.toBuilder().setKey(ByteString.copyFromUtf8("wait")).build());
    Await.until("the first put has arrived", () -> port.puts.size() == 1);

    var other = KVGrpc.newBlockingStub(port.channel());
    var queued = KVGrpc.newFutureStub(port.channel()).put(large);
    Await.until("the second put waits", () -> port.budget.waiting(Share.REQUESTS) == 1);
    var passedOn =
        MetadataUtils.newAttachHeadersInterceptor(
            CallHeaders.passingOn(TestNodes.starting(new NodeId("2")), Caller.NODE));
    assertThatThrownBy(() -> other.withInterceptors(passedOn).put(large))
        .as("a node that has passed the put on may send it again")
        .extracting(NodeRefusal::code)
        .isEqualTo("unavailable");
    Socket upload = port.send(UPLOAD);
    Await.until("the upload waits", () -> port.budget.waiting(Share.REQUESTS) == 2);
    assertThat(other.put(SMALL_PUT)).isNotNull();
    assertThat(status(port.send("PUT / HTTP/1.1\r\nContent-Length: 1\r\n\r\nx"))).isEqualTo(200);

    assertThat(queued).isNotDone();
    waiting.cancel(true);
    assertThat(queued.get()).isNotNull();
    upload.getOutputStream().write(new byte[700_000]);
    assertThat(status(upload)).isEqualTo(200);
  }

  /// The burst has four times the size of the share.
  @Test
  void burstOfLargeRequestsSucceeds() throws Exception {
    var client = KVGrpc.newFutureStub(port.channel());
    PutRequest large = PutRequest.newBuilder().setValue(MEGABYTE.substring(0, 400_000)).build();

    var puts = Stream.generate(() -> client.put(large)).limit(10).toList();

    for (Future<?> put : puts) {
      assertThat(put.get()).isNotNull();
    }
    assertThat(port.puts).hasSize(10).containsOnly(large);
  }

  @Test
  void requestIsRefusedIfTheQueueIsFullToo() throws Exception {
    var client = KVGrpc.newFutureStub(port.channel());
    PutRequest large =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("wait"))
            .setValue(MEGABYTE.substring(0, 700_000))
            .build();

    var puts = Stream.generate(() -> client.put(large)).limit(20).toList();

    Await.until("some puts are refused", () -> puts.stream().filter(Future::isDone).count() == 8);
    assertThatThrownBy(() -> puts.stream().filter(Future::isDone).findAny().orElseThrow().get())
        .hasRootCauseMessage(
            "RESOURCE_EXHAUSTED: the node has no memory left for this request; try again");
    assertThat(status(port.send(UPLOAD))).isEqualTo(503);
  }

  @Test
  void uploadOverHttp2WaitsForItsMemory() throws Exception {
    Budget.Hold others = port.budget.newAccount().tryTake(Share.REQUESTS, 1 << 20);
    try (RawHttp2 client = new RawHttp2(port.number())) {
      client.sendData(
          client.beginHttp("PUT", "/length", "content-length", "60000"), new byte[60_000], true);
      Await.until("the upload waits", () -> port.budget.waiting(Share.REQUESTS) == 1);
      others.close();

      RawHttp2.Frame frame = client.read();
      while (!frame.isLast()) {
        frame = client.read();
      }
      assertThat(frame.content()).asString().isEqualTo("60000\n");
    }
  }

  @Test
  void compressedRequestsCountWithTheirFullSize() {
    var client = KVGrpc.newFutureStub(port.channel()).withCompression("gzip");
    PutRequest large = PutRequest.newBuilder().setValue(MEGABYTE.substring(0, 700_000)).build();
    var _ = client.put(large.toBuilder().setKey(ByteString.copyFromUtf8("wait")).build());
    Await.until("the first put has arrived", () -> port.puts.size() == 1);

    assertThatThrownBy(() -> client.put(large).get()).hasMessageContaining("RESOURCE_EXHAUSTED");
    assertThat(port.puts).hasSize(1);
  }

  @Test
  @LongRun
  void uploadThatStallsMakesRoomForOthers() throws Exception {
    Socket stalled = port.send(UPLOAD);
    Await.until("it has its memory", () -> port.budget.used(Share.REQUESTS) > 0);
    Await.until(
        "another upload is taken",
        () -> {
          try (Socket other = port.send(UPLOAD + "x".repeat(700_000))) {
            return status(other) == 200;
          }
        });
    assertThat(status(stalled)).isEqualTo(503);
  }

  @Test
  void clientWithoutPermissionIsRefusedBeforeItsBodyIsKept() throws Exception {
    assertThat(status(port.send(UPLOAD.replace("PUT /", "PUT /denied")))).isEqualTo(403);
    assertThat(port.budget.used(Share.REQUESTS)).isZero();
  }

  @Test
  void replyMayBeLargerThanTheWholeBudget() {
    var client = KVGrpc.newBlockingStub(port.channel());
    assertThat(client.range(keys(20)).equals(SmallPort.range(20))).isTrue();
  }

  @Test
  void shortAndLongRepliesOfAStreamKeepTheirOrder() throws Exception {
    var stream = WatchGrpc.newBlockingV2Stub(port.channel()).watch();
    List<Integer> sizes = List.of(100_000, 1, 2, 200_000, 16_000, 17_000, 300_000, 3);
    for (int size : sizes) {
      stream.write(replyOf(size));
    }
    stream.halfClose();
    for (int size : sizes) {
      assertThat(stream.read().getCancelReason()).hasSize(size);
    }
    assertThat(stream.read()).isNull();
  }

  @Test
  void callsThatAreNotReadDelayNoOtherCall() {
    ManagedChannel channel = port.channel();
    for (int i = 0; i < 100; i++) {
      ClientCall<RangeRequest, RangeResponse> unread =
          channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
      unread.start(new ClientCall.Listener<>() {}, new Metadata());
      unread.sendMessage(keys(10));
      unread.halfClose();
    }
    assertThat(KVGrpc.newBlockingStub(channel).range(keys(3)).getKvsCount()).isEqualTo(3);
    assertThat(port.budget.used(Share.QUEUE)).as("all are open").isGreaterThan(100 * 2000);
  }

  @LongRun
  @ParameterizedTest
  @ValueSource(strings = {"/long", "/pieces"})
  void httpClientsThatDoNotReadLoseTheirConnectionToOneThatDoes(String path) throws Exception {
    String request = "GET " + path + " HTTP/1.1\r\nConnection: close\r\n\r\n";
    for (int i = 0; i < 14; i++) {
      port.send(request);
    }
    Await.until(
        "the share is full",
        () -> port.budget.waiting(Share.REPLIES) + port.budget.waiting(Share.READS) > 0);
    assertThat(status(port.send("GET / HTTP/1.1\r\n\r\n"))).isEqualTo(200);
    assertThat(port.send(request).getInputStream().transferTo(OutputStream.nullOutputStream()))
        .isGreaterThan(32 << 20);
  }

  @Test
  void streamBeyondTheLimitIsRefusedAndTheOthersGoOn() throws Exception {
    var client = WatchGrpc.newBlockingV2Stub(port.channel());
    List<BlockingClientCall<WatchRequest, WatchResponse>> open = new ArrayList<>();
    assertThatThrownBy(
            () -> {
              while (open.size() < 1000) {
                var stream = client.watch();
                stream.write(replyOf(1));
                var _ = stream.read();
                open.add(stream);
              }
            })
        .isInstanceOf(StatusException.class)
        .hasMessageStartingWith("RESOURCE_EXHAUSTED");
    assertThat(status(port.send("GET /endless HTTP/1.1\r\n\r\n"))).isEqualTo(503);

    open.getFirst().write(replyOf(2));
    assertThat(open.getFirst().read().getWatchId()).isEqualTo(2);
    var other = WatchGrpc.newBlockingV2Stub(port.channel()).watch();
    other.write(replyOf(3));
    assertThat(other.read().getWatchId()).isEqualTo(3);
  }
}
