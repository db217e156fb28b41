package io.raftctl.lab.torture.watch;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.store.StoreClient;
import io.raftctl.client.store.WatchFeed;
import io.raftctl.lab.cluster.process.Polling;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToLongFunction;

/// The watches of a round, and the compactions that they must survive.
///
/// The first compaction comes before the fault, and removes the whole history. The later ones
/// remove only revisions that all watches have passed. So no compaction may end a watch.
public final class Watchers implements AutoCloseable {
  /// The deadline for a watch to report a change in a healthy cluster.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// The time limit of a request during a fault.
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration COMPACTION_INTERVAL = Duration.ofMillis(300);

  /// The watches that begin before the keys are written: one of each kind.
  private static final int FIRST_WATCHERS = 6;

  private static final int WATCHERS_MAX = 18;

  private final Endpoints endpoints;
  private final KeyRange all;

  /// All keys, a busy key, and the quiet key.
  private final List<KeyRange> ranges;

  private final StoreClient store;
  private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
  private final Queue<Bytes> acknowledged = new ConcurrentLinkedQueue<>();
  private final Thread compactor =
      Thread.ofPlatform().daemon().name("compactor").unstarted(this::compactAndWatch);

  /// @param prefix of all watched keys, of which none exists yet
  /// @param quiet a key that is not written during the fault
  public Watchers(Endpoints endpoints, String prefix, String busy, String quiet) {
    this.endpoints = endpoints;
    this.all = KeyRange.prefix(Bytes.of(prefix));
    this.ranges = List.of(all, KeyRange.key(Bytes.of(busy)), KeyRange.key(Bytes.of(quiet)));
    this.store = store(TIMEOUT);
  }

  private StoreClient store(Duration timeout) {
    return new StoreClient(new ClusterClient(endpoints, timeout));
  }

  /// Begins the first watches. The keys may be written after this call.
  public void begin() throws InterruptedException {
    long revision = store.revision();
    for (int i = 0; i < FIRST_WATCHERS; i++) {
      add(revision);
    }
    await(_ -> revision);
  }

  /// Every second watch chooses its node as `raftctl watch` does, which is mostly the leader. The
  /// others stay at one node while it answers.
  private void add(long revision) {
    int number = watchers.size();
    List<Endpoints> places = new ArrayList<>();
    if (number % 2 == 0) {
      places.add(endpoints);
    } else {
      for (Address node : endpoints.all()) {
        places.add(new Endpoints(List.of(node), "torture").with(endpoints.credentials()));
      }
      Collections.rotate(places, number / 2);
    }
    KeyRange keys = ranges.get(number % ranges.size());
    String name = "watch %d of %s".formatted(number + 1, keys.start());
    watchers.add(new Watcher(name, keys, places, revision));
  }

  /// Compacts the whole history, and from then on regularly. No fault may be active yet.
  ///
  /// @throws ClusterException if a watch does not get past the compaction
  public void startCompactions() throws InterruptedException {
    awaitChanges(store.range(Request.Range.of(all), false));
    long revision = store.revision();
    var _ = store.write(new Request.Compact(revision));
    await(_ -> revision - 1);
    for (Watcher watcher : watchers) {
      ClusterException end = watcher.end();
      if (end != null) {
        throw ClusterException.negative(ended(watcher, end), "");
      }
    }
    compactor.start();
  }

  private void compactAndWatch() {
    StoreClient hasty = store(SHORT_TIMEOUT);
    try {
      while (true) {
        Thread.sleep(COMPACTION_INTERVAL);
        try {
          if (watchers.size() < WATCHERS_MAX) {
            add(hasty.revision());
          }
          long passed = watchers.stream().mapToLong(Watcher::position).min().orElseThrow();
          var _ = hasty.write(new Request.Compact(passed + 1));
        } catch (ClusterException e) {
          // A fault is active, or the revision is compacted already.
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The round is over.
    }
  }

  /// Notes the value of a write that the cluster has acknowledged. Any thread may call.
  public void acknowledged(String value) {
    acknowledged.add(Bytes.of(value));
  }

  /// The first violation, once all faults are healed and the clients have stopped.
  public Optional<String> violation() throws InterruptedException {
    compactor.interrupt();
    compactor.join();
    StoreClient.Pairs stored = store.read(Request.Range.of(all), false);
    awaitChanges(stored.pairs());
    boolean isComplete = true;
    for (Watcher watcher : watchers) {
      ClusterException end = watcher.end();
      if (end != null && !isDropped(watcher.position() + 1)) {
        return Optional.of(ended(watcher, end));
      }
      isComplete &= end == null;
    }
    WatchVerdict verdict = new WatchVerdict(watchers.stream().map(Watcher::report).toList());
    if (isComplete) {
      verdict.complete(stored.revision(), stored.pairs(), acknowledged);
    }
    return verdict.broken();
  }

  private static String ended(Watcher watcher, ClusterException end) {
    return watcher.name() + " has ended: " + end.problem().message();
  }

  /// Whether the store has dropped a revision by itself. At a high rate, a fault may last longer
  /// than the history. The compactions here stop at a watch that has ended.
  private boolean isDropped(long revision) {
    long newest = store.revision();
    try (WatchFeed feed = store.watch(all, Math.min(revision, newest), false)) {
      var _ = feed.take();
      return false;
    } catch (ClusterException e) {
      return e.is(ErrorCode.NEGATIVE);
    }
  }

  /// Waits until each watch has passed the last changes of its keys.
  private void awaitChanges(List<KeyValue> pairs) throws InterruptedException {
    await(watcher ->
        pairs.stream()
            .filter(pair -> watcher.keys().contains(pair.key()))
            .mapToLong(KeyValue::modRevision)
            .max()
            .orElse(0));
  }

  /// Waits until each watch has passed its revision, or has ended.
  private void await(ToLongFunction<Watcher> revision) throws InterruptedException {
    for (Watcher watcher : watchers) {
      long wanted = revision.applyAsLong(watcher);
      if (!Polling.until(
          TIMEOUT,
          () -> watcher.end() != null || (watcher.hasBegun() && watcher.position() >= wanted))) {
        throw ClusterException.negative(
            "%s did not reach revision %d within %ds; it is at revision %d"
                .formatted(watcher.name(), wanted, TIMEOUT.toSeconds(), watcher.position()),
            "");
      }
    }
  }

  @Override
  public void close() {
    compactor.interrupt();
    watchers.forEach(Watcher::close);
  }
}
