package io.raftctl.server.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.testing.RawHttp2;
import org.junit.jupiter.api.Test;

/// A node may send frames above the default size of HTTP/2.
class LongFramesTest {
  private static final byte[] MESSAGE =
      RawHttp2.framed(PeerBatch.newBuilder().setCluster("c".repeat(256 << 10)).build());

  @Test
  void partOfASnapshotFitsIntoOneFrame() throws Exception {
    try (SmallPort port = new SmallPort(10);
        RawHttp2 client = new RawHttp2(port.number())) {
      int stream = client.begin("raftctl.v1.Peer/Deliver");
      for (RawHttp2.Frame frame : client.readUpToPing()) {
        if (frame.type() == Http2FrameTypes.SETTINGS && frame.content().length > 0) {
          client.send(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0, new byte[0]);
        }
      }

      client.send(Http2FrameTypes.DATA, 0, stream, MESSAGE);

      assertThat(client.read().type()).isEqualTo(Http2FrameTypes.HEADERS);
      assertThat(client.read().type()).isEqualTo(Http2FrameTypes.DATA);
    }
  }
}
