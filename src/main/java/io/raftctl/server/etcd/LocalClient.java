package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftctl.node.store.ChangeNotifier;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.DeleteRangeResponse;
import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseGrantResponse;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.proto.etcd.TxnResponse;
import io.raftctl.service.RequestException;
import io.raftctl.store.keyspace.KeyRange;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/// A client inside of this node, for services that need several steps. It has the permissions of
/// the client of the current call. The methods that send requests wait for the reply, so they are
/// only for virtual threads.
final class LocalClient {
  private final ReplicatedStore store;
  private final KvService kv;
  private final LeaseService leases;
  private final ChangeNotifier notifier;

  LocalClient(ReplicatedStore store, KvService kv, LeaseService leases, ChangeNotifier notifier) {
    this.store = store;
    this.kv = kv;
    this.leases = leases;
    this.notifier = notifier;
  }

  /// The steps that answer a call.
  @FunctionalInterface
  interface Steps {
    /// @throws InterruptedException if the client has cancelled the call
    void run() throws InterruptedException;
  }

  /// Runs the steps on a thread of its own, and then completes the call.
  static <A> void answer(StreamObserver<A> client, Steps steps) {
    Thread thread =
        Thread.ofVirtual()
            .name("steps")
            .unstarted(
                Context.current()
                    .wrap(
                        () -> {
                          try {
                            steps.run();
                            client.onCompleted();
                          } catch (InterruptedException cancelled) {
                            client.onError(Status.CANCELLED.asException());
                          } catch (StatusRuntimeException refusal) {
                            client.onError(refusal);
                          } catch (RuntimeException e) {
                            client.onError(RequestException.failed(e).toException());
                            throw e; // The thread prints it.
                          }
                        }));
    ((ServerCallStreamObserver<A>) client).setOnCancelHandler(thread::interrupt);
    thread.start();
  }

  /// Runs the steps on a thread of their own, even if the client of this call is gone. Errors have
  /// no effect.
  static void runAfterCall(Steps steps) {
    // The copy of the context has the same permissions, but neither deadline nor cancellation.
    Runnable task =
        Context.current()
            .fork()
            .wrap(
                () -> {
                  try {
                    steps.run();
                  } catch (InterruptedException | StatusRuntimeException e) {
                    // The keys of the call belong to a lease, and are deleted when it expires.
                  }
                });
    Thread.ofVirtual().name("steps").start(task);
  }

  RangeResponse range(RangeRequest request) throws InterruptedException {
    return reply(client -> kv.range(request, client));
  }

  DeleteRangeResponse delete(DeleteRangeRequest request) throws InterruptedException {
    return reply(client -> kv.deleteRange(request, client));
  }

  TxnResponse txn(TxnRequest request) throws InterruptedException {
    return reply(client -> kv.txn(request, client));
  }

  /// Returns the id of a new lease.
  long grantLease(long seconds) throws InterruptedException {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(seconds).build();
    LeaseGrantResponse granted = reply(client -> leases.leaseGrant(request, client));
    return granted.getID();
  }

  /// The first revision from this one on whose events this node has.
  long watchableRevision(long from) {
    return store.keysOrNone().watchableRevision(from);
  }

  /// Reads the events of some keys from a revision on. The caller must close the reader.
  KeyEventReader events(ByteString key, ByteString end, long from) {
    KeyRange keys = StoreRequests.keys(key, end);
    return new KeyEventReader(notifier, keys, from);
  }

  /// Starts a call with one reply, and does not wait for it.
  static <A> CompletableFuture<A> start(Consumer<StreamObserver<A>> call) {
    CompletableFuture<A> reply = new CompletableFuture<>();
    call.accept(
        new StreamObserver<>() {
          @Override
          public void onNext(A message) {
            reply.complete(message);
          }

          @Override
          public void onError(Throwable error) {
            reply.completeExceptionally(error);
          }

          @Override
          public void onCompleted() {}
        });
    return reply;
  }

  /// @throws StatusRuntimeException if the service answers with an error
  private static <A> A reply(Consumer<StreamObserver<A>> call) throws InterruptedException {
    try {
      return start(call).get();
    } catch (ExecutionException e) {
      throw Status.fromThrowable(e.getCause())
          .asRuntimeException(Status.trailersFromThrowable(e.getCause()));
    }
  }
}
