package io.raftctl.junit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The nodes of a cluster that was started, and their folder.
final class StartedNodes {
  /// Another program may take a port before the node listens on it.
  private static final int PORT_ATTEMPTS = 3;

  private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);

  private final RaftctlCommand program;
  private final TestFolder folder;
  private final List<RaftctlNode> nodes;

  /// The sides of the partition. Without one, all nodes are on one side. Guarded by this.
  private List<Collection<RaftctlNode>> sides;

  private StartedNodes(RaftctlCommand program, TestFolder folder, List<RaftctlNode> nodes) {
    this.program = program;
    this.folder = folder;
    this.nodes = List.copyOf(nodes);
    this.sides = List.of(this.nodes);
  }

  /// Starts a cluster, and returns once it has a leader. A failed start leaves only the logs.
  static StartedNodes start(int size, Duration leaderTimeout) {
    RaftctlCommand program = RaftctlCommand.find(System.getenv());
    for (int attempt = 1; ; attempt++) {
      List<Integer> ports = RandomPorts.choose(2 * size);
      TestFolder folder = TestFolder.create();
      List<RaftctlNode> nodes =
          IntStream.range(0, size)
              .mapToObj(i ->
                  new RaftctlNode(i + 1, ports.get(2 * i), ports.get(2 * i + 1), folder.path()))
              .toList();
      StartedNodes cluster = new StartedNodes(program, folder, nodes);
      try {
        nodes.forEach(cluster::launch);
        nodes.forEach(node -> node.awaitReady(READY_TIMEOUT));
        RaftctlNode leader = cluster.awaitLeader(leaderTimeout);
        assert nodes.contains(leader) : "a cluster is led by one of its nodes";
        return cluster;
      } catch (IllegalStateException e) {
        nodes.forEach(RaftctlNode::kill);
        boolean lostPort = ports.stream().anyMatch(port -> !RandomPorts.isFree(port));
        if (!lostPort || attempt == PORT_ATTEMPTS) {
          folder.keepLogs();
          throw e;
        }
        folder.delete();
      }
    }
  }

  List<RaftctlNode> nodes() {
    return nodes;
  }

  void start(RaftctlNode node) {
    boolean returns = launch(node);
    returns |= node.resume();
    node.awaitReady(READY_TIMEOUT);
    if (returns) {
      followPartition(node);
    }
  }

  void resume(RaftctlNode node) {
    if (node.resume()) {
      followPartition(node);
    }
  }

  private boolean launch(RaftctlNode node) {
    String peers =
        nodes.stream()
            .map(it -> it.id() + "=" + it.endpoint().getAuthority())
            .collect(Collectors.joining(","));
    return node.launch(program, folder.name(), peers);
  }

  RaftctlNode awaitLeader(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (System.nanoTime() < deadline) {
      Optional<RaftctlNode> leader =
          nodes.stream()
              .filter(RaftctlNode::serves)
              .findFirst()
              .flatMap(node -> NodeClient.leader(node.endpoint()))
              .flatMap(id -> nodes.stream().filter(node -> node.id().equals(id)).findFirst())
              .filter(RaftctlNode::serves); // The others may not have noticed its end.
      if (leader.isPresent()) {
        return leader.get();
      }
      RaftctlNode.pauseBetweenChecks();
    }
    throw new IllegalStateException(
        "no node leads after %ds; these run: %s; their logs are in %s"
            .formatted(
                timeout.toSeconds(),
                nodes.stream().filter(RaftctlNode::serves).map(RaftctlNode::id).toList(),
                folder.path()));
  }

  /// Cuts the links between the sides, and heals all others. A link that is cut before and
  /// afterwards stays cut meanwhile.
  synchronized void partition(List<? extends Collection<RaftctlNode>> named) {
    List<Collection<RaftctlNode>> all = new ArrayList<>(named);
    all.add(
        nodes.stream().filter(node -> named.stream().noneMatch(it -> it.contains(node))).toList());
    sides = all;
    nodes.forEach(this::cutLinks);
    nodes.forEach(this::healLinks);
  }

  /// Makes a node that was started or resumed cut and heal its links.
  private synchronized void followPartition(RaftctlNode sender) {
    cutLinks(sender);
    healLinks(sender);
  }

  private boolean isCut(RaftctlNode sender, RaftctlNode receiver) {
    return sides.stream().anyMatch(side -> side.contains(sender) && !side.contains(receiver));
  }

  /// Cuts the links from this node to the nodes of other sides. Only a node that serves can do
  /// that. The others do it when they are started or resumed.
  private void cutLinks(RaftctlNode sender) {
    if (sender.serves()) {
      nodes.stream()
          .filter(receiver -> isCut(sender, receiver))
          .forEach(receiver -> NodeClient.block(sender.endpoint(), sender.id(), receiver.id()));
    }
  }

  /// Heals the other links from this node, if it serves.
  private void healLinks(RaftctlNode sender) {
    if (!sender.serves()) {
      return;
    }
    boolean blocked = false;
    for (RaftctlNode receiver : nodes) {
      if (!receiver.equals(sender) && !isCut(sender, receiver)) {
        blocked |= NodeClient.unblock(sender.endpoint(), sender.id(), receiver.id());
      }
    }
    if (blocked) {
      NodeClient.unblock(sender.endpoint()); // This also heals the links that are to stay cut.
      cutLinks(sender);
    }
  }

  /// Ends all nodes.
  ///
  /// @param keepLogs whether to keep the logs, because a test has failed
  void end(boolean keepLogs) {
    nodes.forEach(RaftctlNode::kill);
    if (keepLogs) {
      folder.keepLogs();
      System.err.println(
          "raftctl: a test failed; the logs of the cluster's nodes are in " + folder.path());
    } else {
      folder.delete();
    }
  }
}
