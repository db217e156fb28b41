package io.raftctl.lab.torture.nemesis;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.FileErrors;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.NodeProcess;
import io.raftctl.lab.cluster.observed.NodeProbe;
import io.raftctl.lab.cluster.process.Polling;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/// Injects disk faults that need a restart of the node: failed syncs and flipped bits.
final class DiskNemesis {
  private static final Duration FAILURE_TIME_MAX = Duration.ofSeconds(10);
  private static final int SYNCS_MAX = 50;
  private static final int FLIPS_MAX = 8;

  private final LocalCluster cluster;
  private final TargetNodes targets;
  private final Gate gate;
  private final Random random;

  DiskNemesis(LocalCluster cluster, TargetNodes targets, Gate gate, Random random) {
    this.cluster = cluster;
    this.targets = targets;
    this.gate = gate;
    this.random = random;
  }

  /// Fails a sync of some nodes, which ends their processes. A node that syncs too seldom keeps
  /// running.
  Injection fail() throws InterruptedException {
    List<String> ids = targets.minority();
    List<NodeProcess> those = ids.stream().map(it -> cluster.node(it).orElseThrow()).toList();
    for (NodeProcess node : those) {
      node.expectEnd();
      int at = 1 + random.nextInt(SYNCS_MAX);
      gate.pass(() -> Repeater.USUAL.send(() -> failSync(node, at)));
    }
    targets.waitRandomTime();
    var _ =
        Polling.until(
            FAILURE_TIME_MAX,
            () -> those.stream().allMatch(it -> it.state() == NodeProcess.State.DOWN));
    int failed = 0;
    for (NodeProcess node : those) {
      await(
          "node " + node.id() + " neither answered nor ended",
          () -> node.state() == NodeProcess.State.DOWN || healsWithoutFailure(node));
      if (node.state() == NodeProcess.State.DOWN) {
        failed++;
        cluster.start(node);
      } else {
        node.reportEnd();
      }
    }
    return new Injection("failed a sync of " + TargetNodes.names(ids), failed);
  }

  /// The sync may fail before the node answers. The node is then down, and needs no other request.
  private static void failSync(NodeProcess node, int at) {
    if (node.state() != NodeProcess.State.DOWN) {
      node.machine().failSync(at);
    }
  }

  /// Ends the fault. Returns false if the node does not answer, or if a sync has failed that must
  /// end it.
  private static boolean healsWithoutFailure(NodeProcess node) {
    return node.machine().heal()
        && node.machine()
            .effects()
            .map(it -> it.syncsFailed() <= failedSnapshots(node.description().log()))
            .orElse(false);
  }

  /// The number of snapshots that a node has given up since its last start because of a requested
  /// failure. A node survives that, because it writes the snapshot anew.
  static long failedSnapshots(Path log) {
    try {
      return Files.readAllLines(log, StandardCharsets.ISO_8859_1).reversed().stream()
          .takeWhile(line -> !line.contains(" serves "))
          .filter(
              line -> line.matches(".*: cannot (write|store) \\w+ snapshot .*Input/output error.*"))
          .count();
    } catch (IOException e) {
      return 0;
    }
  }

  /// Flips bits in the files of one node, and waits until the node has restored them from the
  /// others. Only one node is damaged at a time, so that no entry loses its last intact copy.
  Injection rot() throws InterruptedException {
    NodeProcess node = cluster.node(targets.minority().getFirst()).orElseThrow();
    int flipped = gate.count(() -> stopAndFlip(node));
    cluster.start(node);
    NodeProbe probe = NodeProbe.far(cluster.credentials());
    await(
        "node " + node.id() + " did not restore its corrupt files",
        () ->
            probe
                .status(node.address())
                .filter(it -> it.details().storage().damage().isEmpty())
                .isPresent());
    return new Injection("flipped bits of stopped " + node.id(), flipped);
  }

  private int stopAndFlip(NodeProcess node) {
    cluster.stop(node, Nemesis.RECOVERY_TIME_MAX);
    int flips = 1 + random.nextInt(FLIPS_MAX);
    try {
      return BitFlips.flip(node.description().data(), flips, random);
    } catch (IOException e) {
      throw FileErrors.failed("cannot flip bits of node " + node.id(), e);
    }
  }

  private static void await(String otherwise, BooleanSupplier condition)
      throws InterruptedException {
    if (!Polling.until(Nemesis.RECOVERY_TIME_MAX, condition)) {
      throw ClusterException.negative(
          "within " + Nemesis.RECOVERY_TIME_MAX.toSeconds() + "s " + otherwise, "");
    }
  }
}
