package io.raftctl.benchmark;

import io.raftctl.client.ClusterException;
import io.raftctl.client.Endpoints;
import io.raftctl.client.Outcome;
import io.raftctl.client.stream.StreamClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Runs a load on a cluster and measures the results.
///
/// ```
/// one write -> every key once (if there are reads) -> warm-up -> measured time -> last answers
/// ```
///
/// The latencies include those of requests in flight at the end of the measured time, so that a
/// stall at the end shows.
public final class LoadRun {
  private LoadRun() {}

  /// Runs the load to its end.
  ///
  /// @param timeout of each request
  /// @param nodesCpu supplies the processor time of all nodes; zero if unknown
  /// @throws ClusterException if the cluster does not accept the first write
  public static LoadResult run(
      Load load, Endpoints endpoints, Duration timeout, Supplier<Duration> nodesCpu)
      throws ClusterException, InterruptedException {
    List<StreamClient> clients = new ArrayList<>();
    try {
      for (int i = 0; i < load.connections(); i++) {
        clients.add(new StreamClient(endpoints, timeout));
      }
      switch (FirstWrite.attempt(clients.getFirst(), new Commands(load, 0).put(0))) {
        case Outcome.Done done when done.ok() -> {}
        case Outcome.Done done ->
            throw ClusterException.negative(
                "the cluster refused a write: " + done.reply(),
                "bench needs a state machine that knows 'put'");
        case Outcome.NotApplied refused -> throw new ClusterException(refused.problem());
        case Outcome.Indeterminate unknown -> throw new ClusterException(unknown.problem());
      }
      return over(load, clients.stream().map(Connection::of).toList(), nodesCpu);
    } finally {
      clients.forEach(StreamClient::close);
    }
  }

  /// Runs the load over existing connections. When this method ends, the clients send no further
  /// requests. Otherwise the connections could not be closed.
  static LoadResult over(Load load, List<Connection> connections, Supplier<Duration> nodesCpu)
      throws InterruptedException {
    LoadProgress progress = new LoadProgress(load.readsPercent() == 0 ? 0 : load.keys());
    try {
      return measure(load, connections, progress, nodesCpu);
    } finally {
      progress.end();
    }
  }

  private static LoadResult measure(
      Load load, List<Connection> connections, LoadProgress progress, Supplier<Duration> nodesCpu)
      throws InterruptedException {
    List<ClosedLoop> loops = new ArrayList<>();
    int count = connections.size();
    for (int i = 0; i < count; i++) {
      int clients = load.clients() / count + (i < load.clients() % count ? 1 : 0);
      Commands commands = new Commands(load, i + 1L);
      loops.add(new ClosedLoop(connections.get(i), commands, progress, clients));
    }
    loops.forEach(ClosedLoop::start);
    progress.awaitFilled();
    Thread.sleep(load.warmUp());
    Duration clientCpu = CpuTime.ofThisProcess();
    Duration cpu = nodesCpu.get();
    long start = System.nanoTime();
    progress.measure();
    Thread.sleep(load.time());
    progress.end();
    Duration measured = Duration.ofNanos(System.nanoTime() - start);
    cpu = nodesCpu.get().minus(cpu);
    clientCpu = CpuTime.ofThisProcess().minus(clientCpu);

    Samples writes = new Samples();
    Samples reads = new Samples();
    long gap = 0;
    for (ClosedLoop loop : loops) {
      loop.awaitEnd();
      writes.add(loop.writes());
      reads.add(loop.reads());
      gap = Math.max(gap, loop.longestGapNanos());
    }
    return new LoadResult(load, measured, writes, reads, Duration.ofNanos(gap), clientCpu, cpu);
  }
}
