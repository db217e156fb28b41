package io.raftctl.lab.torture;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.NodeProcess;
import io.raftctl.lab.torture.nemesis.Repeater;

/// A local cluster that already runs and keeps running. At the end all nodes are started, and
/// [Cleanup] heals the faults and deletes the keys of the run.
public final class ExistingCluster extends LocalTarget {
  /// A failure at the shutdown of this process is not reported, because 'raftctl local-cluster
  /// attach' shows stopped nodes.
  private final Cleanup cleanup = new Cleanup(this::heal, _ -> {});

  private final Repeater repeater;

  /// @param cluster a detached cluster
  /// @param run makes the keys of this run unique
  /// @param repeater for the request to heal all links
  public ExistingCluster(LocalCluster cluster, String run, Repeater repeater) {
    super(cluster, "torture-" + run + "-");
    this.repeater = repeater;
    cleanup.prepare();
  }

  @Override
  public Evidence keep() {
    cleanup.keepKeys();
    return super.keep();
  }

  @Override
  public boolean ending() {
    return cleanup.ending();
  }

  @Override
  public void close() {
    cleanup.finish(this::endpoints, prefix());
  }

  /// Restores all nodes and links. If a node cannot be restored, the others still are.
  private void heal() {
    gate.close();
    ClusterException failure = null;
    for (NodeProcess node : cluster.nodes()) {
      try {
        restore(node);
      } catch (ClusterException e) {
        failure = e.is(ErrorCode.INDETERMINATE) ? unhealed("faults", e) : e;
      }
    }
    try {
      repeater.send(cluster.links()::heal);
    } catch (ClusterException e) {
      throw unhealed("cut links", e);
    }
    if (failure != null) {
      throw failure;
    }
  }

  /// No command of the user has an unknown outcome, so the code is never [ErrorCode#INDETERMINATE].
  private ClusterException unhealed(String what, ClusterException cause) {
    return ClusterException.unavailable(
        "the cluster may still have " + what + ": " + cause.getMessage(),
        "run 'heal' in 'raftctl local-cluster attach " + cluster.description().name() + "'");
  }

  private void restore(NodeProcess node) {
    if (node.state() == NodeProcess.State.PAUSED) {
      node.resume();
    }
    if (node.state() == NodeProcess.State.DOWN) {
      cluster.start(node);
    }
    node.machine().heal();
  }
}
