package io.raftctl.lab.benchmark;

import io.raftctl.client.stream.StreamClient;
import io.raftctl.lab.cluster.NodeProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Measurements that start clusters of their own.
public final class ClusterTimes {
  /// How long the JVM takes to compile the code for heartbeats, at 13 heartbeats a second.
  public static final Duration SETTLE = Duration.ofSeconds(60);

  private static final Duration FAILOVER_REQUEST_TIMEOUT = Duration.ofSeconds(5);

  /// @param cpuPercent of one processor
  public record NodeCost(String id, boolean leads, double cpuPercent) {}

  private final ClusterLauncher clusters;

  public ClusterTimes(ClusterLauncher clusters) {
    this.clusters = clusters;
  }

  /// Measures the time from the start of a new cluster to its first accepted write, `runs` times.
  public List<Duration> start(int runs) throws InterruptedException {
    List<Duration> times = new ArrayList<>();
    for (int run = 0; run < runs; run++) {
      long start = System.nanoTime();
      try (TemporaryCluster cluster = clusters.start();
          StreamClient client = new StreamClient(cluster.endpoints(), FirstWrite.TIMEOUT)) {
        FirstWrite.awaitAccepted(client);
        times.add(Duration.ofNanos(System.nanoTime() - start));
      }
    }
    return times;
  }

  /// Measures how long writes fail after the leader has been killed. Kills the leader `runs` times,
  /// and restarts it after each time.
  ///
  /// The client knows the old leader, so the time includes its search for the new one, as for any
  /// user of the cluster.
  public List<Duration> failover(int runs) throws InterruptedException {
    List<Duration> times = new ArrayList<>();
    try (TemporaryCluster own = clusters.start();
        StreamClient client = new StreamClient(own.endpoints(), FAILOVER_REQUEST_TIMEOUT)) {
      for (int run = 0; run < runs; run++) {
        FirstWrite.awaitAccepted(client);
        NodeProcess leader = own.awaitSettled();
        long start = System.nanoTime();
        own.cluster().kill(leader);
        FirstWrite.awaitAccepted(client);
        times.add(Duration.ofNanos(System.nanoTime() - start));
        own.cluster().start(leader);
      }
    }
    return times;
  }

  /// Measures the processor time of an unused cluster: heartbeats, ticks, and threads of the JVM.
  ///
  /// @param settle how long the nodes run before the measurement
  public List<NodeCost> idle(Duration settle, Duration time) throws InterruptedException {
    try (TemporaryCluster cluster = clusters.start()) {
      FirstWrite.awaitAccepted(cluster.endpoints());
      String leader = cluster.awaitSettled().id();
      Thread.sleep(settle);
      Map<String, Duration> before = cluster.cpuSince(Map.of());
      long start = System.nanoTime();
      Thread.sleep(time);
      Map<String, Duration> used = cluster.cpuSince(before);
      double nanos = System.nanoTime() - start;

      List<NodeCost> nodes = new ArrayList<>();
      used.forEach(
          (id, cpu) -> nodes.add(new NodeCost(id, id.equals(leader), 100 * cpu.toNanos() / nanos)));
      return nodes;
    }
  }
}
