package io.raftctl.lab.trial;

import static io.raftctl.lab.trial.wire.Packets.ALL;
import static io.raftctl.lab.trial.wire.Packets.CAMPAIGN;
import static io.raftctl.lab.trial.wire.Packets.ENTRIES;
import static io.raftctl.lab.trial.wire.Packets.NONE;

import io.raftctl.lab.trial.wire.Packets;
import java.util.List;

/// Situations in which a node is killed right after a promise (Figure 2, State).
final class RestartStage extends Script {
  RestartStage(TestedCluster cluster) {
    super(cluster);
  }

  @Override
  List<Situation> situations(boolean votes, boolean logs) {
    return List.of(
        new Situation("a restart after a vote", 3, votes, this::afterVote),
        new Situation("a restart after a confirmed entry", 2, logs, this::afterEntry),
        new Situation("a restart of all nodes", 1, true, this::allNodes),
        new Situation("random restarts", 1, true, this::randomRestarts));
  }

  private void afterVote() {
    List<String> rivals = elections.candidates(2);
    var vote = elections.collectVote(rivals.getLast(), allBut(rivals.getFirst()));
    List<String> voter = List.of(vote.orElseThrow(() -> new Missed("no node voted")).from);
    network.allowed = NONE;
    restart(voter);
    elections.collectVote(rivals.getFirst(), voter);
  }

  /// The node then gets no entries, so a refusal or its next request for votes shows its log.
  private void afterEntry() {
    network.allowed = Packets.at(node).or(ALL.but(ENTRIES));
    clients.confirm(1);
    network.pass(cluster.heartbeat / 2); // The next request must begin after the first entry.
    clients.confirm(1);
    long last = cluster.lastIndex();
    network.allowed =
        ALL.but(CAMPAIGN).but(ALL.to(node).and(it -> it.rpc.previous().index() != last));
    restart(List.of(node));
    observe(List.of());
    elections.timeOut(node);
  }

  private void allNodes() {
    clients.ask(network.nodes, "write");
    restart(network.nodes);
    cluster.settle();
    clients.ask(network.nodes, "read");
  }

  private void randomRestarts() {
    for (String victim : List.of(leader, node, shuffled().getFirst())) {
      network.kill(victim);
      clients.work(1);
      network.start(List.of(victim));
      clients.work(1);
    }
  }

  private void restart(List<String> nodes) {
    nodes.forEach(network::kill);
    network.start(nodes);
  }
}
