package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftctl.node.store.ChangeNotifier;
import io.raftctl.node.store.KeyWatch;
import io.raftctl.node.store.WatchOptions;
import io.raftctl.proto.etcd.WatchCreateRequest;
import io.raftctl.proto.etcd.WatchCreateRequest.FilterType;
import io.raftctl.proto.etcd.WatchRequest;
import io.raftctl.proto.etcd.WatchResponse;
import io.raftctl.security.Permissions;
import io.raftctl.server.grpc.CallAccess;
import io.raftctl.service.RequestException;
import io.raftctl.store.keyspace.Bytes;
import io.raftctl.store.keyspace.KeyChange;
import io.raftctl.store.keyspace.KeyRange;
import io.raftctl.store.keyspace.StoreException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The watches of one stream.
///
/// One thread at a time answers requests and sends events ([#turn]). It stops while the client does
/// not take more replies, so at most one batch of events waits beyond the limit of gRPC.
final class WatchStream implements StreamObserver<WatchRequest> {
  /// The id of replies that concern all watches, or none.
  private static final long NO_WATCH = -1;

  private static final String DENIED =
      "rpc error: code = PermissionDenied desc = etcdserver: permission denied";

  /// The size beyond which a reply is split, if the client allows it.
  private static final long FRAGMENT_BYTES_MAX = 2 << 20;

  /// No more requests are taken from the connection while the waiting ones are larger than this.
  private static final long WAITING_BYTES_MAX = 1 << 20;

  /// The estimated memory of a waiting request without its content.
  private static final long REQUEST_BYTES = 100;

  private final ReplicatedStore store;
  private final WatchStarts starts;
  private final ChangeNotifier notifier;
  private final ServerCallStreamObserver<WatchResponse> client;
  private final LongSupplier replyBytesMax;
  private final Consumer<WatchStream> onEnd;
  private final Permissions permissions = CallAccess.current();
  private final RepeatedTask turns;

  /// @param newest the newest revision of the cluster at the arrival of the request; null if the
  ///   request does not need it
  private record Arrival(WatchRequest request, @Nullable CompletableFuture<Long> newest) {}

  /// The requests without a reply, in their order.
  private final Queue<Arrival> requests = new ConcurrentLinkedQueue<>();

  /// The size of these requests.
  private final AtomicLong waitingBytes = new AtomicLong();

  /// The watches that may have events to send, each at most once.
  private final Queue<KeyWatch> due = new ConcurrentLinkedQueue<>();

  /// Whether the client has sent its last request.
  private volatile boolean halfClosed;

  private volatile boolean cancelled;

  /// Whether the interval of the progress reports is over.
  private volatile boolean reportsDue;

  /// Whether a compaction has made progress reports due, also for watches that had events lately.
  private final AtomicBoolean compactionReportsDue = new AtomicBoolean();

  private final Runnable onProgress = this::reportCompaction;
  private final Runnable onReported;

  // Only `turn` uses the fields below.

  /// The watches that may report events.
  private final Map<Long, KeyWatch> watches = new HashMap<>();

  /// The ids of the watches that a compaction has ended. As in etcd, the client has to cancel such
  /// a watch before it can use the id again.
  private final Set<Long> compactedIds = new HashSet<>();

  /// The ids of the watches that have sent events since the last progress report.
  private final Set<Long> active = new HashSet<>();

  private long nextId;

  private boolean progressRequested;
  private boolean ended;

  /// @param replyBytesMax once a reply has this size, it gets no events of further revisions
  /// @param onEnd called once, after the last reply
  WatchStream(
      ReplicatedStore store,
      WatchStarts starts,
      ChangeNotifier notifier,
      ServerCallStreamObserver<WatchResponse> client,
      LongSupplier replyBytesMax,
      Consumer<WatchStream> onEnd) {
    this.replyBytesMax = replyBytesMax;
    this.onEnd = onEnd;
    this.store = store;
    this.starts = starts;
    this.notifier = notifier;
    this.client = client;
    this.turns = new RepeatedTask("watch", Context.current().wrap(this::turn));
    this.onReported = turns::request;
    client.disableAutoRequest();
    client.setOnReadyHandler(turns::request);
    client.setOnCancelHandler(
        () -> {
          cancelled = true;
          turns.request();
        });
    client.request(1);
  }

  @Override
  public void onNext(WatchRequest request) {
    boolean needsLeader =
        request.hasCreateRequest()
            && (isOnlyNew(request.getCreateRequest()) || store.staleKeys() == null);
    CompletableFuture<Long> newest = needsLeader ? starts.revision() : null;
    requests.add(new Arrival(request, newest));
    if (newest != null) {
      var _ = newest.whenComplete((_, _) -> turns.request());
    }
    if (waitingBytes.addAndGet(size(request)) <= WAITING_BYTES_MAX) {
      client.request(1);
    }
    turns.request();
  }

