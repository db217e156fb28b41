package io.raftctl.client.store;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.store.logic.AttemptNote;
import io.raftctl.client.store.logic.ClaimChain;
import io.raftctl.client.store.logic.JobAttempt;
import io.raftctl.client.store.logic.JobClaim;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One worker's requests for the jobs of a queue. Each makes at least one attempt, and waits for a
/// free job until the deadline.
public final class WorkQueue implements AutoCloseable {
  /// Workers that compete for the first job try the next ones without another search.
  private static final int CLAIMS_PER_SEARCH = 16;

  private final StoreClient store;
  private final KeyRange keys;
  private final KeyWait wait;
  private final JobFinder finder;

  /// It searches for the leader again after a wait or a failure.
  private StoreClient series;

  /// The lease of this worker's locks, while one job follows another.
  private @Nullable RenewedLease lease;

  /// The last lease for notes that is known to exist.
  private long grantedNoteLease;

  private @Nullable EarlyRead<List<JobClaim>> earlySearch;

  /// The length of the next [ClaimChain]. It shrinks while this worker gets the first job.
  private int claimsAtOnce = 1;

  private boolean endsWhenEmpty;
  private Consumer<ClusterException> outages = _ -> {};

  public WorkQueue(StoreClient store, KeyRange keys, Deadline deadline) {
    this.store = store;
    this.series = store.series();
    this.keys = keys;
    this.wait = new KeyWait(store, keys, deadline);
    this.finder = new JobFinder(keys);
  }

  /// From now on, a wait also ends if no job is left, not even one that runs or waits for a retry.
  public void endWhenEmpty() {
    endsWhenEmpty = true;
  }

  /// @param listener gets the first failure of each outage that a wait outlasts
  public void reportOutagesTo(Consumer<ClusterException> listener) {
    outages = listener;
  }

  /// Deletes the first free job, and returns it. No other client gets the same one. Null if the
  /// time is over, or after [#cancel].
  public @Nullable KeyValue take() throws InterruptedException {
    return claimNext(this::deleteFirst);
  }

  /// Locks the next free job, which stays in the queue until its attempt ends. Null if the wait is
  /// over.
  ///
  /// @param ttl the time after which the job is free again if this process is gone
  public @Nullable HeldJob hold(Duration ttl, String host) throws InterruptedException {
    return claimNext(jobs -> lockFirst(jobs, ttl, host));
  }

  /// Begins the search of the next [#hold], while the caller ends the current attempt.
  public void searchEarly() {
    StoreClient client = series;
    earlySearch = new EarlyRead<>(() -> finder.find(client));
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
    return finder.hasHeldJob();
  }

  /// @param claim returns null if other workers were faster
  private <T> @Nullable T claimNext(Function<List<JobClaim>, @Nullable T> claim)
      throws InterruptedException {
    boolean isInOutage = false;
    while (!wait.isCancelled()) {
      try {
        List<JobClaim> jobs = search();
        isInOutage = false;
        if (jobs.isEmpty()) {
          close();
          if (wait.isOver() || (endsWhenEmpty && !finder.hasHeldJob())) {
            return null;
          }
          // The end of a lock frees a job too.
          var _ = wait.awaitChange(finder.revision() + 1, _ -> true);
          series = store.series();
        } else if (!wait.isCancelled()) {
          T claimed = claim.apply(jobs.subList(0, Math.min(jobs.size(), CLAIMS_PER_SEARCH)));
          if (claimed != null) {
            return claimed;
          }
        }
      } catch (ClusterException e) {
        wait.pauseOrGiveUp(e);
        if (!isInOutage && e.is(ErrorCode.UNAVAILABLE)) {
          isInOutage = true;
          outages.accept(e);
        }
      }
    }
    return null;
  }

