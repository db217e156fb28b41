package io.raftctl.lab.simulation.invariants;

import static io.raftctl.store.request.StoreException.require;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import io.raftctl.store.request.StoreException.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A simple model of the store's requests. From the first revision on, it keeps every version of
/// every key, even after a compaction.
///
/// It knows the requests that simulated clients send. Their transactions compare single keys.
public final class StoreModel {
  /// The estimated memory of an event without the previous key and value.
  private static final long EVENT_BYTES = 512;

  /// The store drops no revisions by itself as long as all events need less memory than this. The
  /// first number applies until the first request, and the second one from then on.
  private static final long SHORT_HISTORY_BYTES = 1 << 20;

  private static final long LONG_HISTORY_BYTES = 32 << 20;

  /// A compaction at the newest revision drops its events too if they need more memory than this.
  private static final long LARGE_WRITE_BYTES = 32 << 10;

  /// All versions of each key by revision. A deletion is a version too.
  private final SortedMap<Bytes, TreeMap<Long, KeyValue>> versions = new TreeMap<>();

  /// The events of each revision, in their order.
  private final SortedMap<Long, List<KeyChange>> events = new TreeMap<>();

  private final SortedSet<Long> leases = new TreeSet<>();
  private long revision;
  private long compacted = -1;

  /// The estimated memory of all events.
  private long bytes;

  private long bytesMax = SHORT_HISTORY_BYTES;
  private boolean mayDropRevisions;

  /// The changes of the current request.
  private final List<KeyChange> changes = new ArrayList<>();

  /// The newest revision; 0 until the cluster has revisions.
  public long revision() {
    return revision;
  }

  /// The oldest revision that clients may watch; -1 if they may watch all.
  public long compacted() {
    return compacted;
  }

  /// Whether the store may have dropped more revisions than its clients have compacted. The model
  /// does not know which.
  boolean mayDropRevisions() {
    return mayDropRevisions;
  }

  public SortedSet<Long> leases() {
    return leases;
  }

  /// The keys that exist at this time get revision 1, whose events cannot be watched.
  void beginRevisions() {
    if (revision == 0) {
      revision = 1;
      compacted = versions.isEmpty() ? -1 : 2;
    }
  }

  /// Sets a key by a command in text form.
  void put(Bytes key, Bytes value) {
    if (revision > 0) {
      set(key, value, 0);
      commit();
    } else {
      // A key from before the first revision counts as created at revision 1.
      versions
          .computeIfAbsent(key, _ -> new TreeMap<>())
          .put(1L, KeyValue.of(key, value, 1, 1, 1, 0));
    }
  }

  /// Deletes a key by a command in text form.
  void delete(Bytes key) {
    KeyValue old = get(key);
    if (revision == 0) {
      versions.remove(key);
    } else if (old != null) {
      delete(old);
      commit();
    }
  }

  /// @throws StoreException if the request must be refused
  Result run(Request request) throws StoreException {
    Result result =
        switch (request) {
          case Request.Operation operation -> run(operation);
          case Request.Compact(long at) -> {
            require(at > compacted, Code.COMPACTED);
            require(at <= revision, Code.FUTURE_REVISION);
            compacted = at;
            yield new Result.Compact(revision);
          }
          case Request.LeaseGrant(long id, long seconds) -> {
            require(leases.add(id), Code.LEASE_EXISTS);
            yield new Result.LeaseGrant(revision, id, seconds);
          }
          case Request.LeaseRevoke(long id) -> {
            require(leases.remove(id), Code.LEASE_NOT_FOUND);
            at(revision, KeyRange.ALL).stream()
                .filter(it -> it.lease() == id)
                .forEach(this::delete);
            yield new Result.LeaseRevoke(now());
          }
          case Request.LeaseTimes _ -> new Result.LeaseTimes(revision);
          case Request.Settings _, Request.Alarm _ -> new Result.Settings(revision);
        };
    commit();
    bytesMax = LONG_HISTORY_BYTES;
    return result;
  }

  /// The revision that the current request has so far.
  private long now() {
    return changes.isEmpty() ? revision : revision + 1;
  }

  private void commit() {
    if (!changes.isEmpty()) {
      revision++;
      events.put(revision, List.copyOf(changes));
      long written = changes.stream().mapToLong(StoreModel::bytes).sum();
      bytes += written;
      mayDropRevisions |= written > LARGE_WRITE_BYTES || bytes > bytesMax;
      changes.clear();
    }
  }

  private static long bytes(KeyChange event) {
    KeyValue old = event.previous();
    return EVENT_BYTES + (old == null ? 0 : old.key().length() + old.value().length());
  }

