package io.raftctl.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.status.NodeReport;
import io.raftctl.api.status.Observation;
import io.raftctl.client.AdminClient;
import io.raftctl.client.ClientSession;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.LogEntry;
import io.raftctl.testing.Await;
import io.raftctl.testing.Depth;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.LongRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Real processes are killed and partitioned under load. Afterwards all nodes have the same log,
/// which contains all acknowledged writes.
@Timeout(300)
@EndToEnd
class CrashEndToEndTest {

  private static final int KILLS = Depth.count(2, 4);
  private static final Duration WAIT = Duration.ofSeconds(30);

  @TempDir private Path folder;
  private LocalCluster cluster;

  private void start(int nodes) throws Exception {
    cluster = JarNodeProgram.start(folder, nodes);
    awaitLeader();
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void killsLoseNoAcknowledgedWrite() throws Exception {
    start(Depth.count(3, 5));
    WriteOutcomes writes;
    try (WritingClients load = new WritingClients(endpoints(cluster.nodes()), 16)) {
      for (int kill = 1; kill <= KILLS; kill++) {
        NodeProcess leader = awaitLeader();
        assertThat(cluster.kill(leader)).isTrue();
        long before = load.acknowledged();
        Await.until(
            "writes are acknowledged after kill " + kill + " of the leader " + leader.id(),
            () -> load.acknowledged() > before + 10);
        cluster.start(leader);
      }
      for (NodeProcess node : cluster.nodes()) {
        cluster.kill(node);
      }
      writes = load.stop();
    }
    for (NodeProcess node : cluster.nodes()) {
      cluster.start(node);
    }
    assertThat(writes.done()).hasSizeGreaterThan(10 * KILLS);
    requireAcknowledged(writes, logsOfAllNodes());
  }

  @Test
  @LongRun
  void isolatedLeaderAcknowledgesNothing() throws Exception {
    start(5);
    WriteOutcomes cutOff;
    WriteOutcomes connected;
    long committedAtTheCut;
    NodeProcess leader = awaitLeader();
    List<NodeProcess> others = cluster.nodes().stream().filter(n -> n != leader).toList();
    List<NodeProcess> minority = List.of(leader, others.getFirst());
    List<NodeProcess> majority = others.subList(1, others.size());
    try (WritingClients lost = new WritingClients(endpoints(minority), 4)) {
      Await.until("the leader accepts writes", () -> lost.acknowledged() > 10);
      cutOffAsLeader(leader, List.of(ids(minority), ids(majority)));
      committedAtTheCut = report(leader).commitIndex();
      try (WritingClients served = new WritingClients(endpoints(majority), 4)) {
        Await.until("the majority accepts writes", () -> served.acknowledged() > 100);
        connected = served.stop();
      }
      cutOff = lost.stop();
    }
    assertThat(cutOff.done().values()).allMatch(index -> index <= committedAtTheCut);
    assertThat(cutOff.unknown()).isNotEmpty();

    cluster.links().heal();
    Map<String, List<LogEntry>> logs = logsOfAllNodes();
    requireAcknowledged(connected, logs);
    requireAcknowledged(cutOff, logs);
  }

  /// Cuts the links until `leader` is isolated as the leader and has commands that it cannot
  /// commit. On a busy machine, another node may lead by the time of the cut. Then `leader` gets
  /// the leadership back, and the links are cut again.
  private void cutOffAsLeader(NodeProcess leader, List<List<String>> sides) throws Exception {
    while (true) {
      cluster.links().partition(sides, null);
      Await.until(
          "commands are stuck, or another node leads",
          () -> holdsUncommitted(report(leader)) || !report(leader).leads());
      NodeReport cut = report(leader);
      if (cut.leads() && holdsUncommitted(cut)) {
        return;
      }
      cluster.links().heal();
      awaitLeader();
      ClusterClient client =
          new ClusterClient(endpoints(cluster.nodes()), WAIT, new ClientSession());
      try {
        new AdminClient(client).transfer(leader.id());
      } catch (ClusterException e) {
        // The next round finds out which node leads.
      }
    }
  }

  private static boolean holdsUncommitted(NodeReport report) {
    return report.lastIndex() > report.commitIndex();
  }

  private NodeReport report(NodeProcess node) {
    return cluster.observe().node(node.id()).orElseThrow();
  }

  private NodeProcess awaitLeader() throws Exception {
    Observation view = cluster.await(seen -> seen.leader().isPresent(), WAIT);
    String id = view.leader().orElseThrow().id();
    return cluster.node(id).orElseThrow();
  }

  private Map<String, List<LogEntry>> logsOfAllNodes() throws Exception {
    Observation view = cluster.await(seen -> seen.converged(cluster.ids()), WAIT);
    assertThat(view.converged(cluster.ids())).as("converged: %s", view).isTrue();
    Map<String, List<LogEntry>> logs = new TreeMap<>();
    for (NodeProcess node : cluster.nodes()) {
      logs.put(node.id(), log(node, view.answers().getFirst().commitIndex()));
    }
    return logs;
  }

  private static List<LogEntry> log(NodeProcess node, long upTo) {
    Endpoints endpoints = Endpoints.parse(node.address(), "the test");
    ClusterClient client = new ClusterClient(endpoints, WAIT, new ClientSession());
    Address endpoint = endpoints.all().getFirst();
    List<LogEntry> log = new ArrayList<>();
    while (log.size() < upTo) {
      List<LogEntry> more = new AdminClient(client).log(endpoint, log.size() + 1L);
      assertThat(more).as("entries after %d", log.size()).isNotEmpty();
      log.addAll(more);
    }
    return log.subList(0, (int) upTo);
  }

  /// All nodes have the same log. Each acknowledged command is at the index in its answer, and
  /// perhaps again at a later index, because it was retried. Commands that were refused are not
  /// applied.
  private void requireAcknowledged(WriteOutcomes writes, Map<String, List<LogEntry>> logs) {
    Map<String, List<Long>> places = new TreeMap<>();
    List<String> first = null;
    for (List<LogEntry> log : logs.values()) {
      List<String> lines = new ArrayList<>();
      for (int i = 0; i < log.size(); i++) {
        LogEntry entry = log.get(i);
        assertThat(entry.index()).isEqualTo(i + 1L);
        lines.add(entry.term() + " " + entry.kind() + " " + entry.text());
      }
      if (first == null) {
        first = lines;
        log.stream()
            .filter(entry -> entry.kind().equals(LogEntry.COMMAND))
            .forEach(entry ->
                places.computeIfAbsent(entry.text(), key -> new ArrayList<>()).add(entry.index()));
      }
      assertThat(lines).isEqualTo(first);
    }
    writes.done().forEach((command, index) -> assertThat(places.get(command)).contains(index));
    SortedSet<String> applied = appliedCommands();
    assertThat(writes.lostFrom(applied)).isEmpty();
    assertThat(writes.notApplied()).noneMatch(applied::contains);
  }

  /// The applied commands, found by their keys: each command writes a different key.
  private SortedSet<String> appliedCommands() {
    ClusterClient client = new ClusterClient(endpoints(cluster.nodes()), WAIT, new ClientSession());
    return client
        .read("keys")
        .reply()
        .lines()
        .map(key -> "put " + key + " x")
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Endpoints endpoints(List<NodeProcess> nodes) {
    return Endpoints.parse(
        String.join(",", nodes.stream().map(NodeProcess::address).toList()), "the test");
  }

  private static List<String> ids(List<NodeProcess> nodes) {
    return nodes.stream().map(NodeProcess::id).toList();
  }
}
