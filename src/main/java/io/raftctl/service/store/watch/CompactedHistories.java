package io.raftctl.service.store.watch;

import io.raftctl.service.Background;
import io.raftctl.service.store.local.NodeStore;
import io.raftctl.store.keyspace.KeySpace;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Keeps the keys from before a compaction for a moment. Watches read their events a little after
/// the writes, and a compaction right after a write would otherwise end them.
public final class CompactedHistories {
  /// For this time, a compaction frees no memory.
  public static final Duration KEPT = Duration.ofSeconds(1);

  /// A short history drops its oldest events by itself, and a few large writes replace all of it.
  /// So many of them are kept at most, which take about as much memory as one long history.
  private static final int SHORT_HISTORIES_MAX = 32;

  private final NodeStore store;
  private final Background background;

  /// The keys before the last compactions, the oldest first.
  private final Queue<KeySpace> kept = new ConcurrentLinkedQueue<>();

  /// The keys at the last call of [#changed]. The store may already have newer ones.
  private volatile KeySpace last;

  /// The newest revision of the keys that were kept last. Owned by the caller of [#changed].
  private long keptRevision;

  CompactedHistories(NodeStore store, Background background) {
    this.store = store;
    this.background = background;
    this.last = store.keysOrNone();
  }

  /// Called after each change of the keys, by the thread that applies the log.
  void changed(boolean isWatched) {
    KeySpace before = last;
    KeySpace now = store.keysOrNone();
    boolean isCompaction =
        now.revision() == before.revision() && now.watchableRevision() > before.watchableRevision();
    boolean dropsUnkeptEvents =
        !before.hasLongHistory()
            && now.watchableRevision() > Math.max(before.watchableRevision(), keptRevision + 1)
            && kept.size() < SHORT_HISTORIES_MAX;
    if (isWatched && (isCompaction || dropsUnkeptEvents)) {
      kept.add(before);
      keptRevision = before.revision();
      background.after(KEPT, kept::poll);
    }
    last = now;
  }

  /// The newest keys, unless only earlier ones have the events of the revision. Any thread may
  /// call.
  KeySpace keysFor(long revision) {
    KeySpace now = store.keysOrNone();
    if (revision >= now.watchableRevision()) {
      return now;
    }
    KeySpace before = last; // Read before `kept`, because `changed` moves it there.
    return has(before, revision)
        ? before
        : kept.stream().filter(keys -> has(keys, revision)).findFirst().orElse(now);
  }

  private static boolean has(KeySpace keys, long revision) {
    return keys.watchableRevision() <= revision && revision <= keys.revision();
  }
}
