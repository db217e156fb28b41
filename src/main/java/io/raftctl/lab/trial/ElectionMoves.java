package io.raftctl.lab.trial;

import static io.raftctl.lab.trial.Script.require;
import static io.raftctl.lab.trial.wire.Packets.APPEND;
import static io.raftctl.lab.trial.wire.Packets.CAMPAIGN;
import static io.raftctl.lab.trial.wire.Packets.PRE_VOTE;
import static io.raftctl.lab.trial.wire.Packets.REPLY;
import static io.raftctl.lab.trial.wire.Packets.VOTE;
import static io.raftctl.lab.trial.wire.Packets.YES;

import io.raftctl.lab.trial.network.Network;
import io.raftctl.lab.trial.wire.Packet;
import io.raftctl.lab.trial.wire.Packets;
import io.raftctl.lab.trial.wire.Rpc;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The steps of a [Script] that decide which node asks for votes, and which one wins.
record ElectionMoves(Script script, TestedCluster cluster, Network network) {
  /// Cuts off a node until it asks for votes or pre-votes. Its requests have not arrived yet.
  void timeOut(String it) {
    network.allowed = network.allowed.but(Packets.at(it)).but(CAMPAIGN);
    List<String> calm = script.allBut(it, cluster.leader());
    script.expect(CAMPAIGN.from(it), network.now(), calm, it + " did not time out");
  }

  /// Lets only the messages of a node to these voters pass, and their answers.
  ///
  /// @return whether the node has become the leader of a new term within the time
  boolean favor(String it, List<String> voters, long micros) {
    long before = cluster.ledTerm();
    Packets rivals = CAMPAIGN.or(APPEND).or(Packets.OTHER.from(cluster.leader()));
    network.allowed = Packets.between(it, voters).but(rivals.to(it));
    return network.await(micros, () -> cluster.ledTerm() > before && cluster.leader().equals(it));
  }

  /// Makes a node the leader. After its election, only its links to the voters work.
  void elect(String it, List<String> voters) {
    if (!cluster.leader().equals(it)) {
      timeOut(it);
      require(favor(it, voters, script.patience), it + " was not elected");
    }
  }

  /// Stops the messages of all leaders so far, until there is a new one.
  void electAnyBut(String excluded) {
    long before = cluster.ledTerm();
    network.allowed = CAMPAIGN.or(REPLY).or(it -> it.term() > before).but(CAMPAIGN.from(excluded));
    boolean isLed = network.await(2 * script.patience, () -> cluster.ledTerm() > before);
    require(isLed, "no leader was elected");
  }

  /// Makes the first followers candidates of the next term, and holds their requests back.
  ///
  /// @return the candidates, in the order of their requests
  List<String> candidates(int count) {
    List<String> nodes = script.followers.subList(0, count);
    List<String> calm = script.followers.subList(count, script.followers.size());
    network.allowed = PRE_VOTE.and(it -> nodes.contains(it.from));
    if (network.dialect.knows(Rpc.Kind.PRE_VOTE)) {
      // A candidate would refuse the pre-vote of its rival, so all get theirs at the same time.
      Packets grants = YES.answering(network.allowed);
      Predicate<String> canWin =
          it -> network.senders(script.begin, grants.to(it)).size() + 1 >= script.majority;
      network.await(script.patience, () -> nodes.stream().allMatch(canWin));
      script.release(grants);
      calm = List.of(); // Nodes grant pre-votes only without heartbeats.
    }
    for (String each : nodes) {
      script.expect(requestsOf(each), script.begin, calm, each + " did not ask for votes");
    }
    return network.senders(script.begin, VOTE.and(it -> nodes.contains(it.from)));
  }

  Packets requestsOf(String candidate) {
    return VOTE.from(candidate).inTerm(script.term + 1);
  }

  /// Delivers the requests of a candidate until one of these voters grants its vote. A node may
  /// refuse while it has recently had a heartbeat (thesis §4.2.3).
  Optional<Packet> collectVote(String candidate, List<String> voters) {
    Packets asks = requestsOf(candidate).and(it -> voters.contains(it.to));
    Packets vote = YES.answering(asks);
    network.allowed = network.allowed.or(asks);
    for (int i = 0; i < 12 && network.sent(script.begin, vote).isEmpty(); i++) {
      script.repeat(asks);
      network.await(cluster.timeout / 8, () -> !network.sent(script.begin, vote).isEmpty());
    }
    return network.sent(script.begin, vote).stream().findFirst();
  }
}
