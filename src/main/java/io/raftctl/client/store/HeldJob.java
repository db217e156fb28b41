package io.raftctl.client.store;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.logic.Failover;
import io.raftctl.client.store.logic.AttemptNote;
import io.raftctl.client.store.logic.JobAttempt;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// A job whose lock this worker holds. A method that ends the attempt keeps trying for as long as
/// the lock is held.
public final class HeldJob {
  private final KeyValue pair;
  private final JobAttempt attempt;
  private final Candidate lock;
  private final StoreClient store;
  private final LongSupplier noteLease;

  /// @param noteLease grants the lease for the notes of this attempt if that is still necessary
  HeldJob(
      KeyValue pair,
      JobAttempt attempt,
      Candidate lock,
      StoreClient store,
      LongSupplier noteLease) {
    this.pair = pair;
    this.attempt = attempt;
    this.lock = lock;
    this.store = store;
    this.noteLease = noteLease;
  }

  public KeyValue pair() {
    return pair;
  }

  public JobAttempt attempt() {
    return attempt;
  }

  public Candidate lock() {
    return lock;
  }

  /// Counts the attempt. If that fails, the end of the attempt counts it.
  public void started() {
    try {
      var _ = store.write(attempt.started(noteLease.getAsLong()));
    } catch (ClusterException e) {
      // The command runs on for as long as its lock is held.
    }
  }

  public void succeeded() {
    var _ = end("has succeeded, but may run again", attempt::succeeded);
  }

  /// @return false if somebody has put or claimed the job meanwhile, so that it does not wait
  public boolean failed(int exitCode, Duration wait) {
    return end(
        "has failed",
        () -> attempt.failed(exitCode, new Leases(store).grant(wait), noteLease.getAsLong()));
  }

  /// @return false if somebody has put or claimed the job meanwhile, so that it stays
  public boolean setAside(AttemptNote reason, Bytes deadLetter) {
    return end("cannot be set aside", () -> attempt.setAside(pair.value(), reason, deadLetter));
  }

  private boolean end(String outcome, Supplier<Request.Txn> request) {
    lock.expectDeletion();
    while (true) {
      try {
        return ((Result.Txn) store.write(request.get()).result()).succeeded();
      } catch (ClusterException e) {
        boolean isTemporary = e.is(ErrorCode.UNAVAILABLE) || e.is(ErrorCode.INDETERMINATE);
        if (!isTemporary || lock.isLost() || !ClusterClient.pause(Failover.PAUSE)) {
          lock.abandon();
          throw e.after("the job '%s' %s: ".formatted(pair.key(), outcome));
        }
      }
    }
  }
}
