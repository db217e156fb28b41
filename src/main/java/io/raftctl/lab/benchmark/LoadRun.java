package io.raftctl.lab.benchmark;

import io.grpc.StatusRuntimeException;
import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.Problem;
import io.raftctl.client.Endpoints;
import io.raftctl.client.Outcome;
import io.raftctl.client.stream.StreamClient;
import io.raftctl.proto.etcd.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs a load on a cluster and measures the results.
///
/// ```
/// one write -> every key once (if there are reads) -> warm-up -> measured time -> last answers
/// ```
///
/// The latencies include those of requests in flight at the end of the measured time, so that a
/// stall at the end shows.
public final class LoadRun {
  private static final Duration LEADER_PAUSE = Duration.ofMillis(100);

  /// Waits for the end of the warm-up, or of the measured time.
  interface Timer {
    void await(Duration time) throws InterruptedException;
  }

  private final Load load;
  private final @Nullable TemporaryCluster own;
  private final LoadProgress progress;
  private final Samples events = new Samples();

  /// The node of `own` that leads at the start.
  private String leader = "";

  /// @param own the cluster, if this process has started it and so knows its processes
  public LoadRun(Load load, @Nullable TemporaryCluster own) {
    this.load = load;
    this.own = own;
    this.progress = new LoadProgress(load.readsPercent() == 0 ? 0 : load.keys());
  }

  /// Runs the load to its end, once.
  ///
  /// @param timeout of each request
  /// @throws ClusterException if the cluster does not accept the first write
  public LoadResult run(Endpoints endpoints, Duration timeout) throws InterruptedException {
    leader = own == null ? "" : own.awaitSettled().id();
    return load.isEtcd() ? runAsEtcd(endpoints, timeout) : runOnStreams(endpoints, timeout);
  }

  private LoadResult runOnStreams(Endpoints endpoints, Duration timeout)
      throws InterruptedException {
    List<StreamClient> clients = new ArrayList<>();
    try {
      for (int i = 0; i < load.connections(); i++) {
        clients.add(new StreamClient(endpoints, timeout));
      }
      List<Connection> connections = clients.stream().map(Connection::of).toList();
      writeOnce(connections.getFirst());
      return over(connections, Thread::sleep);
    } finally {
      clients.forEach(StreamClient::close);
    }
  }

  /// The first connection goes to the leader, and the others to all nodes in turn. That of the
  /// watchers is the last one.
  private LoadResult runAsEtcd(Endpoints endpoints, Duration timeout) throws InterruptedException {
    List<Address> nodes = leaderFirst(endpoints, timeout);
    List<EtcdConnection> all = new ArrayList<>();
    try {
      for (int i = 0; i < load.connections(); i++) {
        Address node = nodes.get(i % nodes.size());
        all.add(new EtcdConnection(node, endpoints.credentials(), load, timeout));
      }
      List<Connection> connections = List.copyOf(all);
      writeOnce(connections.getFirst());
      if (load.watchers() > 0) {
        Address node = nodes.get(all.size() % nodes.size());
        all.add(new EtcdConnection(node, endpoints.credentials(), load, timeout));
        new Watchers(all.getLast(), progress, events).create(load.watchers(), timeout);
      }
      return over(connections, Thread::sleep);
    } finally {
      all.forEach(EtcdConnection::close);
    }
  }

  /// The nodes that know a leader. The leader comes first, if it is among them.
  private List<Address> leaderFirst(Endpoints endpoints, Duration timeout)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeout);
    Problem problem =
        Problem.unavailable("the cluster has no leader", "start a majority of its nodes");
    List<Address> nodes = new ArrayList<>();
    do {
      for (Address node : endpoints.all()) {
        try (EtcdConnection connection =
            new EtcdConnection(node, endpoints.credentials(), load, timeout)) {
          try {
            StatusResponse status = connection.status();
            boolean leads = status.getLeader() == status.getHeader().getMemberId();
            if (status.getLeader() != 0 || !nodes.isEmpty()) {
              nodes.add(leads ? 0 : nodes.size(), node);
            }
          } catch (StatusRuntimeException e) {
            problem = connection.problem(e.getStatus());
          }
        }
      }
      if (!nodes.isEmpty()) {
        return nodes;
      }
      Thread.sleep(LEADER_PAUSE);
    } while (!deadline.isOver());
    throw new ClusterException(problem);
  }

  private void writeOnce(Connection connection) throws InterruptedException {
    switch (FirstWrite.attempt(connection, new Commands(load, 0).put(0))) {
      case Outcome.Done done when done.ok() -> {}
      case Outcome.Done done ->
          throw ClusterException.negative(
              "the cluster refused a write: " + done.reply(),
              "bench needs a state machine that knows 'put'");
      case Outcome.NotApplied refused -> throw new ClusterException(refused.problem());
      case Outcome.Indeterminate unknown ->
          throw load.isEtcd()
              ? ClusterException.indeterminate(unknown.reason(), "try again")
              : new ClusterException(unknown.problem());
    }
  }

  /// Runs the load over existing connections. When this method ends, the clients send no further
  /// requests. Otherwise the connections could not be closed.
  LoadResult over(List<Connection> connections, Timer timer) throws InterruptedException {
    try {
      return measure(connections, timer);
    } finally {
      progress.end();
    }
  }

  private LoadResult measure(List<Connection> connections, Timer timer)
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
    timer.await(load.warmUp());
    Duration clientCpu = CpuTime.ofThisProcess();
    Map<String, Duration> before = own == null ? Map.of() : own.cpuSince(Map.of());
    long start = System.nanoTime();
    progress.measure();
    timer.await(load.time());
    progress.end();
    Duration measured = Duration.ofNanos(System.nanoTime() - start);
    Map<String, Duration> used = own == null ? Map.of() : own.cpuSince(before);
    Duration leaderCpu = used.getOrDefault(leader, Duration.ZERO);
    Duration cpu = used.values().stream().reduce(Duration.ZERO, Duration::plus);
    clientCpu = CpuTime.ofThisProcess().minus(clientCpu);

    List<Long> resident = own == null ? List.of() : own.residentBytes();
    Samples writes = new Samples();
    Samples reads = new Samples();
    long gap = 0;
    for (ClosedLoop loop : loops) {
      loop.awaitEnd();
      writes.add(loop.writes());
      reads.add(loop.reads());
      gap = Math.max(gap, loop.longestGapNanos());
    }
    Duration longestGap = Duration.ofNanos(gap);
    return new LoadResult(
        load, measured, writes, reads, events, longestGap, clientCpu, cpu, leaderCpu, resident);
  }
}
