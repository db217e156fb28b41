package io.raftctl.lab.trial;

import static io.raftctl.lab.trial.wire.Packets.APPEND;
import static io.raftctl.lab.trial.wire.Packets.CAMPAIGN;
import static io.raftctl.lab.trial.wire.Packets.DELIVERED;
import static io.raftctl.lab.trial.wire.Packets.REPLY;
import static io.raftctl.lab.trial.wire.Packets.VOTE;

import io.raftctl.lab.trial.judge.Finding;
import io.raftctl.lab.trial.judge.Requirement;
import io.raftctl.lab.trial.wire.Packets;
import java.util.HashSet;
import java.util.List;

/// Situations without clients, in which votes and terms matter (§5.1, §5.2).
final class ElectionStage extends Script {
  ElectionStage(TestedCluster cluster) {
    super(cluster);
  }

  @Override
  List<Situation> situations(boolean votes, boolean logs) {
    return List.of(
        new Situation("a stable leader", 2, votes, this::stableLeader),
        new Situation("a split vote", 3, votes, this::splitVote),
        new Situation("a candidate with one vote too few", 3, votes, this::oneVoteTooFew),
        new Situation("requests of an old term", 3, votes, this::oldRequests));
  }

  /// A busy machine may cause an election, but not eight in a row.
  private void stableLeader() {
    for (int leaders = 0; leaders < 8; leaders++) {
      long led = cluster.term();
      if (!network.await(3 * cluster.timeout, () -> cluster.term() > led)) {
        return;
      }
      cluster.settle();
    }
    throw new Diagnosis(cluster, network, begin).repeatedElections();
  }

  /// The loser's requests arrive twice: after the votes, and after the heartbeats of the winner.
  private void splitVote() {
    List<String> rivals = elections.candidates(2);
    String winner = rivals.getLast();
    elections.collectVote(winner, network.nodes);
    network.pass(cluster.heartbeat / 4);
    release(elections.requestsOf(rivals.getFirst()));
    release(Packets.at(winner).but(CAMPAIGN).but(APPEND.inTerm(term)));
    observe(List.of());
    repeat(elections.requestsOf(rivals.getFirst()));
    release(REPLY);
    observe(List.of());
  }

  private void oneVoteTooFew() {
    elections.candidates(1);
    release(Packets.between(node, followers.subList(1, majority - 1)).but(CAMPAIGN.to(node)));
    observe(List.of());
    long since = network.now();
    if (!network.await(4 * patience, () -> !network.sent(since, CAMPAIGN.from(node)).isEmpty())) {
      String message = node + " got too few votes, and did not begin another election";
      throw new Finding(Requirement.ELECTION_TIMEOUT, node, message)
          .with(network.sent(begin, elections.requestsOf(node)));
    }
  }

  /// Requests of the old leader and of a lost election arrive in a later term, one on each link.
  private void oldRequests() {
    elections.elect(node, followers);
    observe(List.of());
    Packets old = APPEND.inTerm(term).or(VOTE.from(node).and(it -> it.term() <= term));
    HashSet<String> links = new HashSet<>();
    network.sent(0, old.but(DELIVERED)).reversed().stream()
        .filter(it -> links.add(it.from + it.to))
        .forEach(network::deliver);
    require(!links.isEmpty(), "the old leader sent no heartbeat");
    observe(List.of());
  }
}
