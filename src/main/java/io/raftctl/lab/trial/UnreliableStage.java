package io.raftctl.lab.trial;

import static io.raftctl.lab.trial.wire.Packets.ALL;
import static io.raftctl.lab.trial.wire.Packets.APPEND;
import static io.raftctl.lab.trial.wire.Packets.CAMPAIGN;
import static io.raftctl.lab.trial.wire.Packets.DELIVERED;
import static io.raftctl.lab.trial.wire.Packets.ENTRIES;
import static io.raftctl.lab.trial.wire.Packets.NONE;
import static io.raftctl.lab.trial.wire.Packets.OTHER;
import static io.raftctl.lab.trial.wire.Packets.REPLY;
import static io.raftctl.lab.trial.wire.Packets.VOTE;
import static io.raftctl.lab.trial.wire.Packets.YES;

import io.raftctl.lab.trial.judge.Finding;
import io.raftctl.lab.trial.judge.Requirement;
import io.raftctl.lab.trial.wire.Packet;
import io.raftctl.lab.trial.wire.Packets;
import io.raftctl.lab.trial.wire.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/// Situations in which messages arrive late, twice or never (§5.5).
final class UnreliableStage extends Script {
  UnreliableStage(TestedCluster cluster) {
    super(cluster);
  }

  @Override
  List<Situation> situations(boolean votes, boolean logs) {
    return List.of(
        new Situation("a late AppendEntries", 2, logs, this::lateRequest),
        new Situation("repeated and late votes", 3, votes, this::lateVotes),
        new Situation("repeated and late confirmations", 2, logs, this::lateConfirmations),
        new Situation("a confirmation of an old term", 5, logs, this::oldConfirmation),
        new Situation("refused requests without a leader", 3, votes, this::refusedRequests),
        new Situation("random loss, delays and duplicates", 2, true, this::randomFaults));
  }

  /// A follower gets old requests again, after newer entries. With more than three nodes, these are
  /// not committed yet. The next request shows whether it has kept them.
  private void lateRequest() {
    network.allowed = Packets.at(node).or(ALL.but(ENTRIES)).but(CAMPAIGN);
    clients.confirm(1);
    long first = cluster.lastIndex();
    network.pass(cluster.heartbeat / 2); // The next request must begin after the first entry.
    clients.confirm(1);
    network.pass(cluster.heartbeat / 4);
    network.allowed = NONE; // A leader that learns of the late request may send the entries again.
    network.sent(begin, ENTRIES.to(node)).stream().limit(1).forEach(network::deliver);
    network.last(APPEND.to(node).and(it -> it.micros() < begin)).ifPresent(network::deliver);
    network.pass(cluster.heartbeat / 4);
    clients.propose(1);
    Packets later = APPEND.to(node).and(it -> it.rpc.previous().index() > first).but(DELIVERED);
    Packet probe = expect(later, begin, List.of(), "the leader sent no further entry");
    network.deliver(probe);
    expect(REPLY.answering(probe::equals), begin, List.of(), node + " did not answer");
  }

  /// One vote arrives several times, and the others arrive during the next election.
  private void lateVotes() {
    elections.candidates(1);
    Packet vote =
        elections.collectVote(node, network.nodes).orElseThrow(() -> new Missed("no node voted"));
    Collections.nCopies(majority > 2 ? majority : 0, vote).forEach(network::deliver);
    expect(
        VOTE.from(node).but(elections.requestsOf(node)),
        begin,
        List.of(),
        node + " did not try again");
    repeat(REPLY.answering(elections.requestsOf(node)));
    observe(List.of());
  }

  /// Replies to earlier requests arrive, each twice, while new entries reach no follower.
  private void lateConfirmations() {
    network.allowed = ALL.from(leader);
    clients.confirm(1);
    network.pass(cluster.heartbeat / 2);
    network.allowed = NONE;
    clients.propose(3);
    await(followers, cluster.heartbeat, () -> false);
    confirmLate(network.sent(begin, YES), followers);
  }

  /// A leader gets a confirmation from its earlier term, for entries that were replaced since.
  private void oldConfirmation() {
    network.allowed = ALL.from(leader).to(node);
    clients.confirm(8);
    observe(followers);
    List<Packet> replies = network.sent(begin, YES.from(node));
    if (replies.size() > 1) {
      network.deliver(replies.getLast()); // The next term must not begin with this matchIndex.
    }
    elections.elect(followers.getLast(), allBut(leader, node));
    clients.write(followers.getLast(), 1);
    cluster.settle();
    elections.elect(leader, allBut(node));
    elections.favor(leader, followers.subList(1, majority - 1), 0);
    clients.send(8);
    confirmLate(replies, List.of());
  }

  /// Delivers each reply twice. If the leader then commits, the replies are part of the proof.
  private void confirmLate(List<Packet> replies, List<String> calm) {
    Collections.nCopies(2, replies).forEach(all -> all.forEach(network::deliver));
    List<Step> last = List.of(network.steps.getLast());
    try {
      observe(calm);
    } catch (Finding broken) {
      throw broken.with(last);
    }
  }

  /// A follower has no leader, and gets outdated requests again and again.
  private void refusedRequests() {
    List<Packet> noise = new ArrayList<>();
    for (Packets kind : List.of(VOTE, APPEND)) {
      network.last(kind.to(node).and(it -> it.term() < term)).ifPresent(noise::add);
    }
    require(!noise.isEmpty(), "there was no outdated request");
    network.allowed = NONE;
    Packets asks = CAMPAIGN.from(node);
    while (network.now() - begin < 2 * patience) {
      noise.forEach(network::deliver);
      if (network.await(cluster.timeout / 8, () -> !network.sent(begin, asks).isEmpty())) {
        return;
      }
    }
    Packet first = expect(asks, begin, List.of(), node + " did not time out");
    String message =
        "%s had no leader for %s, but began an election only when outdated requests had stopped"
            .formatted(node, Step.seconds(first.micros() - begin));
    throw new Finding(Requirement.TIMER_RESET, node, message)
        .with(network.sent(begin, ALL.from(node)));
  }

  private void randomFaults() {
    SplittableRandom dice = random.split();
    var usual = network.delays;
    network.delays = packet -> delays(packet, dice);
    clients.work(3);
    clients.randomPartitions();
    network.delays = usual;
    network.allowed = ALL;
    network.pass(2 * cluster.timeout); // No late packet may disturb the next situation.
  }

  /// Only the RPCs are duplicated. A request of a client that a follower passes on would be applied
  /// twice, which Maelstrom's programs need not prevent.
  private List<Long> delays(Packet packet, SplittableRandom dice) {
    int fate = dice.nextInt(10);
    int copies = fate == 0 ? 0 : fate == 1 && !packet.is(OTHER) ? 2 : 1;
    long most = dice.nextInt(10) == 0 ? 2 * cluster.timeout : cluster.heartbeat / 2;
    return dice.longs(copies, 0, most).boxed().toList();
  }
}
