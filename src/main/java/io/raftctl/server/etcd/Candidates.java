package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.store.StoreService;
import io.raftctl.service.store.watch.KeyEventReader;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The clients that want the same lock, or to win the same election, as one of them sees them. The
/// methods wait for the store.
///
/// Each client has a key `NAME/LEASE`, which is deleted when its lease ends. The oldest key wins.
/// The client libraries of etcd create the same keys, so their clients compete with these.
final class Candidates {
  /// The time to live of a lease that is created for a client without one, as in etcd.
  private static final long TTL_SECONDS = 60;

  private final StoreService store;
  private final Caller caller;
  private final KeyRange keys;

  /// @param name the name of the lock or election
  Candidates(StoreService store, Caller caller, ByteString name) {
    this.store = store;
    this.caller = caller.withWriteId(null); // A call may consist of several writes.
    this.keys = KeyRange.prefix(StoreRequests.bytes(name).with('/'));
  }

  /// The key of a client.
  ///
  /// @param revision the revision that created the key
  record Candidate(Bytes key, long revision, long lease) {
    /// A transaction that runs the operation if the key was created by [#revision]. With revision
    /// 0, the condition is that the key does not exist.
    private Request.Txn ifUnchanged(Request.Operation then, Request.Operation... otherwise) {
      Request.Compare created =
          new Request.Compare(
              KeyRange.key(key),
              Request.Target.CREATE_REVISION,
              Request.Relation.EQUAL,
              revision,
              Bytes.EMPTY);
      return new Request.Txn(List.of(created), List.of(then), List.of(otherwise));
    }

    private Request.Put put(Bytes value) {
      return new Request.Put(key, value, lease, false, false, false);
    }

    private Request.Txn leaving() {
      return ifUnchanged(new Request.DeleteRange(KeyRange.key(key), false));
    }
  }

  /// @param revision the revision at which the key was created or found
  record Entry(Candidate candidate, long revision, Bytes value) {}

  <R extends Result> R execute(Request request, Class<R> type) throws InterruptedException {
    return Blocking.await(caller.step(now -> store.execute(now, request, type)));
  }

  /// Creates the key of a client, unless it exists.
  ///
  /// @param lease the lease of the client; 0 for a new one, which ends after a minute
  Entry enter(long lease, Bytes value) throws InterruptedException {
    long used =
        lease == 0
            ? execute(new Request.LeaseGrant(0, TTL_SECONDS), Result.LeaseGrant.class).id()
            : lease;
    // As in etcd, a negative id has a minus sign.
    ByteString id = ByteString.copyFromUtf8(Long.toString(used, 16));
    Bytes key = StoreRequests.bytes(StoreReplies.bytes(keys.start()).concat(id));
    Candidate absent = new Candidate(key, 0, used);
    Request.Txn enter = absent.ifUnchanged(absent.put(value), Request.Range.of(KeyRange.key(key)));
    Result.Txn done = execute(enter, Result.Txn.class);
    if (done.succeeded()) {
      return new Entry(new Candidate(key, done.revision(), used), done.revision(), value);
    }
    KeyValue known = pairs(done).getFirst();
    return new Entry(
        new Candidate(key, known.createRevision(), used), done.revision(), known.value());
  }

  private static List<KeyValue> pairs(Result.Txn done) {
    return ((Result.Range) done.results().getFirst()).pairs();
  }

  /// Waits until no older key is left. If the wait fails, or if the client has lost its permission
  /// meanwhile, the key of the candidate is deleted.
  ///
  /// @param expired the error if the key of the candidate is gone, as after the end of its lease
  /// @return a revision at which the candidate had the oldest key
  long awaitVictory(Candidate candidate, String expired) throws InterruptedException {
    // One read shows both the own key and the newest of the older ones.
    Request.Txn read =
        candidate.ifUnchanged(first(Request.Direction.DESCENDING, candidate.revision() - 1));
    try {
      while (true) {
        Result.Txn found = execute(read, Result.Txn.class);
        if (!found.succeeded()) {
          throw error(expired);
        }
        if (pairs(found).isEmpty()) {
          return found.revision();
        }
        reportValues(pairs(found).getFirst().key(), found.revision(), _ -> {});
      }
    } catch (InterruptedException | RuntimeException e) {
      // The client may have lost its permissions. If the deletion fails, the key ends with its
      // lease.
      var _ = store.execute(Caller.NODE, candidate.leaving(), Result.Txn.class);
      throw e;
    }
  }

  /// The oldest key, if there is one.
  Result.Range oldest() throws InterruptedException {
    return execute(first(Request.Direction.ASCENDING, 0), Result.Range.class);
  }

  /// @param createdMax the last revision that may have created the key; 0 for any
  private Request.Range first(Request.Direction direction, long createdMax) {
    Request.Sort byAge = new Request.Sort(Request.Target.CREATE_REVISION, direction);
    Request.Bounds created = new Request.Bounds(0, createdMax);
    return new Request.Range(keys, 0, 1, byAge, false, false, Request.Bounds.NONE, created);
  }

  /// Waits until a key has changed after a revision, or may have.
  void awaitChange(long revision) throws InterruptedException {
    try (KeyEventReader events = store.watches().reader(keys, revision + 1)) {
      var _ = events.next();
    } catch (StoreException compacted) {
      // The caller reads the keys again.
    }
  }

  /// Takes the new values of a key.
  interface Values {
    void accept(KeyValue pair) throws InterruptedException;
  }

  /// Reports the values of a key after a revision, until the key is deleted, or may be.
  void reportValues(Bytes key, long revision, Values values) throws InterruptedException {
    try (KeyEventReader events = store.watches().reader(KeyRange.key(key), revision + 1)) {
      while (true) {
        for (KeyChange event : events.next()) {
          if (event.pair().isDeletion()) {
            return;
          }
          values.accept(event.pair());
        }
      }
    } catch (StoreException compacted) {
      // The caller reads the keys again.
    }
  }

  /// Sets the value of a candidate.
  ///
  /// @param gone the error if its key no longer exists
  /// @return the revision of the change
  long announce(Candidate candidate, Bytes value, String gone) throws InterruptedException {
    // The condition for revision 0 would hold for a key that is gone, and create it again.
    if (candidate.revision() != 0) {
      Result.Txn done = execute(candidate.ifUnchanged(candidate.put(value)), Result.Txn.class);
      if (done.succeeded()) {
        return done.revision();
      }
    }
    throw error(gone);
  }

  /// Deletes the key of a candidate if it still exists, and returns the newest revision.
  long leave(Candidate candidate) throws InterruptedException {
    return execute(candidate.leaving(), Result.Txn.class).revision();
  }

  /// As in etcd, the errors of locks and elections have no code.
  static StatusRuntimeException error(@Nullable String text) {
    return Status.UNKNOWN.withDescription(text).asRuntimeException();
  }
}
