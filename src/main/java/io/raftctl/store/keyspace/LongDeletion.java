package io.raftctl.store.keyspace;

import io.raftctl.statemachine.Values;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestRules;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The work of a request that deletes very many keys, in steps.
///
/// The key space before it remains in use until all keys are deleted. So the request still makes
/// one revision, and readers see all of its deletions or none.
public final class LongDeletion {
  /// The most keys that one step deletes. A step takes some milliseconds.
  public static final int KEYS_AT_ONCE = 1000;

  private final KeySpace before;
  private final Request request;
  private final Update update;
  private final long count;
  private final Iterator<Bytes> left;

  private LongDeletion(
      KeySpace before, Request request, Update update, long count, Iterator<Bytes> keys) {
    this.before = before;
    this.request = request;
    this.update = update;
    this.count = count;
    this.left = keys;
  }

  /// Whether a request can be done in steps, however many keys it deletes.
  static boolean canRunInSteps(Request request) {
    return request instanceof Request.LeaseRevoke
        || (request instanceof Request.DeleteRange delete && !delete.previous());
  }

  /// Begins a request; returns null if it needs no steps or cannot be done in steps.
  ///
  /// @throws StoreException if it is refused
  public static @Nullable LongDeletion of(KeySpace before, Request request) throws StoreException {
    if (!canRunInSteps(request) || before.keysOf(request) <= KEYS_AT_ONCE) {
      return null;
    }
    RequestRules.check(request);
    Update update = new Update(before, Values.IN_HEAP);
    if (request instanceof Request.DeleteRange delete) {
      Collection<KeyValue> pairs = before.pairs(delete.keys());
      Iterator<Bytes> keys = pairs.stream().map(KeyValue::key).iterator();
      return new LongDeletion(before, request, update, pairs.size(), keys);
    }
    Collection<Bytes> keys = update.removeLease(((Request.LeaseRevoke) request).id()).keys();
    return new LongDeletion(before, request, update, keys.size(), keys.iterator());
  }

  /// Whether this deletion was begun for this key space and this request.
  public boolean belongsTo(KeySpace space, Request other) {
    return before == space && request.equals(other);
  }

  /// Deletes some keys.
  ///
  /// @return whether all are deleted
  public boolean advance() {
    for (int deleted = 0; deleted < KEYS_AT_ONCE && left.hasNext(); deleted++) {
      update.delete(left.next());
    }
    return !left.hasNext();
  }

  /// Deletes the keys that are left, and returns the outcome of the request.
  public KeySpace.Applied finish() {
    left.forEachRemaining(update::delete);
    return update.applied(
        request instanceof Request.DeleteRange
            ? new Result.DeleteRange(update.revision(), count, List.of())
            : new Result.LeaseRevoke(update.revision()));
  }
}
