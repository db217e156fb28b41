package io.raftctl.cluster;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.client.ClusterException;
import io.raftctl.cluster.observed.NodeProbe;
import io.raftctl.cluster.observed.Parallel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/// Cuts and heals links between the nodes of a local cluster.
///
/// Each direction of a link is cut at its sender. A paused node cuts and heals its links when it is
/// resumed. A node that is down is skipped, because a start heals the links that were cut there.
public final class ClusterLinks {
  private static final NodeProbe PROBE = new NodeProbe(Duration.ofSeconds(2));
  private static final String REPEAT = "repeat the command, or heal all links";

  private final LocalCluster cluster;

  ClusterLinks(LocalCluster cluster) {
    this.cluster = cluster;
  }

  /// Cuts all links between nodes of different groups, and heals all others. A link that is cut
  /// before and afterwards stays cut meanwhile.
  ///
  /// @param groups all nodes, each in one group
  public void partition(List<? extends List<String>> groups) throws ClusterException {
    Changes changes = new Changes();
    for (List<String> group : groups) {
      changes.cut(group, outside(group, groups));
    }
    for (List<String> group : groups) {
      for (String sender : group) {
        NodeProcess node = cluster.node(sender).orElseThrow();
        changes.make(node, () -> healAmong(group, node, outside(group, groups)));
      }
    }
  }

  private static List<String> outside(List<String> group, List<? extends List<String>> groups) {
    List<String> others = new ArrayList<>();
    groups.stream().filter(other -> !other.equals(group)).forEach(others::addAll);
    return others;
  }

  /// Heals the links from a node to the others of its group.
  ///
  /// @param others the nodes to which the links stay cut
  private static void healAmong(List<String> group, NodeProcess node, List<String> others)
      throws ClusterException {
    boolean blocked = false;
    for (String receiver : group) {
      if (!receiver.equals(node.id())) {
        blocked |= PROBE.unblock(node.address(), node.id(), receiver).blocked();
      }
    }
    if (blocked) {
      PROBE.unblock(node.address()); // This also heals the links that are to stay cut.
      for (String receiver : others) {
        PROBE.block(node.address(), node.id(), receiver);
      }
    }
  }

  /// Cuts the links from each sender to each receiver, in this direction only.
  public void cut(List<String> from, List<String> to) throws ClusterException {
    new Changes().cut(from, to);
  }

  /// Cuts the link between two nodes.
  public void cutBothWays(String one, String other) throws ClusterException {
    Changes changes = new Changes();
    changes.cut(List.of(one), List.of(other));
    changes.cut(List.of(other), List.of(one));
  }

  /// Heals all links.
  public void heal() throws ClusterException {
    Changes changes = new Changes();
    for (NodeProcess node : cluster.nodes()) {
      changes.make(node, () -> PROBE.unblock(node.address()));
    }
  }

  /// Cuts and heals the links of paused nodes that another session has resumed.
  void catchUp() {
    for (NodeProcess node : cluster.nodes()) {
      try {
        node.sendDelayed();
      } catch (ClusterException e) {
        // If the node does not answer, the next change of its links reports that.
      }
    }
  }

  /// The number of messages that the running nodes have dropped because of a cut link.
  public long dropped() {
    List<Callable<Long>> questions = new ArrayList<>();
    for (NodeProcess node : cluster.nodes()) {
      if (node.state() == NodeProcess.State.RUNNING) {
        questions.add(() -> PROBE.droppedByFault(node.address()).orElse(0));
      }
    }
    return Parallel.run(questions).stream().mapToLong(Long::longValue).sum();
  }

  /// The changes that belong together. The first failure ends them.
  private final class Changes {
    /// Whether a node has changed its links, or will do so when it is resumed.
    private boolean begun;

    void cut(List<String> from, List<String> to) throws ClusterException {
      for (String sender : from) {
        NodeProcess node = cluster.node(sender).orElseThrow();
        for (String receiver : to) {
          make(node, () -> PROBE.block(node.address(), sender, receiver));
        }
      }
    }

    void make(NodeProcess node, NodeProcess.Request request) throws ClusterException {
      try {
        node.request(() -> send(node, request));
      } catch (ClusterException e) {
        throw begun
            ? ClusterException.indeterminate(
                e.getMessage() + ", and other links were changed", REPEAT)
            : e;
      }
      begun |= node.state() != NodeProcess.State.DOWN;
    }
  }

  private static void send(NodeProcess node, NodeProcess.Request request) throws ClusterException {
    try {
      request.send();
    } catch (ClusterException e) {
      throw e.problem().code() == ErrorCode.INDETERMINATE
          ? ClusterException.indeterminate(
              "the links of node " + node.id() + " may have changed: " + e.getMessage(), REPEAT)
          : new ClusterException(
              new Problem(
                  e.problem().code(),
                  "cannot change the links of node " + node.id() + ": " + e.getMessage(),
                  e.problem().hint()));
    }
  }
}
