package io.raftctl.server.connection;

import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.GO_AWAY;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;
import static io.netty.handler.codec.http2.Http2FrameTypes.PING;
import static io.netty.handler.codec.http2.Http2FrameTypes.RST_STREAM;
import static io.netty.handler.codec.http2.Http2FrameTypes.SETTINGS;
import static io.netty.handler.codec.http2.Http2FrameTypes.WINDOW_UPDATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2Headers;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.PutResponse;
import io.raftctl.service.budget.Share;
import io.raftctl.testing.Await;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Short calls, as a client sees their frames.
class DirectCallTest {
  private static final int WINDOW_BYTES = 65_535;

  private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
  private SmallPort port;
  private Socket socket;
  private int stream = -1;
  private int dataBytes;

  @BeforeEach
  void open() throws IOException {
    port = new SmallPort(100);
    socket = port.send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    socket.setTcpNoDelay(true);
    send(SETTINGS, 0, 0, new byte[0]);
  }

  @AfterEach
  void close() throws IOException {
    port.close();
  }

  private void send(byte type, int flags, int id, byte[] content) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(9 + content.length);
    frame.putInt(content.length << 8 | type).put((byte) flags).putInt(id).put(content);
    socket.getOutputStream().write(frame.array());
  }

  private void beginPut() throws IOException, Http2Exception {
    stream += 2;
    Http2Headers headers = new DefaultHttp2Headers().method("POST").scheme("http");
    headers.path("/etcdserverpb.KV/Put").add("content-type", "application/grpc");
    ByteBuf block = Unpooled.buffer();
    encoder.encodeHeaders(stream, headers.add("te", "trailers"), block);
    send(HEADERS, Http2Flags.END_HEADERS, stream, ByteBufUtil.getBytes(block));
  }

  /// A put whose reply has about this many bytes.
  private static byte[] message(String key, int replyBytes) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(new byte[replyBytes]))
            .setPrevKv(true)
            .build();
    int length = put.getSerializedSize();
    return ByteBuffer.allocate(5 + length).putInt(1, length).put(5, put.toByteArray()).array();
  }

  private void put(String key, int replyBytes) throws IOException, Http2Exception {
    beginPut();
    send(DATA, Http2Flags.END_STREAM, stream, message(key, replyBytes));
  }

  /// Reads one frame.
  ///
  /// @return the status if the frame ends a call; otherwise the type of the frame, negated
  private int readFrame() throws IOException, Http2Exception {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    int lengthAndType = in.readInt();
    byte type = (byte) lengthAndType;
    boolean ends = (in.readByte() & Http2Flags.END_STREAM) != 0;
    int id = in.readInt();
    byte[] content = in.readNBytes(lengthAndType >>> 8);
    assertThat(type).isNotIn(GO_AWAY, RST_STREAM);
    dataBytes += type == DATA ? content.length : 0;
    if (type == HEADERS) {
      Http2Headers headers = decoder.decodeHeaders(id, Unpooled.wrappedBuffer(content));
      if (ends) {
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

    send(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(3000).array());
    assertThat(readStatus()).isZero();
  }

  /// The client of Go measures its connection like that.
  @Test
  void clientMayPingAfterEachReply() throws Exception {
    for (int i = 0; i < 10; i++) {
      put("k", 1);
      put("k", 1);
      assertThat(readStatus() + readStatus()).isZero();
      send(PING, 0, 0, new byte[8]);
    }
  }

  @Test
  void clientMayShrinkTheTableOfHeadersAtAnyTime() throws Exception {
    for (int i = 0; i < 4; i++) {
      if (i == 2) {
        send(SETTINGS, 0, 0, new byte[] {0, 1, 0, 0, 0, 0});
        decoder.configuration().maxHeaderTableSize(0);
      }
      put("k", 1);
      assertThat(readStatus()).isZero();
    }
  }

  @Test
  void requestMayArriveInSeveralFrames() throws Exception {
    byte[] message = message("k", 1);
    for (int cut = 0; cut <= message.length; cut++) {
      beginPut();
      send(DATA, 0, stream, Arrays.copyOf(message, cut));
      send(DATA, Http2Flags.END_STREAM, stream, Arrays.copyOfRange(message, cut, message.length));
      assertThat(readStatus()).isZero();
    }
    assertThat(port.puts).hasSize(message.length + 1);
  }

  @Test
  void unreadableRequestIsRefused() throws Exception {
    beginPut();
    send(DATA, Http2Flags.END_STREAM, stream, new byte[] {0, 0, 0, 0, 1, 10});
    assertThat(readStatus()).isEqualTo(Status.Code.INVALID_ARGUMENT.value());
  }

  @Test
  void cancelledCallsReturnTheirMemory() throws Exception {
    put("wait", 1);
    beginPut();
    Await.until("the put has arrived", () -> port.puts.size() == 1);
    assertThat(port.budget.used(Share.REQUESTS)).isPositive();

    send(RST_STREAM, 0, stream - 2, new byte[] {0, 0, 0, 8});
    send(RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8});
    Await.until("the memory is back", () -> port.budget.used(Share.REQUESTS) == 0);
  }

  @Test
  void refusalKeepsItsTextAndItsTrailers() {
    var client = KVGrpc.newBlockingStub(port.channel());
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("refuse")).build();
    assertThatThrownBy(() -> client.put(put))
        .hasMessage("NOT_FOUND: " + SmallPort.REASON)
        .satisfies(
            error -> {
              Metadata trailers = Status.trailersFromThrowable(error);
              assertThat(trailers.get(SmallPort.HINT)).containsExactly(0, -1);
            });
    assertThat(client.put(PutRequest.getDefaultInstance()))
        .isEqualTo(PutResponse.getDefaultInstance());
  }
}
