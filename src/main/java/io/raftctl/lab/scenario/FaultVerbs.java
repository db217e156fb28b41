package io.raftctl.lab.scenario;

import static io.raftctl.lab.script.Verb.Kind.OTHER;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.script.ClusterVerbs;
import io.raftctl.lab.script.Line;
import io.raftctl.lab.script.Verb;
import io.raftctl.lab.simulation.script.Action;
import io.raftctl.lab.simulation.script.ActionReader;
import io.raftctl.raft.NodeId;
import java.util.ArrayList;
import java.util.List;

/// The verbs that only a simulation can run: damage to disks, and the actions in the recorded run
/// of a seed, whose outcome the script does not await.
final class FaultVerbs {
  private final ScenarioCluster cluster;
  private final ScenarioSetup setup;

  FaultVerbs(ScenarioCluster cluster, ScenarioSetup setup) {
    this.cluster = cluster;
    this.setup = setup;
  }

  List<Verb> all() {
    List<Verb> verbs = new ArrayList<>();
    verbs.add(OTHER.verb("rot NODE INDEX", "Corrupt an entry of a node that is down", this::rot));
    Verb shared = ClusterVerbs.DELAY;
    verbs.add(new Verb(shared.kind(), shared.usage(), shared.description(), this::delay));
    verbs.add(OTHER.verb("settle", "End all faults, and check that the nodes agree", this::settle));
    for (ActionReader.Syntax action : ActionReader.Syntax.values()) {
      verbs.add(OTHER.verb(action.usage(), action.description(), this::perform));
    }
    return verbs;
  }

  private void rot(Line line) {
    long index = line.index(1);
    NodeId node = cluster.node(line.words(2, 2).getFirst());
    if (!cluster.state(node.value()).isDown()) {
      throw ClusterException.negative("node " + node + " is running", "kill it first");
    }
    if (!cluster.world().rot(node, index)) {
      throw ClusterException.negative(
          "the log of node " + node + " has no data at " + index, "see: log dump " + node);
    }
    line.print("entry " + index + " of " + node + " has rotted");
  }

  /// With a time alone, the line is the setting for all links.
  private void delay(Line line) {
    if (line.words().size() == 1) {
      setup.set(line);
    } else {
      ClusterVerbs.DELAY.body().accept(line);
    }
  }

  private void settle(Line line) {
    line.require(line.words().isEmpty());
    cluster.world().settle();
    line.print("settled");
  }

  private void perform(Line line) {
    Action action = read(line);
    List<NodeId> named = new ArrayList<>(action.nodes());
    if (action instanceof Action.Change change) {
      named.addAll(change.voters());
      named.addAll(change.learners());
    }
    for (NodeId node : named) {
      cluster.node(node.value()); // Refuses unknown nodes.
    }
    if (!cluster.world().perform(action)) {
      throw ClusterException.negative(
          "not possible in the current state: " + action.line(), ScenarioCluster.STATUS_HINT);
    }
    line.print(action.line());
  }

  private Action read(Line line) {
    List<String> words = new ArrayList<>(List.of(line.verb()));
    for (String word : line.words()) {
      boolean isRole = word.equals("leader") || word.equals("follower");
      words.add(isRole ? cluster.selectOne(word) : word);
    }
    try {
      return ActionReader.read(words);
    } catch (IllegalArgumentException e) {
      throw ClusterException.usage(
          String.valueOf(e.getMessage()), "NODE is an id, leader or follower");
    }
  }
}
