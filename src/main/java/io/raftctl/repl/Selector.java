package io.raftctl.repl;

import io.raftctl.api.NodeReport;
import io.raftctl.api.Observation;
import io.raftctl.client.ClusterException;
import io.raftctl.client.NodeSelector;
import io.raftctl.cluster.LocalCluster;
import io.raftctl.cluster.NodeProcess;
import java.util.List;
import java.util.Optional;

/// The nodes that a line at the prompt can name.
final class Selector implements NodeSelector {
  private final LocalCluster cluster;

  Selector(LocalCluster cluster) {
    this.cluster = cluster;
  }

  /// The nodes without repetitions, in the order of the words.
  List<NodeProcess> nodes(List<String> words) throws ClusterException {
    return select(words).stream().map(id -> cluster.node(id).orElseThrow()).toList();
  }

  NodeProcess node(String word) throws ClusterException {
    return cluster.node(selectOne(word)).orElseThrow();
  }

  /// The ids of the nodes that a selector names. Other words are returned as they are.
  List<String> ids(String word) throws ClusterException {
    return WORDS.contains(word) ? select(List.of(word)) : List.of(word);
  }

  @Override
  public List<String> ids() {
    return cluster.ids();
  }

  @Override
  public Optional<String> leaderId() throws ClusterException {
    return cluster
        .await(view -> view.leader().isPresent(), cluster.description().stretched(LEADER_WAIT))
        .leader()
        .map(Observation.Leader::id)
        .filter(this::has);
  }

  @Override
  public Optional<String> followerId() throws ClusterException {
    return cluster.observe().answers().stream()
        .filter(node -> node.role().equals("follower") && !node.blocked())
        .map(NodeReport::id)
        .filter(this::has)
        .findFirst();
  }
}
