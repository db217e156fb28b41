package io.raftctl.client.store.logic;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One search for the first free jobs of a queue, which reads the keys page by page.
///
/// Each key with the queue's prefix is a job, except for the keys of locks and [AttemptNote]s. A
/// job is free unless the lock with its name is taken. The pages may be of different revisions: a
/// worker that takes such a lock meanwhile also changes the job, so a [JobClaim] on the result
/// fails.
public final class JobSearch {
  /// Each busy worker accounts for two or three keys, so the first page is usually enough.
  public static final int FIRST_PAGE_KEYS = 64;

  private static final int PAGE_KEYS_MAX = 4096;

  private final KeyRange queue;

  /// The jobs that were read and have no lock in the pages so far.
  private final SortedMap<Bytes, JobClaim> free = new TreeMap<>();

  /// The first key that was not read yet.
  private Bytes unread;

  private int pageKeys;
  private boolean isAtEnd;
  private boolean hasHeldJob;

  /// @param queue a single key is a job in any case
  public JobSearch(KeyRange queue, int firstPageKeys) {
    this.queue = queue;
    this.unread = queue.start();
    this.pageKeys = firstPageKeys;
  }

  /// The next linearizable read; null if the search is over.
  public Request.@Nullable Range nextPage() {
    return isAtEnd || (!free.isEmpty() && isFree(free.firstKey()))
        ? null
        : Request.Range.ofKeys(new KeyRange(unread, queue.end()), pageKeys);
  }

  /// The key of a lock comes after its job, and other keys may lie between them.
  private boolean isFree(Bytes job) {
    return isAtEnd || LockClaim.all(job).end().compareTo(unread) <= 0;
  }

  /// @param more whether the limit has left out keys
  public void add(List<KeyValue> page, boolean more) {
    for (KeyValue pair : page) {
      Bytes locked = queue.isSingleKey() ? null : LockClaim.nameOf(pair.key(), pair.lease());
      Bytes noted = locked == null ? null : AttemptNote.jobOf(locked);
      if (locked == null) {
        free.put(pair.key(), JobClaim.of(pair));
      } else if (noted != null) {
        free.computeIfPresent(noted, (job, it) -> new JobClaim(job, it.revision(), pair.key()));
      } else {
        hasHeldJob |= free.remove(locked) != null;
      }
      unread = pair.key().with(0);
    }
    isAtEnd = !more;
    pageKeys = Math.min(2 * pageKeys, PAGE_KEYS_MAX);
  }

  /// The result once the search is over, in the order of the keys. Empty if no job is free.
  public List<JobClaim> jobs() {
    return free.values().stream().takeWhile(job -> isFree(job.key())).toList();
  }

  /// Whether the search has skipped a job because of its lock.
  public boolean hasHeldJob() {
    return hasHeldJob;
  }
}
