package io.raftctl.server.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.testing.Await;
import io.raftctl.testing.RawHttp2;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/// A client begins a call before the GOAWAY of a stopping node has reached it.
class GoAwayTest {
  private static final String PUT = "etcdserverpb.KV/Put";

  private final List<ServerCall<?, ?>> started = new CopyOnWriteArrayList<>();

  private ServerServiceDefinition silentService() {
    return ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
        .addMethod(
            KVGrpc.getPutMethod(),
            (call, _) -> {
              started.add(call);
              return new ServerCall.Listener<>() {};
            })
        .build();
  }

  @Test
  void lateCallIsIgnoredAndTheEarlierOneGetsItsReply() throws Exception {
    try (SmallPort port = new SmallPort(10, List.of(silentService()));
        RawHttp2 client = new RawHttp2(port.number())) {
      int first = client.call(PUT, PutRequest.getDefaultInstance());
      Await.until("the first call has begun", () -> !started.isEmpty());
      CompletableFuture<Void> drained = port.connections.drain();
      assertThat(lastStreamOfGoAway(client)).isEqualTo(first);

      var _ = client.call(PUT, PutRequest.getDefaultInstance());
      var _ = client.readUpToPing();
      port.io.execute(() -> started.getFirst().close(Status.NOT_FOUND, new Metadata()));

      assertThat(client.readStatus()).isEqualTo(Status.Code.NOT_FOUND);
      assertThat(started).hasSize(1);
      drained.get();
    }
  }

  private static int lastStreamOfGoAway(RawHttp2 client) throws Exception {
    RawHttp2.Frame frame = client.read();
    return frame.type() == Http2FrameTypes.GO_AWAY
        ? ByteBuffer.wrap(frame.content()).getInt()
        : lastStreamOfGoAway(client);
  }
}