  /// As in etcd, revision -1 has no events, and counts as compacted only after a compaction.
  private boolean isOnlyNew(WatchCreateRequest wanted) {
    long start = wanted.getStartRevision();
    return start == 0 || (start == -1 && store.keysOrNone().compactedRevision() == -1);
  }

  private static long size(WatchRequest request) {
    return REQUEST_BYTES + request.getSerializedSize();
  }

  @Override
  public void onError(Throwable error) {
    cancelled = true;
    turns.request();
  }

  /// The watches go on after the last request, because some clients send all requests at once and
  /// then half-close the stream.
  @Override
  public void onCompleted() {
    halfClosed = true;
    turns.request();
  }

  /// Sends the revision of this node to all watches that asked for it, unless they got events since
  /// the last call.
  void reportProgress() {
    reportsDue = true;
    turns.request();
  }

  private void reportCompaction() {
    compactionReportsDue.set(true);
    turns.request();
  }

  private void due(KeyWatch watch) {
    due.add(watch);
    turns.request();
  }

  private void turn() {
    if (ended) {
      return;
    }
    try {
      while (canAnswerRequest()) {
        Arrival arrival = requests.remove();
        answer(arrival);
        answered(arrival.request);
      }
      boolean reports = progressRequested || reportsDue || compactionReportsDue.get();
      boolean forAll = reports && compactionReportsDue.getAndSet(false);
      long revision = reports ? notifier.reportAll() : 0;
      for (KeyWatch watch = nextDue(); watch != null; watch = nextDue()) {
        if (watches.get(watch.id()) == watch) {
          sendEvents(watch);
        }
      }
      if (reports && due.isEmpty() && client.isReady()) {
        reportProgress(revision, forAll);
      } else if (forAll) {
        compactionReportsDue.set(true); // A due watch or the client causes another turn.
      }
    } catch (StatusRuntimeException refusal) {
      end();
      client.onError(refusal);
    } catch (RuntimeException e) {
      end();
      client.onError(RequestException.failed(e).toException());
      throw e; // The thread prints it.
    }
    if (cancelled && !ended) {
      end();
    } else if (!ended && isOver()) {
      end();
      // After a normal end, jetcd would tell its listener a second time that the watch is closed.
      client.onError(EtcdError.WATCH_CANCELED.toException());
    }
  }

  /// Whether nothing is left to send. Each watch of jetcd has a stream of its own, and jetcd
  /// half-closes it after the request to cancel the watch.
  private boolean isOver() {
    return halfClosed && requests.isEmpty() && !progressRequested && watches.isEmpty();
  }

  /// Open watches go on while a new one waits for the leader.
  private boolean canAnswerRequest() {
    Arrival next = requests.peek();
    return next != null && (next.newest == null || next.newest.isDone()) && client.isReady();
  }

  /// The next watch that is due, if the client takes a reply.
  private @Nullable KeyWatch nextDue() {
    return client.isReady() ? due.poll() : null;
  }

  private void end() {
    ended = true;
    watches.values().forEach(watch -> notifier.remove(watch.keys(), watch));
    watches.clear();
    notifier.remove(onProgress);
    notifier.remove(onReported);
    onEnd.accept(this);
  }

  /// Asks for the next request if [#onNext] has not done so because too many were waiting.
  private void answered(WatchRequest request) {
    long size = size(request);
    long left = waitingBytes.addAndGet(-size);
    if (left <= WAITING_BYTES_MAX && left + size > WAITING_BYTES_MAX) {
      client.request(1);
    }
  }

