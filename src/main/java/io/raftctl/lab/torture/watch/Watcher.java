package io.raftctl.lab.torture.watch;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.store.StoreClient;
import io.raftctl.client.store.WatchFeed;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A watch of new changes, on a thread of its own, with all that it has reported.
final class Watcher implements AutoCloseable {
  /// It is short, so that the watch replaces its connection during most rounds.
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final String name;
  private final KeyRange keys;
  private final List<Endpoints> places;
  private final long before;
  private final Thread thread;

  // The fields below are guarded by this object.

  private final List<KeyValue> events = new ArrayList<>();

  /// The revision after which the watch began; 0 until a node has named it.
  private long begin;

  /// The watch has reported all changes up to this revision.
  private long position;

  private @Nullable ClusterException end;

  /// @param places the nodes to ask. If the first ones are unavailable, it continues at the next
  /// @param before a revision that the cluster has now
  Watcher(String name, KeyRange keys, List<Endpoints> places, long before) {
    this.name = name;
    this.keys = keys;
    this.places = places;
    this.before = before;
    this.position = before;
    this.thread = Thread.ofPlatform().daemon().name("watcher").start(this::run);
  }

  private void run() {
    for (int turn = 0; !Thread.currentThread().isInterrupted() && end() == null; turn++) {
      Endpoints place = places.get(turn % places.size());
      StoreClient store = new StoreClient(new ClusterClient(place, TIMEOUT));
      try (WatchFeed feed = store.watch(keys, hasBegun() ? position() + 1 : 0, false)) {
        while (true) {
          add(feed.take());
        }
      } catch (ClusterException e) {
        failed(e);
      }
    }
  }

  private synchronized void add(WatchFeed.Changes changes) {
    begin = begin == 0 ? changes.revision() : begin;
    events.addAll(changes.events());
    position = Math.max(position, changes.revision());
  }

  private synchronized void failed(ClusterException failure) {
    if (!failure.is(ErrorCode.UNAVAILABLE)) {
      end = failure;
    }
  }

  String name() {
    return name;
  }

  KeyRange keys() {
    return keys;
  }

  synchronized boolean hasBegun() {
    return begin > 0;
  }

  synchronized long position() {
    return position;
  }

  /// The error that has ended the watch, or null.
  synchronized @Nullable ClusterException end() {
    return end;
  }

  synchronized WatchVerdict.Report report() {
    return new WatchVerdict.Report(name, keys, before, begin, List.copyOf(events));
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
