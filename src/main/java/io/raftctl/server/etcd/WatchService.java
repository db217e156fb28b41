package io.raftctl.server.etcd;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftctl.node.store.ChangeNotifier;
import io.raftctl.node.store.KeyWatch;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.proto.etcd.WatchRequest;
import io.raftctl.proto.etcd.WatchResponse;
import io.raftctl.transport.grpc.IoThread;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Reports changes of keys. Each node reports the changes that it has applied, so a watch goes on
/// without a leader.
final class WatchService extends WatchGrpc.WatchImplBase {
  private static final long REPLIES_BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

  private final ReplicatedStore store;
  private final Supplier<WatchStarts> starts;
  private final ChangeNotifier notifier;
  private final Set<WatchStream> streams = ConcurrentHashMap.newKeySet();

  WatchService(ReplicatedStore store, Supplier<WatchStarts> starts, ChangeNotifier notifier) {
    this.store = store;
    this.starts = starts;
    this.notifier = notifier;
  }

  /// Reports the progress from now on, until the thread is closed.
  void start(Duration interval, IoThread io) {
    io.schedule(
        interval,
        () -> {
          reportProgress();
          start(interval, io);
        });
  }

  /// As in etcd, a client that is late gets much of the history in one reply. But all streams
  /// together may occupy only a part of the heap, even if no client reads its reply.
  private long replyBytesMax() {
    return Math.clamp(
        REPLIES_BYTES_MAX / Math.max(1, streams.size()),
        KeyWatch.REPLY_BYTES_MIN,
        KeyWatch.REPLY_BYTES_MAX);
  }

  /// Sends the current revision to watches that asked for progress reports, unless they got events
  /// since the last report.
  void reportProgress() {
    streams.forEach(WatchStream::reportProgress);
  }

  @Override
  public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> client) {
    WatchStream stream =
        new WatchStream(
            store,
            starts.get(),
            notifier,
            (ServerCallStreamObserver<WatchResponse>) client,
            this::replyBytesMax,
            streams::remove);
    streams.add(stream);
    return stream;
  }
}
