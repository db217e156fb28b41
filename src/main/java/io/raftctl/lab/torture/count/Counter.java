package io.raftctl.lab.torture.count;

import io.raftctl.client.Outcome;
import io.raftctl.client.stream.StreamClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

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

  /// In the order of the commands. Only one thread at a time counts or finishes.
  private final List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();

  private final Semaphore room = new Semaphore(UNDER_WAY_MAX);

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
    if (!room.tryAcquire()) {
      return;
    }
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    outcomes.add(answer);
    client.submit(
        ("incr " + key).getBytes(StandardCharsets.UTF_8),
        outcome -> {
          answer.complete(outcome);
          room.release();
          if (outcome instanceof Outcome.Done done) {
            onAcknowledged.accept(done);
          }
        });
  }

  /// Waits until no command is in flight, and returns all outcomes in the order of submission. The
  /// timeouts of the commands bound the wait.
  List<Outcome> finish() throws InterruptedException {
    room.acquire(UNDER_WAY_MAX);
    return outcomes.stream().map(CompletableFuture::join).toList();
  }

  @Override
  public void close() {
    client.close();
  }
}
