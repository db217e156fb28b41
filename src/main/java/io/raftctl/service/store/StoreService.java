package io.raftctl.service.store;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.api.NodeLog;
import io.raftctl.health.HeapMargin;
import io.raftctl.node.Answer;
import io.raftctl.node.Node;
import io.raftctl.node.snapshot.SnapshotSaver;
import io.raftctl.node.values.LostValue;
import io.raftctl.node.values.ValueStore;
import io.raftctl.service.Admission;
import io.raftctl.service.Background;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.CommandService;
import io.raftctl.service.LeaderForwarder;
import io.raftctl.service.RequestException;
import io.raftctl.service.store.lease.LeaseService;
import io.raftctl.service.store.lease.LeaseTimes;
import io.raftctl.service.store.local.ReplicatedStore;
import io.raftctl.service.store.watch.WatchService;
import io.raftctl.service.store.watch.WatchStarts;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.access.UserTable;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.history.BlockCopy;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.ReadMemory;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Answers typed requests to the store, on any node. Any thread may call, and no call waits.
///
/// A write goes through the log of the leader. A read uses the keys of this node, once the leader
/// has confirmed that they are current (thesis §6.4). So the keys of a reply never travel between
/// nodes. A result that is not ready at once arrives on a thread of the [Background], and a problem
/// on any thread.
public final class StoreService {
  /// A read for the revision only. Each revision below 1 means the newest one. This one asks the
  /// leader for [ReplicatedStore#readAsOfNow], so that writes through other nodes seldom overtake a
  /// new watch.
  private static final Request.Range NEWEST_REVISION =
      Request.Range.count(KeyRange.key(Bytes.wrap(new byte[1]))).at(Long.MIN_VALUE);

  /// A result of this size needs no memory beyond that of its request.
  private static final int SHORT_LIST_BYTES_MAX = 1 << 10;

  /// A reply with up to so many operations or keys is not worth a switch to another thread.
  private static final int FEW_PARTS_MAX = 8;

  private final Node node;
  private final ReplicatedStore store;
  private final Admission admission;
  private final CommandService commands;
  private final LeaderForwarder leader;
  private final LeaderLink link;
  private final WriteForwarder writes;
  private final Background background;
  private final Executor briefly;
  private final Executor atLength;
  private final LeaseService leases;
  private final WatchService watches;
  private final LargeResults largeResults;

  public StoreService(
      KeyValueStore keys,
      CommandService commands,
      LeaderForwarder leader,
      LeaderLink link,
      Background background) {
    this.node = commands.node();
    this.store = new ReplicatedStore(node, keys, commands);
    this.admission = commands.admission();
    this.commands = commands;
    this.leader = leader;
    this.link = link;
    this.writes = new WriteForwarder(commands, link, background);
    this.background = background;
    this.briefly = task -> background.brieflyAfter(Duration.ZERO, task);
    this.atLength = background::soon;
    this.largeResults = new LargeResults(node, atLength);
    this.leases = new LeaseService(store, new LeaseTimes(), admission, leader, link, background);
    this.watches =
        new WatchService(store, () -> new WatchStarts(this::revisionForWatch, leader), background);
  }

  /// Begins the node's own work: it ends leases, compacts the history, and reports progress.
  ///
  /// @param progressInterval how often quiet watches get the newest revision, if they want it
  public void start(Retention retention, Duration progressInterval) {
    leases.start();
    AutoCompaction.start(store, retention, background);
    background.every(progressInterval, watches::reportProgress);
  }

  /// Begins to keep the store within its limits whenever this node leads.
  public void startUpkeep(Supplier<StoreUpkeep.Limits> limits, Consumer<String> log) {
    new StoreUpkeep(store, limits, store.local()::quotaPermille, log).start(background);
  }

  /// Begins to repair corrupt values with those of other nodes.
  public void startRepairs(NodeLog log) {
    node.onCorruptValue(new ValueRepair(node, store.local(), link, background, log)::request);
  }

  /// The keys with all acknowledged writes. As in etcd, a node that has lost its leader gives its
  /// own keys, so that a cluster without a quorum can be saved.
  public CompletableFuture<KeySpace> keysForBackup(Caller caller) {
    Consumer<KeySpace> keepOnly = largeResults.keepValues(caller);
    KeySpace own = node.status().leader() == null ? store.staleKeys() : null;
    CompletableFuture<KeySpace> keys =
        own == null ? currentKeys(caller) : CompletableFuture.completedFuture(own);
    var _ = keys.thenAccept(keepOnly);
    return keys;
  }

  /// The keys of this node for a hash, which etcd gives only to root.
  public KeySpace keysToHash(Caller caller) {
    caller.permissions().requireRootIfUser();
    admission.requireKnownUsers(caller);
    Consumer<KeySpace> keepOnly = largeResults.keepValues(caller);
    KeySpace keys = localKeys();
    keepOnly.accept(keys);
    return keys;
  }

