package io.raftctl.store.keyspace;

import static io.raftctl.store.request.StoreException.require;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.Values;
import io.raftctl.store.history.EventSize;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Lease;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestRules;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import io.raftctl.store.request.StoreException.Code;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// One write while it runs. All of its changes get the same revision. If it fails, it is dropped,
/// and the key space before it remains.
final class Update {
  /// The most events of one write in the history. Only a history without a limit gets near it.
  private static final int EVENTS_MAX = 500_000;

  private final KeySpace before;

  /// Whether the events of this write are too many for the history. `events` is empty then.
  private boolean isUnrecorded;

  private final List<KeyChange> events = new ArrayList<>(1);

  /// The memory of all events of this write, also of those that are not kept; 0 if there are none.
  private long eventBytes;

  /// The first and the last key of all events of this write; empty if there are none.
  private Bytes firstKey = Bytes.EMPTY;

  private Bytes lastKey = Bytes.EMPTY;

  private KeyTree pairs;
  private TreePMap<Long, Lease> leases;

  private Lengths lengths;
  private final Values values;

  /// The large values that this write has made.
  private List<LargeValue> added = List.of();

  Update(KeySpace before, Values values) {
    this.values = values;
    this.lengths = before.lengths();
    this.before = before;
    this.pairs = before.pairs();
    this.leases = before.leases();
  }

  KeySpace next() {
    return isUnrecorded
        ? before.nextWithoutHistory(pairs, leases, lengths, firstKey, lastKey)
        : before.next(pairs, leases, lengths, events);
  }

  /// The outcome of a request.
  KeySpace.Applied applied(Result result) {
    return new KeySpace.Applied(next().withLongHistory(), result, added);
  }

  List<LargeValue> added() {
    return added;
  }

  /// The revision for the result: the new one if the write has changed a key so far, otherwise the
  /// one before the write.
  long revision() {
    return eventBytes == 0 ? before.revision() : before.revision() + 1;
  }

  /// Runs a request. The caller checks the [RequestRules] before, if they apply.
  Result run(Request request) throws StoreException {
    return switch (request) {
      case Request.Range range -> range(range);
      case Request.Put put -> {
        requireLease(put);
        requireKey(put);
        yield put(put);
      }
      case Request.DeleteRange delete -> delete(delete);
      case Request.Txn txn -> {
        Branch branch = Branch.of(txn, before.pairs());
        requireOperations(branch.flat());
        Result.Txn done = txn(branch);
        yield new Result.Txn(revision(), done.succeeded(), done.results());
      }
      case Request.LeaseGrant grant -> grant(grant);
      case Request.LeaseRevoke revoke -> revoke(revoke.id());
      case Request.LeaseTimes times -> record(times);
      case Request.Compact _, Request.Settings _, Request.Alarm _ ->
          throw new AssertionError("it changes no keys");
    };
  }

  /// A read in a transaction includes the changes of earlier operations, unless the read names a
  /// revision.
  private Result.Range range(Request.Range range) throws StoreException {
    Collection<KeyValue> found =
        range.revision() <= 0 ? pairs.in(range.keys()) : before.at(range.revision(), range.keys());
    return RangeReader.read(range, revision(), found);
  }

  private void requireKey(Request.Put put) throws StoreException {
    require(
        !(put.ignoreValue() || put.ignoreLease()) || pairs.get(put.key()) != null,
        Code.KEY_NOT_FOUND);
  }

  private void requireLease(Request.Put put) throws StoreException {
    require(put.lease() == 0 || leases.containsKey(put.lease()), Code.LEASE_NOT_FOUND);
  }

  /// A transaction reports missing keys and leases first, and then revisions that cannot be read,
  /// whatever the order of its operations is.
  private void requireOperations(List<Request.Operation> operations) throws StoreException {
    for (Request.Operation operation : operations) {
      if (operation instanceof Request.Put put) {
        requireKey(put);
        requireLease(put);
      }
    }
    for (Request.Operation operation : operations) {
      if (operation instanceof Request.Range range && range.revision() != 0) {
        before.requireReadable(range.revision());
      }
    }
  }

  private Result.Put put(Request.Put put) throws StoreException {
    requireKey(put); // An earlier operation may have deleted it.
    KeyValue old = pairs.get(put.key());
    KeyValue pair =
        KeyValue.put(
            before.hasRevisions() ? old : null,
            put.key(),
            put.value(),
            before.revision() + 1,
            old != null && put.ignoreLease() ? old.lease() : put.lease());
    change(old != null && put.ignoreValue() ? pair.withValueOf(old) : movedIfLarge(pair), old);
    return new Result.Put(pair.modRevision(), put.previous() ? old : null);
  }

