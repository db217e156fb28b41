package io.raftctl.service.store.watch;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.api.Problem;
import io.raftctl.service.Caller;
import io.raftctl.service.Permissions;
import io.raftctl.service.ReplyStream;
import io.raftctl.service.RequestException;
import io.raftctl.service.RequestStream;
import io.raftctl.service.budget.Budget.Hold;
import io.raftctl.service.budget.Share;
import io.raftctl.service.store.local.ReplicatedStore;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The watches of one stream.
///
/// One thread at a time answers requests and sends events ([#turn]). It stops while the client does
/// not take more replies, so at most one burst of events waits beyond the buffer of the API.
final class WatchStream implements RequestStream<WatchRequest> {
  /// No more requests are taken from the connection while the waiting ones are larger than this.
  private static final long WAITING_BYTES_MAX = 32 << 10;

  /// The estimated memory of a waiting request without its content.
  private static final long REQUEST_BYTES = 100;

  /// The memory of a watch without its keys.
  private static final long WATCH_BYTES = 600;

  /// The size of the replies that are sent without asking whether the client is still ready.
  private static final long BURST_BYTES = 256 << 10;

  /// A turn with more replies than this makes the stream busy.
  private static final int SINGLE_REPLIES_MAX = 32;

  /// A busy stream pauses this long for each reply of its last turn, and 20 ms at most. More events
  /// then share each reply.
  private static final Duration PAUSE_PER_REPLY = Duration.ofNanos(100_000);

  // Clients of etcd get these messages as they are.
  private static final Problem EMPTY_RANGE =
      new Problem(ErrorCode.INVALID, "mvcc: watcher range is empty", "");
  private static final Problem DUPLICATE_ID =
      new Problem(ErrorCode.INVALID, "mvcc: duplicate watch ID provided on the WatchStream", "");
  private static final Problem NO_MEMORY =
      Problem.unavailable(
          "rpc error: code = ResourceExhausted desc = the node has no memory left for this watch",
          "");

  private final ReplicatedStore store;
  private final WatchStarts starts;
  private final ChangeNotifier notifier;
  private final ReplyStream<WatchReply> client;
  private final WatchService service;
  private final Caller caller;
  private final RepeatedTask turns;

  /// @param newest the newest revision of the cluster at the arrival of the request; null if the
  ///   request does not need it
  /// @param memory that of a new watch; null for other requests, and if none was free
  private record Arrival(
      WatchRequest request, @Nullable CompletableFuture<Long> newest, @Nullable Hold memory) {
    /// The memory that the request takes beyond the budget while it waits.
    long bytes() {
      return memory == null ? REQUEST_BYTES + keyBytes(request) : 0;
    }
  }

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

  /// Whether the users have changed since the last turn.
  private final AtomicBoolean accessChanged = new AtomicBoolean();

  private final Runnable onProgress = this::reportCompaction;
  private final Runnable onReported;

  // Only `turn` uses the fields below.

  /// The watches that may report events.
  private final Map<Long, KeyWatch> watches = new TreeMap<>();

  /// The memory of each id in use. As in etcd, the client has to cancel a watch that a compaction
  /// has ended before it can use the id again.
  private final Map<Long, Hold> usedIds = new TreeMap<>();

  /// The ids of the watches that have sent events since the last progress report.
  private final Set<Long> active = new TreeSet<>();

  private final WatchAccess access;

  private long nextId;

  private boolean progressRequested;

  /// Whether the last turn with events had more than the client took at once, or very many replies.
  /// Like a slow client of etcd, the client then gets several revisions in each reply.
  private boolean isBusy;

  private Duration pause = Duration.ZERO;

  private boolean wasLoginRefused;
  private boolean ended;

  WatchStream(
      WatchService service, WatchStarts starts, Caller caller, ReplyStream<WatchReply> client) {
    this.service = service;
    this.store = service.store;
    this.starts = starts;
    this.notifier = service.notifier;
    this.client = client;
    this.caller = caller;
    this.access = new WatchAccess(caller);
    this.turns = new RepeatedTask(service.background, this::turn, () -> pause);
    this.onReported = turns::request;
  }

  @Override
  public void onRequest(WatchRequest request) {
    boolean needsLeader =
        request instanceof WatchRequest.Create wanted
            && (isOnlyNew(wanted) || store.staleKeys() == null);
    CompletableFuture<Long> newest = needsLeader ? starts.revision() : null;
    // With its memory, a watch does not hold up later ones, so all share a question to the leader.
    Hold memory = request instanceof WatchRequest.Create wanted ? takeMemory(wanted) : null;
    Arrival arrival = new Arrival(request, newest, memory);
    boolean takesNext = waitingBytes.addAndGet(arrival.bytes()) <= WAITING_BYTES_MAX;
    requests.add(arrival);
    if (newest != null) {
      var _ = newest.whenComplete((_, _) -> turns.request());
    }
    if (takesNext) {
      client.requestNext();
    }
    turns.request();
  }

