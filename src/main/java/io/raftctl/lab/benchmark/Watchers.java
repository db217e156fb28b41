package io.raftctl.lab.benchmark;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Problem;
import io.raftctl.proto.etcd.Event;
import io.raftctl.proto.etcd.WatchCreateRequest;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.proto.etcd.WatchRequest;
import io.raftctl.proto.etcd.WatchResponse;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Watches of all keys of a load, on one stream. They record the time from each put to its event.
final class Watchers implements StreamObserver<WatchResponse> {
  /// The first key after those of every load.
  static final ByteString END = ByteString.copyFromUtf8(Commands.PREFIX + ":");

  private final EtcdConnection connection;
  private final LoadProgress progress;
  private final Samples events;
  private final Semaphore created = new Semaphore(0);
  private volatile @Nullable Problem problem;

  /// @param events written by the thread of the connection, until that is closed
  Watchers(EtcdConnection connection, LoadProgress progress, Samples events) {
    this.connection = connection;
    this.progress = progress;
    this.events = events;
  }

  /// Returns once the node has created all watches.
  ///
  /// @param timeout for each of them
  void create(int count, Duration timeout) throws InterruptedException {
    StreamObserver<WatchRequest> requests = WatchGrpc.newStub(connection.channel()).watch(this);
    var keys =
        WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(Commands.PREFIX + "0"))
            .setRangeEnd(END);
    for (int sent = 0; sent < count; sent++) {
      requests.onNext(WatchRequest.newBuilder().setCreateRequest(keys).build());
    }
    for (int answered = 0; answered < count; answered++) {
      if (!created.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        onError(Status.DEADLINE_EXCEEDED.withDescription("a watch got no answer").asException());
      }
      Problem refusal = problem;
      if (refusal != null) {
        throw new ClusterException(refusal);
      }
    }
  }

  @Override
  public void onNext(WatchResponse reply) {
    long now = System.nanoTime();
    if (reply.getCanceled()) {
      onError(Status.CANCELLED.withDescription(reply.getCancelReason()).asException());
    } else if (reply.getCreated()) {
      created.release();
    }
    for (Event event : reply.getEventsList()) {
      ByteString value = event.getKv().getValue();
      if (progress.isMeasuring() && value.size() >= Long.BYTES) {
        events.addDone(Math.max(0, now - value.asReadOnlyByteBuffer().getLong()), true);
      }
    }
  }

  /// A watch or the whole stream has ended, which counts as one failure.
  @Override
  public void onError(Throwable error) {
    Problem end = connection.problem(Status.fromThrowable(error));
    if (!progress.isEnding()) {
      events.addFailed(end.message());
    }
    problem = end;
    created.release();
  }

  @Override
  public void onCompleted() {
    onError(Status.UNAVAILABLE.withDescription("the node has ended the watches").asException());
  }
}
