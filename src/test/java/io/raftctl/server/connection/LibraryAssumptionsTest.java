package io.raftctl.server.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.service.budget.Share;
import io.raftctl.testing.Await;
import io.raftctl.testing.RawHttp2;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The facts about Netty and grpc-java on which the package `transport.grpc.bypass` relies,
/// although these libraries do not promise them. If one of these tests fails after an update, that
/// package has to change.
class LibraryAssumptionsTest {
  private static final String PUT = "etcdserverpb.KV/Put";

  @Test
  void negativeIncrementShrinksTheWindowForSending() throws Exception {
    Http2Connection connection = new DefaultHttp2Connection(true);
    Http2RemoteFlowController windows = new DefaultHttp2RemoteFlowController(connection);
    for (Http2Stream stream :
        List.of(connection.connectionStream(), connection.remote().createStream(1, false))) {
      int before = windows.windowSize(stream);

      windows.incrementWindowSize(stream, -1000);

      assertThat(windows.windowSize(stream)).isEqualTo(before - 1000);
    }
  }

  /// Only the replaced listener can take memory for a request of which one byte has arrived.
  @Test
  void grpcKeepsTheReplacedFrameListenerAndTakesFramesLater() throws Exception {
    try (SmallPort port = new SmallPort(10);
        RawHttp2 client = new RawHttp2(port.number())) {
      byte[] request =
          RawHttp2.framed(
              PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[20_000])).build());
      int stream = client.begin(PUT);
      client.sendData(stream, Arrays.copyOf(request, 6), false);
      Await.until("the request has its memory", () -> port.budget.used(Share.REQUESTS) > 20_000);

      client.sendData(stream, Arrays.copyOfRange(request, 6, request.length), true);

      assertThat(client.readStatus()).isEqualTo(Status.Code.OK);
    }
  }

  /// Go's client measures its connection like that.
  @Test
  void replyThroughTheEncoderForgivesThePingsOfAClient() throws Exception {
    try (SmallPort port = new SmallPort(10);
        RawHttp2 client = new RawHttp2(port.number())) {
      for (int round = 0; round < 10; round++) {
        for (int put = 0; put < 2; put++) {
          client.call(PUT, PutRequest.getDefaultInstance());
          assertThat(client.readStatus()).isEqualTo(Status.Code.OK);
        }
        client.sendPings(1);
      }

      client.sendPings(4);
      RawHttp2.Frame last = client.read();
      while (last.type() == Http2FrameTypes.PING) {
        last = client.read();
      }
      assertThat(last.type())
          .as("pings without replies still count")
          .isEqualTo(Http2FrameTypes.GO_AWAY);
    }
  }
}