  /// The keys of this node, for a client that wants the sizes in a range.
  public KeySpace keysToMeasure(Caller caller, KeyRange range) {
    caller.requireRead(range);
    if (!node.lifecycle().hasCaughtUp()) {
      throw RequestException.notCaughtUp();
    }
    return localKeys();
  }

  /// Frees the disk space of this node that its keys and their history do not need.
  public CompletableFuture<Void> defragment(Caller caller) {
    caller.permissions().requireRootIfUser();
    SnapshotSaver saver = node.saver();
    if (saver == null) {
      throw new RequestException(ErrorCode.UNAVAILABLE, "the node is starting", "try again");
    }
    return saver
        .defragment()
        .exceptionally(failure -> {
          throw new RequestException(
              ErrorCode.UNAVAILABLE, "cannot defragment: " + failure.getMessage(), "");
        });
  }

  /// The size at which this node refuses writes, for etcd's status and metrics. Without a quota,
  /// that depends on the part of the data that is outside the heap.
  public long shownBytesMax(long quotaBytes, long heapBytes) {
    KeySpace keys = localKeys();
    return quotaBytes < Long.MAX_VALUE
        ? quotaBytes
        : HeapMargin.usedBytesMax(heapBytes) + Math.max(0, keys.bytes() - keys.heapBytes());
  }

  /// A check for each piece of a long reply with these keys. It throws a [RequestException] once
  /// the client may no longer read them.
  public Runnable readGuard(Caller caller, KeyRange keys) {
    return () -> caller.current().requireRead(keys);
  }

  /// The users as this node knows them.
  public UserTable localUsers() {
    return node.access().users();
  }

  public CompletableFuture<KeySpace> currentKeys(Caller caller) {
    return leader.read(
        caller, (timeout, keys, failed) -> store.read(timeout, keys::complete, failed), null);
  }

  public LeaseService leases() {
    return leases;
  }

  public WatchService watches() {
    return watches;
  }

  /// The keys as this node knows them; empty, at revision 0, until there are revisions.
  public KeySpace localKeys() {
    return store.keysOrNone();
  }

  /// The size of keys and history. It is never 0, because tools divide by it.
  public long bytesInUse() {
    return Math.max(1, localKeys().bytes());
  }

  /// The size of the values that [#defragment] would free.
  public long unusedBytes() {
    ValueStore values = node.values();
    long fileBytes = values == null ? 0 : values.files().bytes();
    return fileBytes == 0 ? 0 : Math.max(0, fileBytes - localKeys().largeBytes());
  }

  /// Answers a peer that has lost values. It waits for the disk.
  public ValueSearch.Found findValues(Caller caller, List<LostValue> wanted) {
    wanted.forEach(value -> caller.requireRead(KeyRange.key(value.key())));
    return new ValueSearch(node, store.local()).find(wanted);
  }

  /// Answers a peer that has a corrupt block. It waits for the disk.
  public EventSearch.Found findEvents(Caller caller, BlockCopy.Wanted wanted) {
    caller.requireRead(KeyRange.ALL);
    return EventSearch.find(localKeys(), wanted);
  }

  /// Reads linearizably, or writes.
  ///
  /// @param type the type of the result of this request
  public <R extends Result> CompletableFuture<R> execute(
      Caller caller, Request request, Class<R> type) {
    try {
      Request complete = withLeaseId(request);
      byte[] command = admission.admit(caller, complete);
      return observed(
          caller,
          request,
          command == null ? read(caller, request, type) : write(caller, complete, command, type));
    } catch (RequestException refusal) {
      return CompletableFuture.failedFuture(refusal);
    }
  }

  /// Answers a request that only reads from the keys of this node, which may be old.
  public <R extends Result> CompletableFuture<R> readStale(
      Caller caller, Request request, Class<R> type) {
    KeySpace keys = store.staleKeys();
    if (keys == null) {
      return execute(caller, request, type);
    }
    node.localReaders().noteRead();
    return observed(
        caller,
        request,
        CompletableFuture.completedFuture(keys)
            .thenComposeAsync(
                _ -> {
                  var _ = admission.admit(caller, request);
                  return selectWithMemory(caller, keys, request, type);
                },
                executorFor(request)));
  }

  /// A forwarded request is logged by the node that knows its client.
  private static <R extends Result> CompletableFuture<R> observed(
      Caller caller, Request request, CompletableFuture<R> result) {
    if (caller.api() != ClientApi.FORWARDED) {
      caller.log().observe(request, result);
    }
    return result;
  }

  private <R extends Result> CompletableFuture<R> read(
      Caller caller, Request request, Class<R> type) {
    if (request.equals(NEWEST_REVISION)) {
      return newestRevision(caller)
          .thenApplyAsync(now -> type.cast(new Result.Range(now, List.of(), 0, false)), briefly);
    }
    // Without revisions, the leader tells whether they are still to come.
    return (store.keySpace() == null
            ? newestRevision(caller).thenCompose(_ -> currentKeys(caller))
            : currentKeys(caller))
        .thenComposeAsync(
            keys -> selectWithMemory(caller, keys, request, type), executorFor(request));
  }

