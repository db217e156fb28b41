package io.raftctl.server.connection;

import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.GO_AWAY;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;
import static io.netty.handler.codec.http2.Http2FrameTypes.RST_STREAM;
import static io.netty.handler.codec.http2.Http2FrameTypes.WINDOW_UPDATE;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2Headers;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.PutResponse;
import io.raftctl.proto.etcd.WatchRequest;
import io.raftctl.service.budget.Share;
import io.raftctl.testing.Await;
import io.raftctl.testing.RawHttp2;
import io.raftctl.transport.grpc.bypass.Bypass;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Short calls, as a client sees their frames.
class DirectCallTest {
  private static final int WINDOW_BYTES = 65_535;

  private SmallPort port;
  private RawHttp2 client;
  private int stream;
  private int dataBytes;

  @BeforeEach
  void open() throws IOException {
    port = new SmallPort(100);
    client = new RawHttp2(port.number());
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    port.close();
  }

  private void beginPut() throws IOException, Http2Exception {
    stream = client.begin("etcdserverpb.KV/Put");
  }

  /// A put whose reply has about this many bytes.
  private static byte[] message(String key, int replyBytes) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(new byte[replyBytes]))
            .setPrevKv(true)
            .build();
    return RawHttp2.framed(put);
  }

  private void put(String key, int replyBytes) throws IOException, Http2Exception {
    beginPut();
    client.send(DATA, Http2Flags.END_STREAM, stream, message(key, replyBytes));
  }

  /// Reads one frame.
  ///
  /// @return the status if the frame ends a call; otherwise the type of the frame, negated
  private int readFrame() throws IOException, Http2Exception {
    RawHttp2.Frame frame = client.read();
    byte type = frame.type();
    assertThat(type).isNotIn(GO_AWAY, RST_STREAM);
    dataBytes += type == DATA ? frame.content().length : 0;
    if (type == HEADERS) {
      Http2Headers headers = frame.headers();
      if (frame.isLast()) {
        return headers.getInt("grpc-status");
      }
      assertThat(headers.status()).hasToString("200");
      assertThat(headers.get("content-type")).hasToString("application/grpc");
    }
    return -1 - type;
  }

  private int readStatus() throws IOException, Http2Exception {
    int status = readFrame();
    return status >= 0 ? status : readStatus();
  }

  @Test
  void shortRepliesUseUpTheWindowOfTheConnection() throws Exception {
    while (dataBytes < WINDOW_BYTES - 2000) {
      put("k", 1000);
      assertThat(readStatus()).isZero();
    }
    put("k", 3000);
    while (dataBytes < WINDOW_BYTES) {
      assertThat(readFrame()).isNegative();
    }
    assertThat(dataBytes).isEqualTo(WINDOW_BYTES);

    client.send(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(3000).array());
    assertThat(readStatus()).isZero();
  }

  @Test
  void clientMayShrinkTheTableOfHeadersAtAnyTime() throws Exception {
    for (int i = 0; i < 4; i++) {
      if (i == 2) {
        client.dropTableOfHeaders();
      }
      put("k", 1);
      assertThat(readStatus()).isZero();
    }
  }

  @Test
  void smallerTableOfHeadersIsAnnouncedAlsoAfterAnEvent() throws Exception {
    byte[] request = RawHttp2.framed(WatchRequest.getDefaultInstance());
    int watch = client.begin("etcdserverpb.Watch/Watch");
    for (int event = 0; event < 2; event++) {
      if (event == 1) {
        client.dropTableOfHeaders();
      }
      client.sendData(watch, request, false);
      while (readFrame() != -1 - DATA) {
        // The settings and the headers come first.
      }
    }

    put("k", 1);

    assertThat(readStatus()).isZero();
  }

  @Test
  void requestMayArriveInSeveralFrames() throws Exception {
    byte[] message = message("k", 1);
    for (int cut = 0; cut <= message.length; cut++) {
      beginPut();
      client.send(DATA, 0, stream, Arrays.copyOf(message, cut));
      client.send(
          DATA, Http2Flags.END_STREAM, stream, Arrays.copyOfRange(message, cut, message.length));
      assertThat(readStatus()).isZero();
    }
    assertThat(port.puts).hasSize(message.length + 1);
  }

  @Test
  void callsThatEndTogetherGetTheirOwnReplies() {
    var keys = KVGrpc.newFutureStub(port.channel());
    List<PutRequest> puts = new ArrayList<>();
    for (int length = 0; length < 6000; length += 50) {
      puts.add(
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8(length % 350 == 0 ? "refuse" : "k"))
              .setValue(ByteString.copyFrom(new byte[length]))
              .setPrevKv(true)
              .build());
    }
    var replies = puts.stream().map(keys::put).toList();

    for (int at = 0; at < puts.size(); at++) {
      var reply = assertThat(replies.get(at));
      PutRequest put = puts.get(at);
      if (put.getKey().toStringUtf8().equals("refuse")) {
        reply.failsWithin(1, MINUTES).withThrowableThat().withMessageContaining("NOT_FOUND");
      } else {
        reply
            .succeedsWithin(1, MINUTES)
            .extracting(it -> it.getPrevKv().getValue())
            .isEqualTo(put.getValue());
      }
    }
  }

  /// Each batch of forwarded puts has such headers.
  @Test
  void callWithABinaryHeaderIsDirectUnlessItsPaddingIsWrong() throws Exception {
    Queue<String> calls = new ConcurrentLinkedQueue<>();
    ServerCallHandler<PutRequest, PutResponse> handler =
        (call, headers) -> {
          boolean isDirect = call.getAuthority() == null; // Only gRPC's own calls know it.
          calls.add(isDirect + " " + HexFormat.of().formatHex(headers.get(SmallPort.HINT)));
          return new ServerCall.Listener<>() {};
        };
    var keys =
        ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
            .addMethod(KVGrpc.getPutMethod(), handler);
    try (SmallPort own = new SmallPort(100, List.of(keys.build()));
        RawHttp2 caller = new RawHttp2(own.number())) {
      for (String hint : List.of("AP8", "AP8=", "AA,AQ", "Ag===")) {
        caller.call("etcdserverpb.KV/Put", PutRequest.getDefaultInstance(), "hint-bin", hint);
      }
      Await.until("all have arrived", () -> calls.size() == 4);
    }
    boolean direct = Bypass.IS_ON; // This test also runs with the fast paths off.
    assertThat(calls)
        .containsExactly(direct + " 00ff", direct + " 00ff", direct + " 01", "false 02");
  }

  @Test
  void unreadableRequestIsRefused() throws Exception {
    beginPut();
    client.send(DATA, Http2Flags.END_STREAM, stream, new byte[] {0, 0, 0, 0, 1, 10});
    assertThat(readStatus()).isEqualTo(Status.Code.INVALID_ARGUMENT.value());
  }

  @Test
  void cancelledCallsReturnTheirMemory() throws Exception {
    put("wait", 1);
    beginPut();
    Await.until("the put has arrived", () -> port.puts.size() == 1);
    assertThat(port.budget.used(Share.REQUESTS)).isPositive();

    client.send(RST_STREAM, 0, stream - 2, new byte[] {0, 0, 0, 8});
    client.send(RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8});
    Await.until("the memory is back", () -> port.budget.used(Share.REQUESTS) == 0);
  }

  @Test
  void refusalKeepsItsTextAndItsTrailers() {
    var keys = KVGrpc.newBlockingStub(port.channel());
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("refuse")).build();
    assertThatThrownBy(() -> keys.put(put))
        .hasMessage("NOT_FOUND: " + SmallPort.REASON)
        .satisfies(error -> {
          Metadata trailers = Status.trailersFromThrowable(error);
          assertThat(trailers.get(SmallPort.HINT)).containsExactly(0, -1);
        });
    assertThat(keys.put(PutRequest.getDefaultInstance()))
        .isEqualTo(PutResponse.getDefaultInstance());
  }
}
