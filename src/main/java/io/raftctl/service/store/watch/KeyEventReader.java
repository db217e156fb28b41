package io.raftctl.service.store.watch;

import io.raftctl.service.Background;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.StoreException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Reads the events of some keys without a stream. One thread at a time reads; any may close it.
public final class KeyEventReader implements AutoCloseable {
  private final ChangeNotifier notifier;
  private final Background background;
  private final KeyWatch watch;
  private final Runnable wake = this::wake;
  private volatile CompletableFuture<Boolean> due = new CompletableFuture<>();

  /// @param from the first revision to read
  KeyEventReader(ChangeNotifier notifier, Background background, KeyRange keys, long from) {
    this.notifier = notifier;
    this.background = background;
    this.watch = new KeyWatch(0, keys, WatchOptions.EVENTS, from, from - 1, _ -> wake());
    notifier.onProgress(wake);
    notifier.add(keys, watch);
    watch.changed(from);
  }

  private void wake() {
    due.complete(true);
  }

  /// Completes when [#read] may have events, or a progress report is due. Actions that depend on it
  /// must neither block nor use a lock.
  public CompletableFuture<Boolean> due() {
    return due;
  }

  /// The events of the next revision, or of several if this reader is far behind. Without events,
  /// the result has the revision for a progress report.
  ///
  /// @throws StoreException if the revision was compacted
  public KeyWatch.Batch read() throws StoreException {
    due = new CompletableFuture<>();
    long reported = watch.isDue() ? 0 : notifier.reportAll();
    return watch.isDue() || watch.awaitsState()
        ? watch.read(notifier::keysFor, KeyWatch.REPLY_BYTES_MIN)
        : new KeyWatch.Batch(Math.max(reported, watch.position()), List.of(), 0);
  }

  /// The next events; none if they were compacted.
  public CompletableFuture<List<KeyChange>> events() {
    return due.thenComposeAsync(
        _ -> {
          try {
            List<KeyChange> events = read().events();
            return events.isEmpty() ? events() : CompletableFuture.completedFuture(events);
          } catch (StoreException compacted) {
            return CompletableFuture.completedFuture(List.of());
          }
        },
        background::soon);
  }

  /// See [KeyWatch#position].
  public long position() {
    return watch.position();
  }

  /// Does not wait for the notifier, which may be busy.
  @Override
  public void close() {
    background.soon(() -> {
      notifier.remove(watch.keys(), watch);
      notifier.remove(wake);
    });
  }
}