  /// A long list is made only once there is memory for it. Runs on [#executorFor] the request.
  private <R extends Result> CompletableFuture<R> selectWithMemory(
      Caller caller, KeySpace keys, Request request, Class<R> type) {
    long bytes = ReadMemory.of(keys, request);
    CompletableFuture<R> selected =
        bytes <= SHORT_LIST_BYTES_MAX
            ? CompletableFuture.completedFuture(select(keys, request, type))
            : caller
                .memory()
                .awaitRead(bytes)
                .thenApplyAsync(_ -> select(keys, request, type), atLength);
    boolean mayWait = executorFor(request).equals(atLength);
    return store.local().values().isUsed()
        ? selected
            .thenCompose(it -> largeResults.loaded(caller, keys, it, mayWait))
            .thenApply(type::cast)
        : selected;
  }

  private <R extends Result> R select(KeySpace keys, Request request, Class<R> type) {
    node.counters().reads().increment();
    try {
      return type.cast(keys.apply(request).result());
    } catch (StoreException refusal) {
      throw new RequestException(refusal.refusal());
    }
  }

  /// The revision of the leader at the arrival of this request. The client needs no permission.
  private CompletableFuture<Long> newestRevision(Caller caller) {
    return leader.read(
        caller,
        (timeout, revision, failed) -> {
          node.counters().reads().increment();
          store.readAsOfNow(timeout, keys -> revision.complete(keys.revision()), failed);
        },
        to -> {
          Caller node = Caller.NODE.withTimeout(to.caller().timeout());
          var asNode =
              new LeaderForwarder.Forwarding(to.leader(), node, to.isWrite(), to.hasWaited());
          return link.execute(asNode, NEWEST_REVISION).thenApply(Result::revision);
        });
  }

  /// A watch is admitted only once, so a node that has not caught up first learns the current
  /// users.
  private CompletableFuture<Long> revisionForWatch(Caller caller) {
    CompletableFuture<Long> newest = newestRevision(caller);
    return node.lifecycle().hasCaughtUp()
        ? newest
        : newest.thenCompose(revision -> currentKeys(caller).thenApply(_ -> revision));
  }

  /// The id is chosen once, so that each attempt grants the same lease.
  private Request withLeaseId(Request request) {
    return request instanceof Request.LeaseGrant(long id, long ttlSeconds) && id == 0
        ? new Request.LeaseGrant(Math.max(1, commands.newId().session() >>> 1), ttlSeconds)
        : request;
  }

  private <R extends Result> CompletableFuture<R> write(
      Caller caller, Request request, byte[] command, Class<R> type) {
    BiConsumer<Reply, CompletableFuture<R>> applied =
        (reply, result) ->
            executorFor(request, reply).execute(() -> finish(request, reply, type, result));
    return leader.write(
        caller,
        (timeout, result, failed) -> {
          if (store.keySpace() == null) {
            failed.accept(store.withoutRevisions());
            return;
          }
          commands.submit(
              caller,
              request,
              command,
              timeout,
              outcome -> {
                if (outcome instanceof Answer.Done(_, Reply reply)) {
                  applied.accept(reply, result);
                } else {
                  failed.accept(outcome);
                }
              });
        },
        to -> writes.send(to, request, type, applied));
  }

  /// @param reply that of an earlier request if it had the same id. It may then have any type
  private <R extends Result> void finish(
      Request request, Reply reply, Class<R> type, CompletableFuture<R> result) {
    try {
      R typed = type.cast(Result.of(reply));
      if (typed instanceof Result.LeaseGrant granted) {
        leases.changed(granted.id());
      } else if (request instanceof Request.LeaseRevoke(long id)) {
        leases.changed(id);
      }
      result.complete(typed);
    } catch (StoreException refusal) {
      result.completeExceptionally(new RequestException(refusal.refusal()));
    } catch (ClassCastException | IllegalArgumentException otherRequest) {
      result.completeExceptionally(new RequestException(EtcdError.WRITE_ID_USED));
    }
  }

  /// The reply to a write is made at once if it has few parts.
  private Executor executorFor(Request request, Reply reply) {
    return reply.typed() instanceof Result result && hasFewParts(result)
        ? briefly
        : executorFor(request);
  }

  private static boolean hasFewParts(Result result) {
    return switch (result) {
      case Result.Range range -> range.pairs().size() <= FEW_PARTS_MAX;
      case Result.DeleteRange delete -> delete.previous().size() <= FEW_PARTS_MAX;
      case Result.Txn txn ->
          txn.results().size() <= FEW_PARTS_MAX
              && txn.results().stream()
                  .allMatch(it -> !(it instanceof Result.Txn) && hasFewParts(it));
      default -> true;
    };
  }

  /// The reply to a request for the newest value of one key is made in constant time.
  private Executor executorFor(Request request) {
    return switch (request) {
      case Request.Range range ->
          range.keys().isSingleKey() && range.revision() <= 0 ? briefly : atLength;
      case Request.DeleteRange _, Request.Txn _ -> atLength;
      default -> briefly;
    };
  }
}
