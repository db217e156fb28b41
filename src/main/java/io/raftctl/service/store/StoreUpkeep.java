package io.raftctl.service.store;

import io.raftctl.node.NodeStatus;
import io.raftctl.service.Background;
import io.raftctl.service.store.local.NodeStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Request;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// Writes the decisions of a leader about the size of the store into the log, so that all nodes and
/// later leaders share them: the limit of the history, the alarm of the quota, and compactions
/// because of short memory.
public final class StoreUpkeep {
  /// The beginning of the line about a compaction.
  public static final String COMPACTED =
      "memory is short, so the history was compacted to revision ";

  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// The share of the heap that keys and history may take. It is below the share at which a leader
  /// refuses writes.
  private static final int HEAP_PERCENT_MAX = 55;

  /// A smaller history is not worth a compaction.
  private static final int HISTORY_PERCENT_MIN = 5;

  /// @param historyBytes as in [Request.Settings]
  /// @param heapBytes the size of the heap
  public record Limits(long historyBytes, long heapBytes) {}

  private final NodeStore store;
  private final Supplier<Limits> limits;
  private final IntSupplier quotaPermille;
  private final Consumer<String> log;
  private final AtomicBoolean isWriting = new AtomicBoolean();

  /// @param quotaPermille the share of its quota that the store takes; 1000 while it refuses writes
  /// @param log takes a line for each compaction
  StoreUpkeep(
      NodeStore store, Supplier<Limits> limits, IntSupplier quotaPermille, Consumer<String> log) {
    this.store = store;
    this.limits = limits;
    this.quotaPermille = quotaPermille;
    this.log = log;
  }

  void start(Background background) {
    background.every(INTERVAL, this::check);
  }

  void check() {
    NodeStatus status = store.status();
    KeySpace keys = store.keySpace();
    if (keys == null || !status.leads()) {
      return;
    }
    boolean isAtQuota = quotaPermille.getAsInt() >= 1000;
    Request.Settings wanted = new Request.Settings(limits.get().historyBytes, isAtQuota);
    if (!wanted.equals(keys.settings())) {
      write(wanted, () -> {});
      return;
    }
    // As in etcd, only an operator makes room under the quota.
    boolean isShort =
        keys.heapBytes() > share(HEAP_PERCENT_MAX)
            || (status.obstacles().memoryFull() && !isAtQuota);
    if (limits.get().historyBytes > 0
        && isShort
        && keys.historyHeapBytes() > share(HISTORY_PERCENT_MIN)) {
      long revision = keys.middleOfHistory();
      String line = COMPACTED + revision + "; compact more often, or give the nodes more memory";
      if (revision > keys.compactedRevision()) {
        write(new Request.Compact(revision), () -> log.accept(line));
      }
    }
  }

  private long share(int percent) {
    return limits.get().heapBytes / 100 * percent;
  }

  private void write(Request request, Runnable done) {
    if (isWriting.compareAndSet(false, true)) {
      store.submit(
          request,
          TIMEOUT,
          reply -> {
            isWriting.set(false);
            if (reply.ok()) {
              done.run();
            }
          },
          _ -> isWriting.set(false));
    }
  }
}
