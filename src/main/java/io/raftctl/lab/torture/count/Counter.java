package io.raftctl.lab.torture.count;

import io.raftctl.client.Outcome;
import io.raftctl.client.stream.StreamClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client that counts a key of its own up by one, with many commands in flight.
///
/// Each reply must be a new number. After a lost command, a number occurs twice or the final value
/// is too small. A command that is applied twice takes two numbers, and a reordered command gets a
/// number that is too small.
final class Counter implements AutoCloseable {
  /// The most commands in flight. It limits the commands that wait while the cluster is not
  /// available.
  private static final int UNDER_WAY_MAX = 64;

  private final String key;
  private final StreamClient client;

  /// The outcomes of all commands in the order of their submission; null while a command is in
  /// flight. Guarded by this.
  private final List<@Nullable Outcome> outcomes = new ArrayList<>();

  private int underWay; // Guarded by this.

  Counter(String key, StreamClient client) {
    this.key = key;
    this.client = client;
  }

  String key() {
    return key;
  }

  /// Sends the next command, unless too many are in flight.
  ///
  /// @param onAcknowledged receives the reply, if there is one. It must not block
  void count(Consumer<Outcome.Done> onAcknowledged) {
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

    client.submit(command, outcome -> answered(place, outcome, onAcknowledged));
  }

  private void answered(int place, Outcome outcome, Consumer<Outcome.Done> onAcknowledged) {
    synchronized (this) {
      outcomes.set(place, outcome);
      underWay--;
      notifyAll();
    }
    if (outcome instanceof Outcome.Done done) {
      onAcknowledged.accept(done);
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
