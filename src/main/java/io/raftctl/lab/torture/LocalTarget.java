package io.raftctl.lab.torture;

import io.raftctl.api.status.Observation;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.torture.nemesis.Gate;
import io.raftctl.lab.torture.nemesis.Nemesis;
import io.raftctl.lab.torture.nemesis.ProcessNemesis;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// A cluster on this machine, whose processes can be killed and started.
abstract class LocalTarget implements Target {
  final LocalCluster cluster;
  final Gate gate = new Gate();
  private final String prefix;

  LocalTarget(LocalCluster cluster, String prefix) {
    this.cluster = cluster;
    this.prefix = prefix;
  }

  @Override
  public SortedMap<String, String> nodes() {
    SortedMap<String, String> nodes = new TreeMap<>();
    cluster.nodes().forEach(node -> nodes.put(node.id(), node.address()));
    return nodes;
  }

  @Override
  public Endpoints endpoints() {
    return cluster.endpoints("torture");
  }

  @Override
  public String prefix() {
    return prefix;
  }

  @Override
  public Nemesis nemesis(Random random) {
    return new ProcessNemesis(
        cluster, endpoints(), prefix, gate, random, Nemesis.RECOVERY_TIME_MAX);
  }

  @Override
  public Observation observe() {
    return cluster.observe();
  }

  /// Only this run uses the cluster, so all logs must become equal.
  @Override
  public boolean awaitAgreement(Duration atMost, BooleanSupplier over) {
    List<String> nodes = cluster.ids();
    return cluster
        .await(view -> view.converged(nodes) || over.getAsBoolean(), atMost)
        .converged(nodes);
  }

  @Override
  public void onUnexpectedEnd(Consumer<String> listener) {
    cluster.onUnexpectedEndOfNode((node, code) -> {
      String how = code.isPresent() ? " with exit code " + code.getAsInt() : "";
      listener.accept("node " + node.id() + " ended by itself" + how);
    });
  }

  @Override
  public Evidence keep() {
    Path directory = cluster.description().directory();
    return new Evidence(directory, "data and logs are in " + directory);
  }
}
