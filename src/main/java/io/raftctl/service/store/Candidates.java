package io.raftctl.service.store;

import io.raftctl.api.ErrorCode;
import io.raftctl.service.Caller;
import io.raftctl.service.RequestException;
import io.raftctl.service.store.watch.KeyEventReader;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The clients that want the same lock, or to win the same election, as one of them sees them. It
/// serves one call, and no method waits.
///
/// Each client has a key `NAME/LEASE`, which is deleted when its lease ends. The oldest key wins.
/// The client libraries of etcd create the same keys, so their clients compete with these.
public final class Candidates {
  /// The time to live of a lease that is created for a client without one, as in etcd.
  private static final long TTL_SECONDS = 60;

  private final StoreService store;
  private final Caller caller;
  private final KeyRange keys;
  private final CompletableFuture<Void> cancelled = new CompletableFuture<>();

  /// @param name the name of the lock or election
  public Candidates(StoreService store, Caller caller, Bytes name) {
    this.store = store;
    this.caller = caller.withWriteId(null); // A call may consist of several writes.
    this.keys = KeyRange.prefix(name.with('/'));
  }

  /// The key of a client.
  ///
  /// @param revision the revision that created the key
  public record Candidate(Bytes key, long revision, long lease) {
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
  public record Entry(Candidate candidate, long revision, Bytes value) {}

  public <R extends Result> CompletableFuture<R> execute(Request request, Class<R> type) {
    return caller.step(now -> store.execute(now, request, type));
  }

  /// Creates the key of a client, unless it exists.
  ///
  /// @param lease the lease of the client; 0 for a new one, which ends after a minute
  public CompletableFuture<Entry> enter(long lease, Bytes value) {
    if (lease == 0) {
      return execute(new Request.LeaseGrant(0, TTL_SECONDS), Result.LeaseGrant.class)
          .thenCompose(granted -> enter(granted.id(), value));
    }
    Bytes key = keys.start();
    for (char digit : Long.toString(lease, 16).toCharArray()) { // As in etcd, it may have a sign.
      key = key.with(digit);
    }
    Candidate absent = new Candidate(key, 0, lease);
    Request.Txn enter = absent.ifUnchanged(absent.put(value), Request.Range.of(KeyRange.key(key)));
    return execute(enter, Result.Txn.class)
        .thenApply(done -> {
          KeyValue known = done.succeeded() ? null : pairs(done).getFirst();
          long created = known == null ? done.revision() : known.createRevision();
          return new Entry(
              new Candidate(absent.key, created, lease),
              done.revision(),
              known == null ? value : known.value());
        });
  }

  private static List<KeyValue> pairs(Result.Txn done) {
    return ((Result.Range) done.results().getFirst()).pairs();
  }

  /// Completes once no older key is left. If the wait fails or is cancelled, or if the client has
  /// lost its permission meanwhile, the key of the candidate is deleted.
  ///
  /// @param expired the error if the key of the candidate is gone, as after the end of its lease
  /// @return a revision at which the candidate had the oldest key
  public CompletableFuture<Long> victory(Candidate candidate, String expired) {
    return awaitOlderKeys(candidate, expired)
        .whenComplete((_, failure) -> {
          if (failure != null || cancelled.isDone()) {
            // If the deletion fails, the key ends with its lease.
            var _ = store.execute(Caller.NODE, candidate.leaving(), Result.Txn.class);
          }
        });
  }

  private CompletableFuture<Long> awaitOlderKeys(Candidate candidate, String expired) {
    // One read shows both the own key and the newest of the older ones.
    Request.Range older = first(Request.Direction.DESCENDING, candidate.revision() - 1);
    return execute(candidate.ifUnchanged(older), Result.Txn.class)
        .thenCompose(found -> {
          if (!found.succeeded()) {
            throw error(expired);
          }
          return pairs(found).isEmpty()
              ? CompletableFuture.completedFuture(found.revision())
              : change(KeyRange.key(pairs(found).getFirst().key()), found.revision())
                  .thenCompose(_ -> awaitOlderKeys(candidate, expired));
        });
  }

  /// The oldest key, as soon as there is one.
  public CompletableFuture<Result.Range> awaitOldest() {
    return oldest()
        .thenCompose(found ->
            found.pairs().isEmpty()
                ? change(keys, found.revision()).thenCompose(_ -> awaitOldest())
                : CompletableFuture.completedFuture(found));
  }

  /// The oldest key, if there is one.
  public CompletableFuture<Result.Range> oldest() {
    return execute(first(Request.Direction.ASCENDING, 0), Result.Range.class);
  }

  /// @param createdMax the last revision that may have created the key; 0 for any
  private Request.Range first(Request.Direction direction, long createdMax) {
    Request.Sort byAge = new Request.Sort(Request.Target.CREATE_REVISION, direction);
    Request.Bounds created = new Request.Bounds(0, createdMax);
    return new Request.Range(keys, 0, 1, byAge, false, false, Request.Bounds.NONE, created);
  }

  /// Completes when one of the keys has changed after a revision, or may have.
  private CompletableFuture<?> change(KeyRange watched, long revision) {
    KeyEventReader reader = store.watches().reader(watched, revision + 1);
    return CompletableFuture.anyOf(reader.events(), cancelled)
        .whenComplete((_, _) -> reader.close());
  }

  /// Ends all waits, because the client is gone.
  public void cancel() {
    cancelled.cancel(false);
  }

  /// Sets the value of a candidate.
  ///
  /// @param gone the error if its key no longer exists
  /// @return the revision of the change
  public CompletableFuture<Long> announce(Candidate candidate, Bytes value, String gone) {
    // The condition for revision 0 would hold for a key that is gone, and create it again.
    if (candidate.revision() == 0) {
      return CompletableFuture.failedFuture(error(gone));
    }
    return execute(candidate.ifUnchanged(candidate.put(value)), Result.Txn.class)
        .thenApply(done -> {
          if (!done.succeeded()) {
            throw error(gone);
          }
          return done.revision();
        });
  }

  /// Deletes the key of a candidate if it still exists.
  public CompletableFuture<Result> leave(Candidate candidate) {
    return execute(candidate.leaving(), Result.class);
  }

  public static RequestException error(String text) {
    return new RequestException(ErrorCode.NEGATIVE, text, "");
  }
}
