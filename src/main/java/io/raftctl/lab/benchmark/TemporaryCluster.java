package io.raftctl.lab.benchmark;

import io.raftctl.api.ClusterException;
import io.raftctl.api.status.Observation;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.NodeProcess;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.system.process.ProcessIdentity;
import io.raftctl.system.process.ProcessTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A cluster that is deleted when it is closed, or when this process ends.
public final class TemporaryCluster implements AutoCloseable {
  private static final Duration SETTLED_TIMEOUT = Duration.ofSeconds(30);

  private final LocalCluster cluster;

  public TemporaryCluster(LocalCluster cluster) {
    this.cluster = cluster;
  }

  public LocalCluster cluster() {
    return cluster;
  }

  public Endpoints endpoints() {
    return cluster.endpoints("bench");
  }

  /// The processor time of each node by node id, less that of an earlier result.
  Map<String, Duration> cpuSince(Map<String, Duration> earlier) {
    Map<String, Duration> cpu = new TreeMap<>();
    for (NodeDescription node : cluster.description().nodes()) {
      ProcessIdentity process = node.process();
      if (process != null) {
        Duration before = earlier.getOrDefault(node.id(), Duration.ZERO);
        cpu.put(node.id(), CpuTime.of(process.pid()).minus(before));
      }
    }
    return cpu;
  }

  /// The resident memory of each node; empty on a system other than Linux.
  List<Long> residentBytes() {
    return cluster.description().nodes().stream()
        .flatMap(node -> Stream.ofNullable(node.process()))
        .flatMap(process -> ProcessTable.residentBytes(process.pid()).stream().boxed())
        .toList();
  }

  /// Waits until all nodes follow one leader and have all its entries.
  public NodeProcess awaitSettled() {
    List<String> nodes = cluster.ids();
    Observation view = cluster.await(it -> it.converged(nodes), SETTLED_TIMEOUT);
    String hint = "try again on a machine with less load";
    return view.leader()
        .flatMap(leader -> cluster.node(leader.id()))
        .orElseThrow(() -> ClusterException.unavailable("the cluster has no leader", hint));
  }

  /// Ends the nodes and deletes their data, also after an interrupt.
  @Override
  public void close() {
    boolean interrupted = Thread.interrupted();
    try {
      cluster.close();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
