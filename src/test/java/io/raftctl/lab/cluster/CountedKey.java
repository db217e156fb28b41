package io.raftctl.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.Outcome;
import io.raftctl.client.stream.StreamClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A key that one client after the other increments, with many increments in flight. No other
/// client writes it.
///
/// So each increment must return a different number. After a lost increment, a later one returns
/// the same number, or the value of the key is too low. If an increment is applied twice, one
/// number is never returned.
final class CountedKey {
  private static final int UNDER_WAY = 8;

  /// A single thread sends all increments, so that their order is that of [#outcomes].
  private static final ScheduledExecutorService SENDER =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

  private final String key;
  private final int pauseMillis;

  /// The results of all applied increments, of all clients so far.
  private final SortedSet<Long> numbers = new TreeSet<>();

  /// The outcomes of the current client, in the order of submission; null until an outcome is
  /// known. Guarded by this.
  private final List<@Nullable Outcome> outcomes = new ArrayList<>();

  private int underWay; // Guarded by this.
  private long acknowledged; // Guarded by this.
  private boolean stopped; // Guarded by this.

  /// @param pauseMillis between the outcome of an increment and the next increment
  CountedKey(String key, int pauseMillis) {
    this.key = key;
    this.pauseMillis = pauseMillis;
  }

  /// The number of acknowledged increments of all clients so far.
  synchronized long acknowledged() {
    return acknowledged;
  }

  /// Starts the next client, which runs until [#stop()].
  StreamClient start(Endpoints endpoints, Duration timeout) {
    synchronized (this) {
      assertThat(underWay).isZero();
      outcomes.clear();
      stopped = false;
      underWay = UNDER_WAY;
    }
    StreamClient client = new StreamClient(endpoints, timeout);
    for (int i = 0; i < UNDER_WAY; i++) {
      SENDER.execute(() -> next(client));
    }
    return client;
  }

  /// Sends no more increments. Those in flight still get their outcomes.
  synchronized void halt() {
    stopped = true;
  }

  /// Sends no more increments, and returns when each has its outcome.
  synchronized void stop() throws InterruptedException {
    halt();
    while (underWay > 0) {
      wait();
    }
  }

  /// Checks the value after the client has stopped and all nodes agree.
  ///
  /// @param client resolves the unknown outcomes
  synchronized void requireAcknowledged(List<NodeProcess> nodes, ClusterClient client) {
    long last = 0;
    for (Outcome outcome : outcomes) {
      switch (Objects.requireNonNull(outcome)) {
        case Outcome.Done done -> {
          assertThat(applied(done)).as("%s is incremented in order", key).isGreaterThan(last);
          last = Long.parseLong(done.reply());
        }
        case Outcome.NotApplied _ -> {}
        case Outcome.Indeterminate doubt -> Settled.of(doubt, client).ifPresent(this::applied);
      }
    }
    outcomes.clear();
    for (NodeProcess node : nodes) {
      assertThat(Settled.valueOn(node, key))
          .as("on node %s, the value of %s is the number of applied increments", node.id(), key)
          .isEqualTo(String.valueOf(numbers.size()));
    }
    assertThat(numbers.isEmpty() ? 0 : numbers.last()).isEqualTo(numbers.size());
  }

  private long applied(Outcome.Done done) {
    assertThat(done.ok()).as("%s", done).isTrue();
    long number = Long.parseLong(done.reply());
    assertThat(numbers.add(number)).as("only one increment of %s returns %d", key, number).isTrue();
    return number;
  }

  private void next(StreamClient client) {
    int place;
    synchronized (this) {
      if (stopped) {
        underWay--;
        notifyAll();
        return;
      }
      place = outcomes.size();
      outcomes.add(null);
    }
    byte[] command = ("incr " + key).getBytes(StandardCharsets.UTF_8);
    client.submit(command, outcome -> answered(client, place, outcome));
  }

  private void answered(StreamClient client, int place, Outcome outcome) {
    synchronized (this) {
      outcomes.set(place, outcome);
      acknowledged += outcome instanceof Outcome.Done ? 1 : 0;
    }
    var _ = SENDER.schedule(() -> next(client), pauseMillis, TimeUnit.MILLISECONDS);
  }
}
