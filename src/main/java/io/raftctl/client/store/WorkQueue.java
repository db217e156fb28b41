package io.raftctl.client.store;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.logic.Failover;
import io.raftctl.client.store.logic.JobClaim;
import io.raftctl.client.store.logic.JobSearch;
import io.raftctl.client.store.logic.JobSearch.Order;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// One worker's request for a job from a queue. It makes at least one attempt, and waits for a free
/// job until its deadline.
public final class WorkQueue {
  /// A job with its value, and the lock that keeps other workers from it.
  public record HeldJob(KeyValue pair, Candidate lock) {}

  private final StoreClient store;
  private final KeyRange keys;
  private final KeyWait wait;
  private boolean hasHeldJob;

  /// The revision at which the last search began.
  private long searched;

  public WorkQueue(StoreClient store, KeyRange keys, Deadline deadline) {
    this.store = store;
    this.keys = keys;
    this.wait = new KeyWait(store, keys, deadline);
  }

  /// Deletes the first free job, and returns it. No other client gets the same one. Null if the
  /// time is over, or after [#cancel].
  public @Nullable KeyValue take() throws InterruptedException {
    return claimNext(Order.BY_KEY, WorkQueue::delete);
  }

  /// Locks the next free job, which stays in the queue until [#finish]. Null if the time is over.
  ///
  /// @param ttl the time after which the job is free again if this process is gone
  public @Nullable HeldJob hold(Duration ttl) throws InterruptedException {
    return claimNext(Order.RETRIES_IN_TURN, (job, series) -> lock(job, ttl, series));
  }

  /// Ends the wait without a job. Any thread may call.
  public void cancel() {
    wait.cancel();
  }

  public boolean isCancelled() {
    return wait.isCancelled();
  }

  /// Whether the last search has skipped a job because of its lock.
  public boolean hasHeldJob() {
    return hasHeldJob;
  }

  /// @param claim returns null if another worker was faster
  private <T> @Nullable T claimNext(
      Order order, BiFunction<KeyValue, StoreClient, @Nullable T> claim)
      throws InterruptedException {
    while (!wait.isCancelled()) {
      try {
        StoreClient series = store.series();
        KeyValue job = search(order, series);
        if (job != null) {
          T claimed = claim.apply(job, series);
          if (claimed != null) {
            return claimed;
          }
        } else if (wait.isOver()) {
          return null;
        } else {
          var _ = wait.awaitChange(searched + 1, _ -> true); // The end of a lock frees a job too.
        }
      } catch (ClusterException e) {
        wait.pauseOrGiveUp(e);
      }
    }
    return null;
  }

  private @Nullable KeyValue search(Order order, StoreClient series) {
    JobSearch search = new JobSearch(keys, order, JobSearch.FIRST_PAGE_KEYS);
    searched = 0;
    for (Request.Range next = search.nextPage(); next != null; next = search.nextPage()) {
      StoreClient.Pairs page = series.read(next, false);
      searched = searched == 0 ? page.revision() : searched;
      search.add(page.pairs(), page.more());
    }
    hasHeldJob = search.hasHeldJob();
    return search.job();
  }

  /// The job with its value; null if it no longer has this revision.
  private static @Nullable KeyValue read(JobClaim job, StoreClient series) {
    List<KeyValue> found = series.range(Request.Range.of(KeyRange.key(job.key())), false);
    return found.isEmpty() || !JobClaim.of(found.getFirst()).equals(job) ? null : found.getFirst();
  }

  /// A retry gets the reply of the first attempt, so the client knows whether it has won.
  private static @Nullable KeyValue delete(KeyValue job, StoreClient series) {
    JobClaim claim = JobClaim.of(job);
    KeyValue whole = read(claim, series);
    try {
      return whole != null && write(claim.delete(), series).succeeded() ? whole : null;
    } catch (ClusterException e) {
      throw e.after("taking '%s' of revision %d: ".formatted(job.key(), job.modRevision()));
    }
  }

  /// If another worker is faster, the same lease serves for the next free job.
  private @Nullable HeldJob lock(KeyValue first, Duration ttl, StoreClient series) {
    RenewedLease lease = new RenewedLease(ttl, store, series);
    try {
      for (KeyValue job = first; job != null; job = search(Order.RETRIES_IN_TURN, series)) {
        Result.Txn claimed = write(JobClaim.of(job).hold(lease.id()), series);
        if (claimed.succeeded()) {
          KeyValue whole = read(new JobClaim(job.key(), claimed.revision()), series);
          if (whole == null || lease.isLost()) {
            break;
          }
          return new HeldJob(whole, new Candidate(job.key(), lease, claimed.revision(), store));
        }
      }
      lease.revoke();
      return null;
    } catch (ClusterException e) {
      throw lease.abandonAfter(e);
    }
  }

  /// Deletes a job that has succeeded, unless somebody has changed or claimed it meanwhile. It
  /// keeps trying for as long as the lock is held.
  public void finish(HeldJob job) {
    while (true) {
      try {
        var _ = write(JobClaim.of(job.pair()).delete(), store);
        return;
      } catch (ClusterException e) {
        boolean isTemporary = e.is(ErrorCode.UNAVAILABLE) || e.is(ErrorCode.INDETERMINATE);
        if (!isTemporary || job.lock().isLost() || !ClusterClient.pause(Failover.PAUSE)) {
          throw e.after(
              "the job '%s' has succeeded, but may run again: ".formatted(job.pair().key()));
        }
      }
    }
  }

  /// Undoes a [#take].
  public void putBack(KeyValue job) {
    var _ = write(JobClaim.putBack(job), store);
  }

  private static Result.Txn write(Request.Txn request, StoreClient store) {
    return (Result.Txn) store.write(request).result();
  }
}
