package io.raftctl.client.store.logic;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One search for the next job of a queue, which reads the keys page by page.
///
/// Each key with the queue's prefix is a job, except for the keys of locks. A job is free unless
/// the lock with its name is taken. The pages may be of different revisions: a worker that takes
/// such a lock meanwhile also changes the job, so a [JobClaim] on the result fails.
public final class JobSearch {
  /// Each busy worker accounts for two keys, so the first page is usually enough.
  public static final int FIRST_PAGE_KEYS = 64;

  private static final int PAGE_KEYS_MAX = 4096;

  public enum Order {
    BY_KEY,
    /// By key, but a job that was tried or changed waits for the next new job if that is older. So
    /// jobs that keep failing take turns with all others.
    RETRIES_IN_TURN
  }

  private final KeyRange queue;
  private final Order order;

  /// The jobs that were read and have no lock in the pages so far.
  private final SortedMap<Bytes, KeyValue> free = new TreeMap<>();

  /// The first key that was not read yet.
  private Bytes unread;

  private int pageKeys;
  private boolean isAtEnd;
  private boolean hasHeldJob;

  /// @param queue a single key is a job in any case
  public JobSearch(KeyRange queue, Order order, int firstPageKeys) {
    this.queue = queue;
    this.order = order;
    this.unread = queue.start();
    this.pageKeys = firstPageKeys;
  }

  /// The next linearizable read; null if the search is over.
  public Request.@Nullable Range nextPage() {
    KeyValue job = job();
    // The key of a lock comes after its job, and other keys may lie between them.
    boolean isFree = job != null && LockClaim.all(job.key()).end().compareTo(unread) <= 0;
    return isAtEnd || isFree
        ? null
        : Request.Range.ofKeys(new KeyRange(unread, queue.end()), pageKeys);
  }

  /// @param more whether the limit has left out keys
  public void add(List<KeyValue> page, boolean more) {
    for (KeyValue pair : page) {
      Bytes locked = queue.isSingleKey() ? null : LockClaim.nameOf(pair.key(), pair.lease());
      if (locked == null) {
        free.put(pair.key(), pair);
      } else {
        hasHeldJob |= free.remove(locked) != null;
      }
      unread = pair.key().with(0);
    }
    isAtEnd = !more;
    pageKeys = Math.min(2 * pageKeys, PAGE_KEYS_MAX);
  }

  /// The result once the search is over, without its value. Null if no job is free.
  public @Nullable KeyValue job() {
    KeyValue oldest = null;
    for (KeyValue job : free.values()) {
      if (oldest == null || job.modRevision() < oldest.modRevision()) {
        oldest = job;
      }
      if (order == Order.BY_KEY || job.version() == 1) {
        return oldest;
      }
    }
    return isAtEnd ? oldest : null;
  }

  /// Whether the search has skipped a job because of its lock.
  public boolean hasHeldJob() {
    return hasHeldJob;
  }
}
