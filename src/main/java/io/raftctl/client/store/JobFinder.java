package io.raftctl.client.store;

import io.raftctl.client.store.logic.JobClaim;
import io.raftctl.client.store.logic.JobSearch;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import java.util.List;

/// Finds the free jobs of a queue for one worker, again and again.
///
/// A search usually begins with the first key. But thousands of jobs may wait for a retry, and each
/// search would read them all. Then searches continue at the last result, so that the worker spends
/// at most a fifth of its time on skipping jobs.
final class JobFinder {
  private static final int TIME_PER_SKIPPING = 5;

  private final KeyRange queue;
  private Bytes position;

  /// The start of the last search from the first key, and the time for further pages since then.
  private long restartNanos = System.nanoTime();

  private long skippingNanos;
  private boolean hasHeldJob;
  private long revision;

  JobFinder(KeyRange queue) {
    this.queue = queue;
    this.position = queue.start();
  }

  /// Some free jobs, in the order of their keys; empty only if the whole queue has none.
  List<JobClaim> find(StoreClient series) {
    if (System.nanoTime() - restartNanos < TIME_PER_SKIPPING * skippingNanos
        && !position.equals(queue.start())) {
      List<JobClaim> jobs = search(series);
      if (!jobs.isEmpty()) {
        return jobs;
      }
    }
    position = queue.start();
    restartNanos = System.nanoTime();
    skippingNanos = 0;
    return search(series);
  }

  private List<JobClaim> search(StoreClient series) {
    JobSearch search =
        new JobSearch(new KeyRange(position, queue.end()), JobSearch.FIRST_PAGE_KEYS);
    revision = 0;
    for (Request.Range next = search.nextPage(); next != null; next = search.nextPage()) {
      long start = System.nanoTime();
      StoreClient.Pairs page = series.read(next, false);
      search.add(page.pairs(), page.more());
      if (revision == 0) {
        revision = page.revision();
      } else {
        skippingNanos += System.nanoTime() - start;
      }
    }
    hasHeldJob = search.hasHeldJob();
    List<JobClaim> jobs = search.jobs();
    position = jobs.isEmpty() ? queue.start() : jobs.getFirst().key();
    return jobs;
  }

  /// Whether the last search has skipped a job because of its lock.
  boolean hasHeldJob() {
    return hasHeldJob;
  }

  /// The revision at which the last search began.
  long revision() {
    return revision;
  }
}