  private KeyValue movedIfLarge(KeyValue pair) {
    LargeValue large = values.wrap(pair.value().shared());
    if (large == null) {
      return pair;
    }
    added = added.isEmpty() ? new ArrayList<>() : added;
    added.add(large);
    return pair.withValue(large);
  }

  private Result.DeleteRange delete(Request.DeleteRange delete) {
    List<KeyValue> deleted = List.copyOf(pairs.in(delete.keys()));
    deleted.forEach(old -> delete(old.key()));
    return new Result.DeleteRange(
        revision(), deleted.size(), delete.previous() ? deleted : List.of());
  }

  private void change(KeyValue pair, @Nullable KeyValue old) {
    Bytes key = pair.key();
    // `old` may come from an earlier change by this write; `previous` is the key before the write.
    KeyValue previous = eventBytes == 0 ? old : before.get(key);
    pairs = pairs.with(pair);
    lengths = lengths.with(pair, old);
    add(new KeyChange(pair, previous));
    long oldLease = old == null ? 0 : old.lease();
    if (oldLease != pair.lease()) {
      Lease left = leases.get(oldLease);
      if (left != null) {
        leases = leases.plus(oldLease, left.without(key));
      }
      Lease joined = leases.get(pair.lease());
      if (joined != null) {
        leases = leases.plus(pair.lease(), joined.with(key));
      }
    }
  }

  /// Adds an event for the history. A deletion of millions of keys would need much memory for its
  /// events just when the memory is full.
  private void add(KeyChange event) {
    Bytes key = event.pair().key();
    boolean isFirst = eventBytes == 0;
    firstKey = isFirst || key.compareTo(firstKey) < 0 ? key : firstKey;
    lastKey = isFirst || key.compareTo(lastKey) > 0 ? key : lastKey;
    eventBytes += EventSize.bytes(event);
    isUnrecorded |= eventBytes > before.writeBytesMax() || events.size() == EVENTS_MAX;
    if (isUnrecorded) {
      events.clear();
    } else {
      events.add(event);
    }
  }

  private Result.Txn txn(Branch branch) throws StoreException {
    List<Result> results = new ArrayList<>();
    Iterator<Branch> inner = branch.inner().iterator();
    for (Request.Operation operation : branch.operations()) {
      results.add(
          switch (operation) {
            case Request.Range range -> range(range);
            case Request.Put put -> put(put);
            case Request.DeleteRange delete -> delete(delete);
            case Request.Txn _ -> txn(inner.next());
          });
    }
    return new Result.Txn(0, branch.succeeded(), results);
  }

  private Result.LeaseGrant grant(Request.LeaseGrant grant) throws StoreException {
    require(grant.id() != 0, Code.LEASE_NOT_FOUND);
    require(grant.ttlSeconds() <= Lease.TTL_SECONDS_MAX, Code.LEASE_TTL_TOO_LARGE);
    require(!leases.containsKey(grant.id()), Code.LEASE_EXISTS);
    long ttlSeconds = Math.max(Lease.TTL_SECONDS_MIN, grant.ttlSeconds());
    Lease lease = Lease.granted(grant.id(), ttlSeconds);
    leases = leases.plus(lease.id(), lease);
    return new Result.LeaseGrant(revision(), lease.id(), lease.ttlSeconds());
  }

  private Result.LeaseRevoke revoke(long id) throws StoreException {
    removeLease(id).keys().forEach(this::delete);
    return new Result.LeaseRevoke(revision());
  }

  private Result.LeaseTimes record(Request.LeaseTimes times) {
    for (Request.RemainingTime time : times.leases()) {
      Lease lease = leases.get(time.lease());
      if (lease != null) {
        leases = leases.plus(lease.id(), lease.withRemaining(time.seconds()));
      }
    }
    return new Result.LeaseTimes(revision());
  }

  /// Removes a lease, but not its keys.
  Lease removeLease(long id) throws StoreException {
    Lease lease = leases.get(id);
    if (lease == null) {
      throw new StoreException(Code.LEASE_NOT_FOUND);
    }
    leases = leases.minus(id);
    return lease;
  }

  /// Deletes a key, which must exist.
  void delete(Bytes key) {
    KeyValue old = pairs.get(key);
    change(KeyValue.deleted(key, before.revision() + 1), old);
  }
}