  /// As in etcd, revision -1 has no events, and counts as compacted only after a compaction.
  private boolean isOnlyNew(WatchRequest.Create wanted) {
    long start = wanted.from();
    return start == 0 || (start == -1 && store.keysOrNone().compactedRevision() == -1);
  }

  private static long keyBytes(WatchRequest request) {
    return request instanceof WatchRequest.Create(_, KeyRange keys, _, _)
        ? (long) keys.start().length() + keys.end().length()
        : 0;
  }

  private @Nullable Hold takeMemory(WatchRequest.Create wanted) {
    return caller.memory().account().tryTake(Share.WATCHES, WATCH_BYTES + keyBytes(wanted));
  }

  @Override
  public void onReady() {
    turns.request();
  }

  @Override
  public void onCancel() {
    cancelled = true;
    turns.request();
  }

  /// The watches go on after the last request, because some clients send all requests at once and
  /// then half-close the stream.
  @Override
  public void onLastRequest() {
    halfClosed = true;
    turns.request();
  }

  /// Sends the revision of this node to all watches that asked for it, unless they got events since
  /// the last call.
  void reportProgress() {
    reportsDue = true;
    turns.request();
  }

  void checkAccess() {
    accessChanged.set(true);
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
      dropRequests();
      return;
    }
    try {
      while (canAnswerRequest()) {
        Arrival arrival = requests.element();
        answer(arrival);
        requests.remove();
        answered(arrival.bytes());
      }
      if (accessChanged.getAndSet(false)) {
        cancelRevoked();
      }
      boolean reports = progressRequested || reportsDue || compactionReportsDue.get();
      boolean forAll = reports && compactionReportsDue.getAndSet(false);
      long revision = reports ? notifier.reportAll() : 0;
      sendDueEvents();
      if (reports && hasSentAllEvents() && client.isReady()) {
        reportProgress(revision, forAll);
      } else if (forAll) {
        compactionReportsDue.set(true); // A due watch or the client causes another turn.
      }
    } catch (RuntimeException failure) {
      end();
      client.end(failure);
    }
    if (cancelled && !ended) {
      end();
    } else if (!ended && isOver() && !wasLoginRefused) {
      // After a refused login, jetcd retries the watch only if this stream has no error.
      end();
      // After a normal end, jetcd would tell its listener a second time that the watch is closed.
      client.end(new RequestException(EtcdError.WATCH_CANCELED));
    }
  }

  private boolean hasSentAllEvents() {
    return due.isEmpty() && watches.values().stream().noneMatch(KeyWatch::awaitsState);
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

  /// Sends a burst of replies each time that the client is ready. Waiting for the client after each
  /// few replies would cost a switch between threads.
  private void sendDueEvents() {
    long bytesMax = service.replyBytesMax(caller);
    long burstBytes = 0;
    int replies = 0;
    while (!due.isEmpty() && (burstBytes > 0 || client.isReady())) {
      KeyWatch watch = due.remove();
      if (watches.get(watch.id()) == watch) {
        watch.setJoining(isBusy || replies > SINGLE_REPLIES_MAX);
        long bytes = sendEvents(watch, bytesMax);
        replies += bytes > 0 ? 1 : 0;
        burstBytes = burstBytes + bytes < Math.min(bytesMax, BURST_BYTES) ? burstBytes + bytes : 0;
      }
    }
    boolean mayPause = replies > SINGLE_REPLIES_MAX && due.isEmpty();
    pause = mayPause ? PAUSE_PER_REPLY.multipliedBy(Math.min(replies, 200)) : Duration.ZERO;
    isBusy = !due.isEmpty() || replies > SINGLE_REPLIES_MAX || (isBusy && replies == 0);
  }

  private void end() {
    ended = true;
    watches.values().forEach(watch -> notifier.remove(watch.keys(), watch));
    watches.clear();
    usedIds.values().forEach(Hold::close);
    dropRequests();
    notifier.remove(onProgress);
    notifier.remove(onReported);
    service.ended(this);
  }

  private void dropRequests() {
    while (!requests.isEmpty()) {
      release(requests.remove());
    }
  }

  private static void release(Arrival arrival) {
    if (arrival.memory != null) {
      arrival.memory.close();
    }
  }

  /// Asks for the next request if [#onRequest] has not done so because too many were waiting.
  private void answered(long size) {
    long left = waitingBytes.addAndGet(-size);
    if (left <= WAITING_BYTES_MAX && left + size > WAITING_BYTES_MAX) {
      client.requestNext();
    }
  }

  private void answer(Arrival arrival) {
    switch (arrival.request) {
      case WatchRequest.Create wanted -> create(wanted, arrival);
      case WatchRequest.Cancel(long id) ->
          cancel(id, new WatchReply.Cancelled(id, store.keysOrNone().revision()));
      case WatchRequest.Progress _ -> progressRequested = true;
      case WatchRequest.Unknown _ -> {}
    }
  }

  private void create(WatchRequest.Create wanted, Arrival arrival) {
    // If no leader has answered, the stream ends. Clients then ask again, or ask another node.
    long now = arrival.newest == null ? store.keysOrNone().revision() : arrival.newest.join();
    Permissions admitted;
    try {
      admitted = access.admit(wanted.keys());
    } catch (RequestException problem) {
      if (problem.refusal() == null) {
        throw problem;
      }
      caller.log().denied(problem);
      wasLoginRefused = problem.refusal() == EtcdError.INVALID_LOGIN;
      refuse(arrival, problem.problem());
      return;
    }
    wasLoginRefused = false;
    if (wanted.keys().isEmpty()) {
      refuse(arrival, EMPTY_RANGE);
    } else if (wanted.id() != 0 && usedIds.containsKey(wanted.id())) {
      refuse(arrival, DUPLICATE_ID);
    } else {
      Hold memory = arrival.memory == null ? takeMemory(wanted) : arrival.memory;
      if (memory == null) {
        refuse(arrival, NO_MEMORY);
      } else {
        begin(wanted, admitted, now, memory);
      }
    }
  }

  private void refuse(Arrival arrival, Problem reason) {
    release(arrival);
    client.send(new WatchReply.Refused(store.keysOrNone().revision(), reason));
  }

  /// @param now the newest revision
  private void begin(WatchRequest.Create wanted, Permissions admitted, long now, Hold memory) {
    long from = isOnlyNew(wanted) ? now + 1 : wanted.from();
    KeyWatch watch =
        new KeyWatch(id(wanted.id()), wanted.keys(), wanted.options(), from, now, this::due);
    watches.put(watch.id(), watch);
    usedIds.put(watch.id(), memory);
    access.created(admitted);
    client.send(new WatchReply.Created(watch.id(), now));
    if (from < 0) {
      cancelCompacted(watch);
      return;
    }
    if (watch.options().progress()) {
      notifier.onProgress(onProgress);
    }
    notifier.add(wanted.keys(), watch);
    watch.changed(from);
  }

  private long id(long wanted) {
    if (wanted != 0) {
      return wanted;
    }
    while (usedIds.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  private void cancel(long id, WatchReply reply) {
    KeyWatch watch = watches.remove(id);
    if (watch != null) {
      notifier.remove(watch.keys(), watch);
    }
    Hold memory = usedIds.remove(id);
    if (memory != null) {
      memory.close();
      active.remove(id);
      client.send(reply);
    }
  }

  private void cancelRevoked() {
    for (KeyWatch watch : access.revoked(watches.values())) {
      cancel(watch.id(), new WatchReply.Revoked(watch.id(), store.keysOrNone().revision()));
    }
  }

  /// @return the estimated size of the events
  private long sendEvents(KeyWatch watch, long bytesMax) {
    try {
      KeyWatch.Batch batch = watch.read(notifier::keysFor, bytesMax);
      if (batch.events().isEmpty()) {
        return 0;
      }
      cancelRevoked(); // After the read, so that no event is newer than the permissions.
      if (watches.containsKey(watch.id())) {
        active.add(watch.id());
        send(watch, batch);
      }
      return batch.bytes();
    } catch (StoreException compacted) {
      notifier.remove(watch.keys(), watch);
      cancelCompacted(watch);
      return 0;
    }
  }

  private void cancelCompacted(KeyWatch watch) {
    watches.remove(watch.id());
    long oldest = store.keysOrNone().watchableRevision(watch.position() + 1);
    client.send(new WatchReply.Compacted(watch.id(), oldest));
  }

  private void send(KeyWatch watch, KeyWatch.Batch batch) {
    long compacted = store.keysOrNone().compactedRevision();
    List<KeyChange> events = new ArrayList<>(batch.events());
    // As in etcd, the value before the oldest revision is compacted. A new key has no previous
    // value, even if the same transaction deleted it first.
    events.replaceAll(event ->
        watch.options().previous() && event.revision() > compacted && event.pair().version() != 1
            ? event
            : new KeyChange(event.pair(), null));
    client.send(
        new WatchReply.Events(watch.id(), batch.revision(), events, watch.options().fragments()));
  }

  /// Sends the progress reports that are due.
  ///
  /// @param revision all events up to it are sent
  /// @param forAll whether watches that had events lately get a report too
  private void reportProgress(long revision, boolean forAll) {
    cancelRevoked();
    if (progressRequested) {
      answerProgressRequest(revision);
    }
    if (reportsDue || forAll) {
      reportsDue = false;
      long applied = store.keysOrNone().revision();
      for (KeyWatch watch : watches.values()) {
        boolean isDue = forAll || !active.contains(watch.id());
        if (watch.options().progress() && isDue && watch.position() <= applied) {
          client.send(new WatchReply.Progress(watch.id(), Math.max(revision, watch.position())));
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
      client.send(new WatchReply.Progress(WatchReply.NO_WATCH, revision));
    } else {
      notifier.whenReported(furthest, onReported);
    }
  }
}
