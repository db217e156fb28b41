package io.raftctl.server.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.raftctl.proto.etcd.ElectionGrpc;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.LockGrpc;
import io.raftctl.proto.etcd.MaintenanceGrpc;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.testing.RawHttp2;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The calls for which a stopping node waits.
class DrainTest {
  static Stream<MethodDescriptor<?, ?>> finite() {
    return Stream.of(
        KVGrpc.getRangeMethod(),
        KVGrpc.getRangeStreamMethod(),
        MaintenanceGrpc.getSnapshotMethod());
  }

  static Stream<MethodDescriptor<?, ?>> endless() {
    return Stream.of(
        WatchGrpc.getWatchMethod(), LockGrpc.getLockMethod(), ElectionGrpc.getObserveMethod());
  }

  @ParameterizedTest
  @MethodSource("finite")
  void callThatEndsByItselfIsAwaited(MethodDescriptor<?, ?> method) throws Exception {
    assertThat(isAwaited(method)).isTrue();
  }

  @ParameterizedTest
  @MethodSource("endless")
  void callThatWaitsForOtherClientsIsNotAwaited(MethodDescriptor<?, ?> method) throws Exception {
    assertThat(isAwaited(method)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"/pieces, true", "/endless, false"})
  void streamedResponseIsAwaitedUnlessItIsEndless(String path, boolean isAwaited) throws Exception {
    try (SmallPort port = new SmallPort(10)) {
      Socket client = port.send("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
      assertThat(SmallPort.status(client)).isEqualTo(200);
      assertThat(waitsInDrain(port)).isEqualTo(isAwaited);
    }
  }

  private static boolean waitsInDrain(SmallPort port) throws Exception {
    CompletableFuture<Void> drained = port.connections.drain();
    return CompletableFuture.supplyAsync(() -> !drained.isDone(), port.io::execute).get();
  }

  private static <Q, A> boolean isAwaited(MethodDescriptor<Q, A> method) throws Exception {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    ServerServiceDefinition silent =
        ServerServiceDefinition.builder(method.getServiceName())
            .addMethod(
                method,
                (_, _) -> {
                  begun.complete(null);
                  return new ServerCall.Listener<Q>() {};
                })
            .build();
    try (SmallPort port = new SmallPort(10, List.of(silent));
        RawHttp2 client = new RawHttp2(port.number())) {
      var _ = client.call(method.getFullMethodName(), Empty.getDefaultInstance());
      begun.get();
      return waitsInDrain(port);
    }
  }
}
