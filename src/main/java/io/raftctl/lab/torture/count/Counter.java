package io.raftctl.lab.torture.count;

import io.raftctl.client.Outcome;
import io.raftctl.client.stream.StreamClient;
import io.raftctl.lab.torture.chart.RunClock;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A client that counts a key of its own up by one, with many commands in flight.
///
/// Each reply must be a new number. After a lost command, a number occurs twice or the final value
/// is too small. A command that is applied twice takes two numbers, and a reordered command gets a
/// number that is too small.
public final class Counter implements AutoCloseable {
  /// The most commands in flight. It limits the commands that wait while the cluster is not
  /// available.
  private static final int UNDER_WAY_MAX = 64;

  private final String key;
  private final StreamClient client;
  private final RunClock clock;
  private final OnAcknowledged onAcknowledged;

  /// The outcomes of all commands in the order of their submission; null while a command is in
  /// flight. Guarded by this.
  private final List<@Nullable Outcome> outcomes = new ArrayList<>();

  private int underWay; // Guarded by this.

  /// Receives each acknowledged command. It must not block.
  interface OnAcknowledged {
    /// @param call when the command was submitted, by the run's clock
    void acknowledged(long call, Outcome.Done done);
  }

  Counter(String key, StreamClient client, RunClock clock, OnAcknowledged onAcknowledged) {
    this.key = key;
    this.client = client;
    this.clock = clock;
    this.onAcknowledged = onAcknowledged;
  }

  String key() {
    return key;
  }

  /// Sends the next command, unless too many are in flight.
  void count() {
    int place;
    synchronized (this) {
      if (underWay == UNDER_WAY_MAX) {
        return;
      }
      underWay++;
      place = outcomes.size();
      outcomes.add(null);
    }
    byte[] command = ("incr " + key).getBytes(StandardCharsets.UTF_8);
    long call = clock.now();
    client.submit(command, outcome -> answered(place, call, outcome));
  }

  private void answered(int place, long call, Outcome outcome) {
    synchronized (this) {
      outcomes.set(place, outcome);
      underWay--;
      notifyAll();
    }
    if (outcome instanceof Outcome.Done done) {
      onAcknowledged.acknowledged(call, done);
    }
  }

  /// Waits until no command is in flight, and returns all outcomes in the order of submission. The
  /// timeouts of the commands bound the wait.
  synchronized List<Outcome> finish() throws InterruptedException {
    while (underWay > 0) {
      wait();
    }
    return outcomes.stream().map(Objects::requireNonNull).toList();
  }

  @Override
  public void close() {
    client.close();
  }
}