  private void answer(Arrival arrival) {
    WatchRequest request = arrival.request;
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest(), arrival.newest);
      case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> progressRequested = true;
      case REQUESTUNION_NOT_SET -> {} // As in etcd.
    }
  }

  private void create(WatchCreateRequest wanted, @Nullable CompletableFuture<Long> newest) {
    // As in etcd, an empty key means the lowest possible key.
    ByteString first =
        wanted.getKey().isEmpty() ? ByteString.copyFrom(new byte[1]) : wanted.getKey();
    KeyRange keys = StoreRequests.keys(first, wanted.getRangeEnd());
    Bytes prefix = Bytes.of(permissions.prefix());
    if (!keys.isWithin(prefix)) {
      refuse(DENIED);
    } else if (keys.isEmpty()) {
      refuse("mvcc: watcher range is empty");
    } else if (wanted.getWatchId() != 0 && isUsed(wanted.getWatchId())) {
      refuse("mvcc: duplicate watch ID provided on the WatchStream");
    } else {
      begin(keys, wanted, newest == null ? store.keysOrNone().revision() : answerOf(newest));
    }
  }

  private void refuse(String reason) {
    client.onNext(
        reply(NO_WATCH, store.keysOrNone().revision())
            .setCreated(true)
            .setCanceled(true)
            .setCancelReason(reason)
            .build());
  }

  /// @throws StatusRuntimeException if no leader has answered. Clients then ask again, or ask
  ///   another node
  private static long answerOf(CompletableFuture<Long> newest) {
    if (newest.isCompletedExceptionally()) {
      throw Status.fromThrowable(newest.exceptionNow()).asRuntimeException();
    }
    return newest.resultNow();
  }

  /// @param now the newest revision
  private void begin(KeyRange keys, WatchCreateRequest wanted, long now) {
    long from = isOnlyNew(wanted) ? now + 1 : wanted.getStartRevision();
    KeyWatch watch =
        new KeyWatch(id(wanted.getWatchId()), keys, options(wanted), from, now, this::due);
    watches.put(watch.id(), watch);
    client.onNext(reply(watch.id(), now).setCreated(true).build());
    if (from < 0) {
      cancelCompacted(watch);
      return;
    }
    if (watch.options().progress()) {
      notifier.onProgress(onProgress);
    }
    notifier.add(keys, watch);
    watch.changed(from);
  }

  private static WatchOptions options(WatchCreateRequest wanted) {
    List<FilterType> ignored = wanted.getFiltersList();
    return new WatchOptions(
        !ignored.contains(FilterType.NOPUT),
        !ignored.contains(FilterType.NODELETE),
        wanted.getPrevKv(),
        wanted.getFragment(),
        wanted.getProgressNotify());
  }

  private long id(long wanted) {
    if (wanted != 0) {
      return wanted;
    }
    while (isUsed(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  private boolean isUsed(long id) {
    return watches.containsKey(id) || compactedIds.contains(id);
  }

  private void cancel(long id) {
    KeyWatch watch = watches.remove(id);
    if (watch != null) {
      notifier.remove(watch.keys(), watch);
    }
    if (watch != null || compactedIds.remove(id)) {
      client.onNext(reply(id, store.keysOrNone().revision()).setCanceled(true).build());
    }
  }

  private void sendEvents(KeyWatch watch) {
    try {
      KeyWatch.Batch batch = watch.read(notifier::keysFor, replyBytesMax.getAsLong());
      if (!batch.events().isEmpty()) {
        CallAccess.checkAgain();
        active.add(watch.id());
        send(watch, batch);
      }
    } catch (StoreException compacted) {
      notifier.remove(watch.keys(), watch);
      cancelCompacted(watch);
    }
  }

  private void cancelCompacted(KeyWatch watch) {
    watches.remove(watch.id());
    compactedIds.add(watch.id());
    long oldest = store.keysOrNone().watchableRevision(watch.position() + 1);
    client.onNext(
        reply(watch.id(), 0)
            .setCanceled(true)
            .setCompactRevision(oldest == 0 ? -1 : oldest) // As in etcd.
            .build());
  }

  private void send(KeyWatch watch, KeyWatch.Batch batch) {
    WatchResponse.Builder reply = reply(watch.id(), batch.revision());
    long bytes = 0;
    long compacted = store.keysOrNone().compactedRevision();
    for (KeyChange event : batch.events()) {
      // As in etcd, the value before the oldest revision is compacted.
      boolean previous = watch.options().previous() && event.pair().modRevision() > compacted;
      io.raftctl.proto.etcd.Event next = StoreReplies.event(event, previous);
      bytes += next.getSerializedSize();
      if (watch.options().fragments() && bytes > FRAGMENT_BYTES_MAX && reply.getEventsCount() > 0) {
        client.onNext(reply.setFragment(true).build());
        reply = reply(watch.id(), batch.revision());
        bytes = next.getSerializedSize();
      }
      reply.addEvents(next);
    }
    client.onNext(reply.build());
  }

  /// Sends the progress reports that are due.
  ///
  /// @param revision all events up to it are sent
  /// @param forAll whether watches that had events lately get a report too
  private void reportProgress(long revision, boolean forAll) {
    CallAccess.checkAgain();
    if (progressRequested) {
      answerProgressRequest(revision);
    }
    if (reportsDue || forAll) {
      reportsDue = false;
      long applied = store.keysOrNone().revision();
      for (KeyWatch watch : watches.values()) {
        boolean isDue = forAll || !active.contains(watch.id());
        if (watch.options().progress() && isDue && watch.position() <= applied) {
          client.onNext(reply(watch.id(), Math.max(revision, watch.position())).build());
        }
      }
      active.clear();
    }
  }

  /// The answer concerns all watches, so it waits until none of them is ahead of the revision.
  private void answerProgressRequest(long revision) {
    long furthest = watches.values().stream().mapToLong(KeyWatch::position).max().orElse(0);
    if (furthest <= revision) {
      progressRequested = false;
      client.onNext(reply(NO_WATCH, revision).build());
    } else {
      notifier.whenReported(furthest, onReported);
    }
  }

  private WatchResponse.Builder reply(long id, long revision) {
    return WatchResponse.newBuilder().setHeader(store.header(revision)).setWatchId(id);
  }
}