  private Result run(Request.Operation operation) throws StoreException {
    return switch (operation) {
      case Request.Range range -> read(range);
      case Request.Put put -> {
        require(put.lease() == 0 || leases.contains(put.lease()), Code.LEASE_NOT_FOUND);
        KeyValue old = get(put.key());
        require(old != null || !(put.ignoreValue() || put.ignoreLease()), Code.KEY_NOT_FOUND);
        set(
            put.key(),
            old != null && put.ignoreValue() ? old.value() : put.value(),
            old != null && put.ignoreLease() ? old.lease() : put.lease());
        yield new Result.Put(now(), put.previous() ? old : null);
      }
      case Request.DeleteRange delete -> {
        List<KeyValue> deleted = at(now(), delete.keys());
        deleted.forEach(this::delete);
        yield new Result.DeleteRange(
            now(), deleted.size(), delete.previous() ? deleted : List.of());
      }
      case Request.Txn txn -> {
        boolean succeeded = txn.compares().stream().allMatch(this::holds);
        List<Result> results = new ArrayList<>();
        List<Request.Operation> branch = succeeded ? txn.success() : txn.failure();
        // A refused transaction changes nothing.
        require(branch.stream().allMatch(this::hasLeases), Code.LEASE_NOT_FOUND);
        for (Request.Operation each : branch) {
          Result result = run(each);
          // As in etcd, an inner transaction has no revision.
          results.add(
              result instanceof Result.Txn inner
                  ? new Result.Txn(0, inner.succeeded(), inner.results())
                  : result);
        }
        yield new Result.Txn(now(), succeeded, results);
      }
    };
  }

  /// Only the branches that run need their leases.
  private boolean hasLeases(Request.Operation operation) {
    if (operation instanceof Request.Txn txn) {
      boolean succeeds = txn.compares().stream().allMatch(this::holds);
      return (succeeds ? txn.success() : txn.failure()).stream().allMatch(this::hasLeases);
    }
    return leases.containsAll(operation.attachedLeases());
  }

  /// Answers a request that only reads.
  Result.Range read(Request.Range range) throws StoreException {
    require(range.revision() <= revision, Code.FUTURE_REVISION);
    boolean isKept = range.revision() >= Math.min(compacted, revision);
    require(range.revision() <= 0 || isKept, Code.COMPACTED);
    List<KeyValue> found = at(range.revision() <= 0 ? now() : range.revision(), range.keys());
    return new Result.Range(now(), found, found.size(), false);
  }

  private void set(Bytes key, Bytes value, long lease) {
    KeyValue old = get(key);
    long next = revision + 1;
    change(
        old == null
            ? KeyValue.of(key, value, next, next, 1, lease)
            : KeyValue.of(key, value, old.createRevision(), next, old.version() + 1, lease));
  }

  private void delete(KeyValue old) {
    change(KeyValue.of(old.key(), Bytes.EMPTY, 0, revision + 1, 0, 0));
  }

  private void change(KeyValue pair) {
    TreeMap<Long, KeyValue> all = versions.computeIfAbsent(pair.key(), _ -> new TreeMap<>());
    changes.add(new KeyChange(pair, existing(all, revision)));
    all.put(revision + 1, pair);
  }

  public @Nullable KeyValue get(Bytes key) {
    return existing(versions.getOrDefault(key, new TreeMap<>()), revision + 1);
  }

  private static @Nullable KeyValue existing(NavigableMap<Long, KeyValue> all, long revision) {
    var last = all.floorEntry(revision);
    return last == null || last.getValue().isDeletion() ? null : last.getValue();
  }

  /// The keys of a range at a revision.
  List<KeyValue> at(long revision, KeyRange keys) {
    return versions.values().stream()
        .map(all -> existing(all, revision))
        .filter(pair -> pair != null && keys.contains(pair.key()))
        .toList();
  }

  /// The events of some keys between two revisions, both included.
  List<KeyChange> events(long from, long to, KeyRange keys) {
    return from > to
        ? List.of()
        : events.subMap(from, to + 1).values().stream()
            .flatMap(List::stream)
            .filter(event -> keys.contains(event.pair().key()))
            .toList();
  }

  private boolean holds(Request.Compare compare) {
    Bytes key = compare.keys().start();
    KeyValue found = get(key);
    if (found == null && compare.target() == Request.Target.VALUE) {
      return false;
    }
    KeyValue pair = found == null ? KeyValue.of(key, Bytes.EMPTY, 0, 0, 0, 0) : found;
    int order =
        switch (compare.target()) {
          case VERSION -> Long.compare(pair.version(), compare.number());
          case CREATE_REVISION -> Long.compare(pair.createRevision(), compare.number());
          case MOD_REVISION -> Long.compare(pair.modRevision(), compare.number());
          case LEASE -> Long.compare(pair.lease(), compare.number());
          case VALUE -> pair.value().compareTo(compare.value());
          case KEY -> throw new AssertionError("keys are not compared");
        };
    return switch (compare.relation()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
    };
  }
}
