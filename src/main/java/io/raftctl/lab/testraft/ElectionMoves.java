package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.Schedule.require;
import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.CAMPAIGN;
import static io.raftctl.lab.testraft.wire.MessageMatcher.PRE_VOTE;
import static io.raftctl.lab.testraft.wire.MessageMatcher.REPLY;
import static io.raftctl.lab.testraft.wire.MessageMatcher.VOTE;
import static io.raftctl.lab.testraft.wire.MessageMatcher.YES;

import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Rpc;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The steps of a [Schedule] that decide which node asks for votes, and which one wins.
final class ElectionMoves {
  /// A candidate's requests are delivered this often, which takes more than an election timeout.
  private static final int VOTE_ATTEMPTS = 12;

  private final Schedule schedule;
  private final TestedCluster cluster;
  private final Network network;
  private long nextTerm;

  ElectionMoves(Schedule schedule, TestedCluster cluster, Network network) {
    this.schedule = schedule;
    this.cluster = cluster;
    this.network = network;
  }

  /// Cuts off a node until it asks for votes or pre-votes. Its requests have not arrived yet.
  ///
  /// @return its first request
  Packet timeOut(String candidate) {
    network.allowOnly(network.allowed().but(MessageMatcher.at(candidate)).but(CAMPAIGN));
    List<String> heldFollowers = schedule.allBut(candidate, cluster.leader());
    return schedule.expect(
        CAMPAIGN.from(candidate), network.now(), heldFollowers, candidate + " did not time out");
  }

  /// Lets only the messages of a node to these voters pass, and their answers.
  ///
  /// @return whether the node has become the leader of a new term within the time
  boolean favor(String candidate, List<String> voters, long micros) {
    long before = cluster.ledTerm();
    MessageMatcher rivals = CAMPAIGN.or(APPEND).or(MessageMatcher.OTHER.from(cluster.leader()));
    network.allowOnly(MessageMatcher.between(candidate, voters).but(rivals.to(candidate)));
    return network.await(
        micros, () -> cluster.ledTerm() > before && cluster.leader().equals(candidate));
  }

  /// Makes a node the leader. After its election, only its links to the voters work.
  void elect(String candidate, List<String> voters) {
    if (!cluster.leader().equals(candidate)) {
      timeOut(candidate);
      require(favor(candidate, voters, schedule.stepTimeoutMicros), candidate + " was not elected");
    }
  }

  /// Stops the messages of all leaders so far, until there is a new one.
  void electAnyBut(String excluded) {
    long before = cluster.ledTerm();
    network.allowOnly(
        CAMPAIGN.or(REPLY).or(packet -> packet.term() > before).but(CAMPAIGN.from(excluded)));
    boolean isLed = network.await(2 * schedule.stepTimeoutMicros, () -> cluster.ledTerm() > before);
    require(isLed, "no leader was elected");
  }

  /// Makes the first followers candidates of the next term, and holds their requests back.
  ///
  /// @return the candidates, in the order of their requests
  List<String> candidates(int count) {
    List<String> nodes = schedule.followers().subList(0, count);
    List<String> heldFollowers = schedule.followers().subList(count, schedule.followers().size());
    network.allowOnly(PRE_VOTE.and(packet -> nodes.contains(packet.from())));
    if (network.dialect().knows(Rpc.Kind.PRE_VOTE)) {
      // A candidate would refuse the pre-vote of its rival, so all get theirs at the same time.
      MessageMatcher grants = YES.answering(network.allowed());
      Predicate<String> canWin =
          node ->
              network.senders(schedule.startMicros(), grants.to(node)).size() + 1
                  >= schedule.majority;
      network.await(schedule.stepTimeoutMicros, () -> nodes.stream().allMatch(canWin));
      schedule.release(grants);
      heldFollowers = List.of(); // Nodes grant pre-votes only without heartbeats.
    }
    MessageMatcher first = VOTE.from(nodes.getFirst()).and(it -> it.term() > schedule.term());
    String missing = nodes.getFirst() + " did not ask for votes";
    nextTerm = schedule.expect(first, schedule.startMicros(), heldFollowers, missing).term();
    for (String each : nodes) {
      schedule.expect(
          requestsOf(each), schedule.startMicros(), heldFollowers, each + " did not ask for votes");
    }
    return network.senders(
        schedule.startMicros(), VOTE.and(packet -> nodes.contains(packet.from())));
  }

  /// The term of the last [#candidates]. A program may skip terms.
  long nextTerm() {
    return nextTerm;
  }

  MessageMatcher requestsOf(String candidate) {
    return VOTE.from(candidate).inTerm(nextTerm);
  }

  /// Delivers the requests of a candidate until one of these voters grants its vote. A node may
  /// refuse while it has recently had a heartbeat (thesis §4.2.3).
  Optional<Packet> collectVote(String candidate, List<String> voters) {
    MessageMatcher asks = requestsOf(candidate).and(packet -> voters.contains(packet.to()));
    MessageMatcher vote = YES.answering(asks);
    network.allowOnly(network.allowed().or(asks));
    for (int i = 0; i < VOTE_ATTEMPTS && schedule.sent(vote).isEmpty(); i++) {
      schedule.repeat(asks);
      network.await(cluster.retryMicros(), () -> !schedule.sent(vote).isEmpty());
    }
    return schedule.sent(vote).stream().findFirst();
  }
}
