package io.raftctl.service.store.watch;

import io.raftctl.service.Background;
import io.raftctl.service.store.local.NodeStore;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.StoreException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/// Tells watches which revisions change their keys. The watches read the events themselves from the
/// history of the store, so nothing is stored for a slow one.
///
/// The thread that applies the log only requests a run of [#reportAll], whatever the number of
/// watches is. Any other thread may call the methods.
public final class ChangeNotifier {
  /// The pause of a busy store, whose next changes are then reported together. So it does not wake
  /// a thread for each of them.
  private static final Duration PAUSE = Duration.ofMillis(1);

  /// The pause after [#UNWATCHED_EVENTS] events in a row that no watch wanted. With the shorter
  /// one, idle watches would take a tenth of the time of a busy node.
  private static final Duration LONG_PAUSE = Duration.ofMillis(20);

  private static final int UNWATCHED_EVENTS = 1000;

  /// A store counts as busy if a run finds more new revisions than this.
  private static final int QUIET_REVISIONS_MAX = 2;

  private final NodeStore store;
  private final CompactedHistories histories;
  private volatile boolean isWatched;

  /// Whether the store was without its state for a while, to load a snapshot. A watch may have
  /// looked for its events in vain then.
  private final AtomicBoolean wasEmpty = new AtomicBoolean();

  // The fields below are guarded by this object.

  private final WatchedRanges<Listener> watched = new WatchedRanges<>();

  /// All changes up to this revision are reported.
  private long reported;

  /// The number of events since the last one that a watch wanted.
  private long unwatched;

  /// Whether the last run has found many new revisions.
  private boolean isBusy;

  /// The callbacks of watches whose clients want progress reports.
  private final Set<Runnable> progressListeners = new LinkedHashSet<>();

  /// The value of `reported` at the last call of these callbacks.
  private long progressed;

  /// The callbacks of [#whenReported], with their revisions.
  private final Map<Runnable, Long> awaited = new LinkedHashMap<>();

  /// Learns that keys of its range have changed.
  @FunctionalInterface
  public interface Listener {
    /// Called for each event, in the order of revisions. It must neither block nor use a lock.
    ///
    /// @param revision the revision of the event. If events were missed, that of the first one
    void changed(long revision);

    /// Called when the store has loaded a snapshot. It must neither block nor use a lock.
    default void stateLoaded() {}
  }

  public ChangeNotifier(NodeStore store, Background background) {
    this.store = store;
    this.histories = new CompactedHistories(store, background);
    RepeatedTask reports = new RepeatedTask(background, this::reportAll, this::pause);
    store.onChange(() -> {
      histories.changed(isWatched);
      if (store.keySpace() == null && isWatched) {
        wasEmpty.set(true);
      }
      if (isWatched) {
        reports.request();
      }
    });
  }

  /// Reports all changes that are applied after this call, and perhaps some earlier ones.
  public synchronized void add(KeyRange keys, Listener listener) {
    if (watched.isEmpty()) {
      isWatched = true;
      store.setWatched(true);
      reported = store.keysOrNone().revision();
      progressed = reported;
    }
    watched.add(keys, listener);
  }

  synchronized int watchCount() {
    return watched.size();
  }

  public synchronized void remove(KeyRange keys, Listener listener) {
    watched.remove(keys, listener);
    if (isWatched && watched.isEmpty()) {
      isWatched = false;
      store.setWatched(false);
    }
  }

  /// Calls the listener whenever clients of quiet watches need a progress report. A client
  /// continues a broken watch after the last revision that it knows. So a report is due once the
  /// last one is in the older half of a history that has been compacted.
  ///
  /// @param listener must neither block nor use a lock
  public synchronized void onProgress(Runnable listener) {
    progressListeners.add(listener);
  }

  /// Calls the listener once, when all changes up to a revision are reported to open watches.
  ///
  /// @param listener must neither block nor use a lock. It waits for its latest revision only
  public synchronized void whenReported(long revision, Runnable listener) {
    if (reported >= revision) {
      listener.run();
    } else {
      awaited.put(listener, revision);
    }
  }

  /// Removes a listener of [#onProgress] or [#whenReported].
  public synchronized void remove(Runnable listener) {
    progressListeners.remove(listener);
    awaited.remove(listener);
  }

  /// The keys in which a watch finds the events of a revision. They are the newest ones, unless a
  /// compaction has just removed these events.
  public KeySpace keysFor(long revision) {
    return histories.keysFor(revision);
  }

  /// Reports the changes that this node has applied.
  ///
  /// @return the revision up to which all changes are reported
  public synchronized long reportAll() {
    long newest = store.keysOrNone().revision();
    if (newest > 0 && wasEmpty.getAndSet(false)) {
      watched.forEach(Listener::stateLoaded);
    }
    isBusy = newest - reported > QUIET_REVISIONS_MAX;
    while (reported < newest) {
      long next = reported + 1;
      KeySpace keys = keysFor(next);
      try {
        List<KeyChange> events = keys.events(next);
        events.forEach(this::report);
        reported = events.isEmpty() ? keys.revision() : events.getLast().revision();
      } catch (StoreException | UnreadableValueException missing) {
        // A compaction has removed the events after `reported`, this node has loaded a snapshot
        // without them, or their block is corrupt. Each watch finds that out by itself.
        watched.forEach(each -> each.changed(next));
        reported = keys.revision();
      }
    }
    reportProgress();
    return reported;
  }

  private void reportProgress() {
    long oldest = store.keysOrNone().watchableRevision();
    if (oldest > 0 && progressed < Math.min(reported, (oldest + reported) / 2)) {
      progressed = reported;
      progressListeners.forEach(Runnable::run);
    }
    for (var all = awaited.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Runnable, Long> next = all.next();
      if (next.getValue() <= reported) {
        next.getKey().run();
        all.remove();
      }
    }
  }

  private void report(KeyChange event) {
    unwatched++;
    watched.forEach(
        event.pair().key(),
        listener -> {
          unwatched = 0;
          listener.changed(event.revision());
        });
  }

  private synchronized Duration pause() {
    if (unwatched >= UNWATCHED_EVENTS) {
      return LONG_PAUSE;
    }
    return isBusy ? PAUSE : Duration.ZERO;
  }
}
