package io.raftctl.lab.cluster;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.directory.NodeDescription;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// The nodes that `cluster.json` lists, with their processes.
///
/// Several sessions may change the file. A session starts a node only while it has locked the file,
/// and uses the process that another session has started. So a node never has two processes. Any
/// thread may call.
final class ListedNodes {
  private final ClusterDirectory directory;
  private final ClusterRegistry registry;
  private final Function<NodeDescription, NodeProcess> newProcess;
  private volatile List<NodeProcess> nodes; // Never changed, only replaced.
  private ClusterDescription description; // Guarded by this.
  private boolean closed; // Guarded by this.

  /// @param description the content of `cluster.json`
  ListedNodes(
      ClusterDescription description,
      ClusterRegistry registry,
      Function<NodeDescription, NodeProcess> newProcess) {
    this.directory = new ClusterDirectory(description.directory());
    this.registry = registry;
    this.newProcess = newProcess;
    this.description = description;
    this.nodes = description.nodes().stream().map(newProcess).toList();
  }

  synchronized ClusterDescription description() {
    return description.withNodes(nodes.stream().map(NodeProcess::description).toList());
  }

  List<NodeProcess> all() {
    return nodes;
  }

  Optional<NodeProcess> node(String id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
  }

  /// Writes the current processes to `cluster.json`.
  void save() {
    change(saved -> saved);
  }

  /// Changes `cluster.json`, and takes over changes of other processes.
  synchronized void change(UnaryOperator<ClusterDescription> change) {
    if (!closed) {
      adopt(directory.update(saved -> change.apply(withProcesses(saved)), description));
    }
  }

  /// Starts the process of a node. Returns false if it has one.
  boolean start(NodeProcess node) {
    AtomicBoolean started = new AtomicBoolean();
    change(now -> {
      if (node.state() == NodeProcess.State.DOWN) {
        node.start(now);
        started.set(true);
      }
      return withProcesses(now);
    });
    return started.get();
  }

  /// Takes over changes that other sessions have made.
  synchronized void catchUp() {
    try {
      if (!closed) {
        directory.read().ifPresent(saved -> adopt(withProcesses(saved)));
      }
    } catch (ClusterException e) {
      // The next change reports the problem.
    }
  }

  /// From now on, this process neither changes nor reads `cluster.json`.
  synchronized void close() {
    closed = true;
  }

  synchronized boolean isClosed() {
    return closed;
  }

  /// Reserves ports for one more node, under the lock of the registry.
  ///
  /// @param place finds the ports, given all clusters
  NodeProcess enlist(Function<List<ClusterDescription>, NodeDescription> place) {
    NodeDescription added =
        registry.locked(() -> {
          NodeDescription newNode = place.apply(registry.list());
          change(saved -> saved.withFounders().with(newNode));
          return newNode;
        });
    return node(added.id()).orElseThrow(LocalCluster::isEnding);
  }

  /// The description with the current processes of the nodes.
  private ClusterDescription withProcesses(ClusterDescription saved) {
    return saved.withNodes(saved.nodes().stream().map(this::withProcess).toList());
  }

  private NodeDescription withProcess(NodeDescription saved) {
    Optional<NodeProcess> known = node(saved.id());
    known.ifPresent(node -> node.takeOver(saved.process()));
    return known.map(NodeProcess::description).orElse(saved);
  }

  private void adopt(ClusterDescription saved) {
    description = saved;
    nodes =
        saved.nodes().stream()
            .map(node -> node(node.id()).orElseGet(() -> newProcess.apply(node)))
            .toList();
  }
}
