package io.raftctl.client.store.logic;

import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One request that holds the first of some jobs that no other worker has claimed. Otherwise a
/// worker would need a request for each job that it loses to another one.
///
/// @param jobs at least one, in the order of their keys
/// @param lease that of the lock
public record ClaimChain(List<JobClaim> jobs, long lease, String host) {
  public Request.Txn request() {
    List<Request.Operation> later = List.of();
    for (JobClaim job : jobs.subList(1, jobs.size()).reversed()) {
      later = List.of(job.hold(lease, host, later));
    }
    return jobs.getFirst().hold(lease, host, later);
  }

  /// The attempt that begins with the result of the request; null if other workers were faster.
  public @Nullable JobAttempt attempt(Result.Txn result) {
    Result.Txn branch = result;
    int lost = 0;
    for (; !branch.succeeded(); lost++) {
      if (branch.results().isEmpty()) {
        return null;
      }
      branch = (Result.Txn) branch.results().getFirst();
    }
    return jobs.get(lost).attempt(branch.results(), result.revision(), lease, host);
  }
}
