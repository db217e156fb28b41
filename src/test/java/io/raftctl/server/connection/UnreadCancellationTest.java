package io.raftctl.server.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.raftctl.node.Cancellation;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.testing.Await;
import io.raftctl.testing.RawHttp2;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A client gives up while the thread that serves the sockets is busy. nginx closes its connection
/// for that, and other clients reset their stream.
class UnreadCancellationTest {
  private final CompletableFuture<Cancellation> started = new CompletableFuture<>();

  private ServerServiceDefinition silentService() {
    return ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
        .addMethod(
            KVGrpc.getPutMethod(),
            (call, _) -> {
              started.complete(((GuardedCall<?, ?>) call).cancellation());
              return new ServerCall.Listener<>() {};
            })
        .build();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void refreshFindsItAtOnce(boolean closesConnection) throws Exception {
    try (SmallPort port = new SmallPort(10, List.of(silentService()));
        RawHttp2 client = new RawHttp2(port.number())) {
      int stream = client.call("etcdserverpb.KV/Put", PutRequest.getDefaultInstance());
      Cancellation cancellation = started.get();
      var _ = client.readUpToPing();

      List<Boolean> beforeAndAfter =
          port.io
              .group()
              .submit(() -> {
                if (closesConnection) {
                  client.stopSending();
                } else {
                  byte[] code =
                      ByteBuffer.allocate(4).putInt((int) Http2Error.CANCEL.code()).array();
                  client.send(Http2FrameTypes.RST_STREAM, 0, stream, code);
                }
                boolean before = cancellation.isCancelled();
                // The task keeps the thread, so only a refresh can read the socket.
                Await.until(
                    "a refresh finds the cancellation",
                    () -> {
                      cancellation.refresh();
                      return cancellation.isCancelled();
                    });
                return List.of(before, cancellation.isCancelled());
              })
              .get();

      assertThat(beforeAndAfter).containsExactly(false, true);
    }
  }
}
