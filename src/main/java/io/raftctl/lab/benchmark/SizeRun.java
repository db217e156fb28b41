package io.raftctl.lab.benchmark;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Problem;
import io.raftctl.client.Outcome;
import io.raftctl.client.stream.StreamClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.function.IntUnaryOperator;

/// Measures the memory of nodes with much data, and the time of their restart.
public final class SizeRun {
  /// The writes in progress have about this size.
  private static final int UNANSWERED_BYTES = 1 << 20;

  private static final int UNANSWERED_MAX = 256;

  /// A restart with many keys takes long.
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final Load load;
  private final Commands commands;

  /// @param dataBytes the size of all values
  /// @param residentBytes of each node after the writes; empty on a system other than Linux
  /// @param restarts the times from the start of the stopped nodes to the first read
  public record Result(long dataBytes, List<Long> residentBytes, List<Duration> restarts) {}

  /// @param load only its keys and sizes count
  public SizeRun(Load load) {
    this.load = load;
    this.commands = new Commands(load, 1);
  }

  /// Writes each key, overwrites as many random keys, and restarts all nodes `runs` times.
  public Result run(ClusterLauncher clusters, int runs) throws InterruptedException {
    try (TemporaryCluster own = clusters.start()) {
      try (StreamClient client = new StreamClient(own.endpoints(), TIMEOUT)) {
        write(client, number -> number);
        write(client, _ -> commands.drawKey());
      }
      List<Long> resident = own.residentBytes();
      List<Duration> restarts = new ArrayList<>();
      for (int run = 0; run < runs; run++) {
        restarts.add(restart(own));
      }
      return new Result((long) load.keys() * load.valueBytes(), resident, restarts);
    }
  }

  private void write(StreamClient client, IntUnaryOperator key) throws InterruptedException {
    int width = Math.clamp(UNANSWERED_BYTES / load.valueBytes(), 1, UNANSWERED_MAX);
    Semaphore free = new Semaphore(width);
    Queue<Outcome> failures = new ConcurrentLinkedQueue<>();
    for (int number = 0; number < load.keys() && failures.isEmpty(); number++) {
      free.acquire();
      client.submit(
          commands.put(key.applyAsInt(number)),
          outcome -> {
            if (!(outcome instanceof Outcome.Done)) {
              failures.add(outcome);
            }
            free.release();
          });
    }
    free.acquire(width);
    failures.forEach(SizeRun::requireDone);
  }

  private Duration restart(TemporaryCluster own) throws InterruptedException {
    own.cluster().nodes().forEach(own.cluster()::stop);
    long start = System.nanoTime();
    own.cluster().nodes().forEach(own.cluster()::start);
    try (StreamClient client = new StreamClient(own.endpoints(), TIMEOUT)) {
      BlockingQueue<Outcome> read = new ArrayBlockingQueue<>(1);
      client.read(commands.get(0), read::add);
      requireDone(read.take());
      return Duration.ofNanos(System.nanoTime() - start);
    }
  }

  private static void requireDone(Outcome outcome) {
    if (outcome instanceof Outcome.NotApplied(_, Problem problem)) {
      throw new ClusterException(problem);
    }
    if (!(outcome instanceof Outcome.Done)) {
      throw ClusterException.unavailable(
          "a request of the benchmark got no answer", "try again with fewer keys");
    }
  }
}
