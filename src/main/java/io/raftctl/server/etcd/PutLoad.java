package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.Address;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.KVGrpc.KVStub;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.PutResponse;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.IoThread;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Writes keys like many concurrent clients of etcd. The AOT cache is trained with this load, so
/// that the JVM optimizes the code of a busy node first.
public final class PutLoad {
  private static final Duration TIME_MAX = Duration.ofSeconds(20);
  private static final int KEYS = 10_000;

  private final KVStub node;
  private final AtomicInteger left;
  private final CountDownLatch clients;

  private PutLoad(KVStub node, int clients, int writes) {
    this.node = node;
    this.left = new AtomicInteger(writes);
    this.clients = new CountDownLatch(clients);
  }

  /// Returns once all clients have ended, or after [#TIME_MAX]. A client ends when no writes are
  /// left, or at its first error.
  public static void run(Address node, int clients, int writes)
      throws UnknownHostException, InterruptedException {
    try (IoThread io = new IoThread("load")) {
      ManagedChannel channel = Channels.open(io, Channels.resolve(node));
      PutLoad load = new PutLoad(KVGrpc.newStub(channel), clients, writes);
      for (int i = 0; i < clients; i++) {
        load.writeNext();
      }
      var _ = load.clients.await(TIME_MAX.toSeconds(), TimeUnit.SECONDS);
      channel.shutdownNow();
    }
  }

  private void writeNext() {
    int number = left.getAndDecrement();
    if (number <= 0) {
      clients.countDown();
      return;
    }
    PutRequest request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("key" + number % KEYS))
            .setValue(ByteString.copyFromUtf8("value" + number))
            .build();
    node.put(
        request,
        new StreamObserver<>() {
          @Override
          public void onNext(PutResponse reply) {}

          @Override
          public void onError(Throwable error) {
            clients.countDown();
          }

          @Override
          public void onCompleted() {
            writeNext();
          }
        });
  }
}
