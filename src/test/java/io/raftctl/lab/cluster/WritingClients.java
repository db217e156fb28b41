package io.raftctl.lab.cluster;

import io.raftctl.client.Endpoints;
import io.raftctl.client.Outcome;
import io.raftctl.client.stream.StreamClient;
import io.raftctl.testing.Depth;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Clients that each put one key after the other, and record every outcome. They pause between
/// commands, except at full depth, because a constant load keeps all processors busy.
final class WritingClients implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Executor AFTER_A_PAUSE =
      CompletableFuture.delayedExecutor(Depth.count(50, 0), TimeUnit.MILLISECONDS);

  private final StreamClient client;
  private final String name = Long.toHexString(System.nanoTime());
  private final AtomicLong sequence = new AtomicLong();
  private final Map<String, Long> done = new ConcurrentHashMap<>();
  private final ConcurrentLinkedQueue<String> notApplied = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<String> unknown = new ConcurrentLinkedQueue<>();
  private volatile boolean stopped;

  WritingClients(Endpoints endpoints, int clients) {
    client = new StreamClient(endpoints, TIMEOUT);
    for (int i = 0; i < clients; i++) {
      next();
    }
  }

  long acknowledged() {
    return done.size();
  }

  /// Ends the clients, and returns the recorded outcomes.
  WriteOutcomes stop() {
    close();
    return new WriteOutcomes(Map.copyOf(done), List.copyOf(notApplied), List.copyOf(unknown));
  }

  @Override
  public void close() {
    stopped = true;
    client.close();
  }

  private void next() {
    String command = "put " + name + "-" + sequence.incrementAndGet() + " x";
    client.submit(command.getBytes(StandardCharsets.UTF_8), outcome -> answered(command, outcome));
  }

  private void answered(String command, Outcome outcome) {
    switch (outcome) {
      case Outcome.Done ok -> done.put(command, ok.index());
      case Outcome.NotApplied _ -> notApplied.add(command);
      case Outcome.Indeterminate _ -> unknown.add(command);
    }
    AFTER_A_PAUSE.execute(() -> {
      if (!stopped) {
        next();
      }
    });
  }
}