  /// An early search cannot show that no job is left, because it may have seen this worker's lock.
  private List<JobClaim> search() {
    EarlyRead<List<JobClaim>> early = earlySearch;
    earlySearch = null;
    List<JobClaim> jobs = early == null ? List.of() : early.get();
    return jobs.isEmpty() ? finder.find(series) : jobs;
  }

  /// The job with its value; empty if it was deleted.
  private static List<KeyValue> read(JobClaim job, StoreClient client) {
    return client.range(Request.Range.of(KeyRange.key(job.key())), false);
  }

  private @Nullable KeyValue deleteFirst(List<JobClaim> jobs) {
    KeyValue taken = null;
    for (int i = 0; taken == null && i < jobs.size() && !wait.isCancelled(); i++) {
      taken = delete(jobs.get(i));
    }
    return taken;
  }

  /// A retry gets the reply of the first attempt, so the client knows whether it has won.
  private @Nullable KeyValue delete(JobClaim job) {
    List<KeyValue> found = read(job, series);
    try {
      return job.matches(found) && write(job.delete(), series).succeeded()
          ? found.getFirst()
          : null;
    } catch (ClusterException e) {
      throw e.after("taking '%s' of revision %d: ".formatted(job.key(), job.revision()));
    }
  }

  private @Nullable HeldJob lockFirst(List<JobClaim> jobs, Duration ttl, String host) {
    if (lease == null || !lease.isUsable()) {
      lease = new RenewedLease(ttl, store, series);
      grantedNoteLease = 0; // Somebody may have revoked both.
    }
    RenewedLease own = lease;
    StoreClient client = series;
    JobClaim first = jobs.getFirst();
    // The claim does not return the value, which the nodes would then keep for retries.
    EarlyRead<List<KeyValue>> early =
        claimsAtOnce == 1 ? new EarlyRead<>(() -> read(first, client)) : null;
    try {
      ClaimChain chain =
          new ClaimChain(jobs.subList(0, Math.min(jobs.size(), claimsAtOnce)), own.id(), host);
      JobAttempt attempt = chain.attempt(write(chain.request(), series));
      boolean hasFirst = attempt != null && attempt.claim().key().equals(first.key());
      claimsAtOnce = hasFirst ? Math.max(1, claimsAtOnce / 2) : CLAIMS_PER_SEARCH;
      if (attempt == null) {
        return null;
      }
      JobClaim job = attempt.claim();
      List<KeyValue> found = early == null ? read(job, series) : early.get();
      // An early read may have come before the claim.
      boolean isUnchanged = job.matches(found) || (hasFirst && first.matches(found));
      if (!isUnchanged || own.isLost()) {
        own.revoke();
        return null;
      }
      Candidate lock = new Candidate(job.key(), own, attempt.claim().revision(), store);
      Request.LeaseGrant ofNotes =
          AttemptNote.lease(keys, LocalDate.now(ZoneOffset.UTC).toEpochDay());
      return new HeldJob(found.getFirst(), attempt, lock, series, () -> grant(ofNotes));
    } catch (ClusterException e) {
      throw own.abandonAfter(e);
    }
  }

  /// Another worker may have granted the lease already.
  private long grant(Request.LeaseGrant ofNotes) {
    if (grantedNoteLease != ofNotes.id()) {
      try {
        var _ = series.write(ofNotes);
      } catch (ClusterException e) {
        if (!e.is(ErrorCode.NEGATIVE)) {
          throw e;
        }
      }
      grantedNoteLease = ofNotes.id();
    }
    return ofNotes.id();
  }

  /// Undoes a [#take].
  public void putBack(KeyValue job) {
    var _ = write(JobClaim.putBack(job), store);
  }

  private static Result.Txn write(Request.Txn request, StoreClient store) {
    return (Result.Txn) store.write(request).result();
  }

  /// Ends the lease of the locks, unless it was abandoned or lost.
  @Override
  public void close() {
    if (lease != null && lease.isUsable()) {
      lease.revoke();
    }
    lease = null;
  }
}
