package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.wire.MessageMatcher.ALL;
import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.CAMPAIGN;
import static io.raftctl.lab.testraft.wire.MessageMatcher.DELIVERED;
import static io.raftctl.lab.testraft.wire.MessageMatcher.ENTRIES;
import static io.raftctl.lab.testraft.wire.MessageMatcher.NONE;
import static io.raftctl.lab.testraft.wire.MessageMatcher.OTHER;
import static io.raftctl.lab.testraft.wire.MessageMatcher.REPLY;
import static io.raftctl.lab.testraft.wire.MessageMatcher.VOTE;
import static io.raftctl.lab.testraft.wire.MessageMatcher.YES;

import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Requirement;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/// Situations in which messages arrive late, twice or never (§5.5).
final class UnreliableStage extends Schedule {
  /// The entries that no follower gets while late confirmations arrive.
  private static final int UNSENT_ENTRIES = 3;

  /// Enough entries that an old confirmation reaches beyond the entries of the leaders in between.
  private static final int REPLACED_ENTRIES = 8;

  /// A node that gets only outdated requests must campaign within the time of this many steps.
  private static final int CAMPAIGN_STEPS = 2;

  /// The election timeouts for which clients work under random faults, before the partitions.
  private static final int RANDOM_TIMEOUTS = 3;

  /// One in this many packets is lost, one is duplicated, and one is very late.
  private static final int FAULT_ODDS = 10;

  /// The longest delay of a very late packet, in election timeouts.
  private static final int LATE_TIMEOUTS = 2;

  /// A call stays open for so many election timeouts, which is enough for two more terms.
  private static final int OLD_CALL_TIMEOUTS = 12;

  private static final int LATE_VOTE_ATTEMPTS = 3;

  /// The attempts in which the candidate's calls have ended before the late votes arrived.
  private int lateVotesMissed;

  UnreliableStage(TestedCluster cluster) {
    super(cluster);
  }

  @Override
  List<Situation> situations(boolean knowsVotes, boolean knowsLogs) {
    return List.of(
        new Situation("a late AppendEntries", 2, knowsLogs, this::lateRequest),
        new Situation("repeated and late votes", 3, knowsVotes, this::lateVotes),
        new Situation("repeated and late confirmations", 2, knowsLogs, this::lateConfirmations),
        new Situation("a confirmation of an old term", 5, knowsLogs, this::oldConfirmation),
        new Situation("refused requests without a leader", 3, knowsVotes, this::refusedRequests),
        new Situation("random loss, delays and duplicates", 2, true, this::randomFaults));
  }

  /// A follower gets old requests again, after newer entries. With more than three nodes, these
  /// entries are not committed yet. The next request shows whether it has kept them.
  ///
  /// Exposes a follower that truncates its log without a conflict (§5.3).
  private void lateRequest() {
    network.allowOnly(MessageMatcher.at(follower()).or(ALL.but(ENTRIES)).but(CAMPAIGN));
    clients.confirm(1);
    long first = cluster.lastIndex();
    awaitRoundTrip(); // The next request must begin after the first entry.
    clients.confirm(1);
    awaitHandling();
    network.allowOnly(NONE); // A leader that learns of the late request may send the entries again.
    sent(ENTRIES.to(follower())).stream().limit(1).forEach(network::deliver);
    network
        .last(APPEND.to(follower()).and(packet -> packet.micros() < startMicros()))
        .ifPresent(network::deliver);
    awaitHandling();
    probeLog(first + 1);
  }

  /// One vote arrives several times, and the others arrive during the next election.
  ///
  /// Exposes a candidate that counts replies instead of voters, or counts votes of an old term.
  private void lateVotes() {
    elections.candidates(1);
    Packet vote =
        elections
            .collectVote(follower(), network.nodes())
            .orElseThrow(() -> new Missed("no node voted"));
    Collections.nCopies(majority > 2 ? majority : 0, vote).forEach(network::deliver);
    expect(
        VOTE.from(follower()).but(elections.requestsOf(follower())),
        startMicros(),
        List.of(),
        follower() + " did not try again");
    MessageMatcher replies = REPLY.answering(elections.requestsOf(follower()));
    repeat(replies);
    observe(List.of());
    // A program whose calls have short deadlines never gets a late vote.
    boolean haveArrived = sent(replies.but(DELIVERED)).isEmpty();
    require(haveArrived || ++lateVotesMissed >= LATE_VOTE_ATTEMPTS, "no late vote arrived");
  }

  /// Replies to earlier requests arrive twice each, while new entries reach no follower.
  ///
  /// Exposes a leader that sets `matchIndex` from its current log instead of from the request.
  private void lateConfirmations() {
    network.allowOnly(ALL.from(leader()));
    clients.confirm(1);
    awaitRoundTrip();
    network.allowOnly(NONE);
    clients.propose(UNSENT_ENTRIES);
    await(followers(), cluster.heartbeatMicros(), () -> false);
    confirmLate(sent(YES), followers());
  }

  /// A leader gets a confirmation from its earlier term, for entries that were replaced since.
  ///
  /// Exposes a leader that ignores a reply's term, or keeps `matchIndex` from its earlier term.
  private void oldConfirmation() {
    network.allowOnly(ALL.from(leader()).to(follower()));
    network.lab().extendCalls(leader(), follower(), OLD_CALL_TIMEOUTS * cluster.timeoutMicros());
    try {
      clients.confirm(REPLACED_ENTRIES);
      observe(followers());
    } finally {
      network.lab().extendCalls(leader(), follower(), 0);
    }
    List<Packet> replies = sent(YES.from(follower()));
    MessageMatcher confirmsAll = YES.answering(MessageMatcher.reaching(cluster.lastIndex()));
    if (replies.size() > 1) {
      network.deliver(replies.getLast()); // The next term must not begin with this matchIndex.
    }
    elections.elect(followers().getLast(), allBut(leader(), follower()));
    clients.write(followers().getLast(), 1);
    cluster.settle();
    elections.elect(leader(), allBut(follower()));
    elections.favor(leader(), almostMajority(), 0);
    clients.send(REPLACED_ENTRIES);
    // The handlers run in any order, and an earlier reply must not lower matchIndex again.
    confirmLate(replies.stream().filter(YES.but(confirmsAll)).toList(), allBut(leader()));
    confirmLate(replies.stream().filter(confirmsAll).toList(), List.of());
  }

  /// Delivers each reply twice. If the leader then commits, the replies are part of the proof.
  private void confirmLate(List<Packet> replies, List<String> heldFollowers) {
    Collections.nCopies(2, replies).forEach(all -> all.forEach(network::deliver));
    List<Step> last = List.of(network.steps().getLast());
    try {
      observe(heldFollowers);
    } catch (Finding broken) {
      throw broken.with(last);
    }
  }

  /// A follower has no leader, and gets outdated requests again and again.
  ///
  /// Exposes an election timer that is reset by requests that the node refuses (Figure 2).
  private void refusedRequests() {
    List<Packet> noise = new ArrayList<>();
    for (MessageMatcher kind : List.of(VOTE, APPEND)) {
      network.last(kind.to(follower()).and(packet -> packet.term() < term())).ifPresent(noise::add);
    }
    require(!noise.isEmpty(), "there was no outdated request");
    network.allowOnly(NONE);
    MessageMatcher asks = CAMPAIGN.from(follower());
    while (network.now() - startMicros() < CAMPAIGN_STEPS * stepTimeoutMicros) {
      noise.forEach(network::deliver);
      if (network.await(cluster.retryMicros(), () -> !sent(asks).isEmpty())) {
        return;
      }
    }
    Packet first = expect(asks, startMicros(), List.of(), follower() + " did not time out");
    String message =
        "%s had no leader for %s, but began an election only when outdated requests had stopped"
            .formatted(follower(), Step.seconds(first.micros() - startMicros()));
    throw new Finding(Requirement.TIMER_RESET, follower(), message)
        .with(sent(ALL.from(follower())));
  }

  /// Clients work while packets are lost, delayed and duplicated at random, and then also during
  /// partitions.
  ///
  /// Exposes any bug that the other schedules miss, by chance.
  private void randomFaults() {
    SplittableRandom dice = random().split();
    var usual = network.delays();
    network.delayBy(packet -> delays(packet, dice));
    clients.work(RANDOM_TIMEOUTS);
    clients.randomPartitions();
    network.delayBy(usual);
    network.allowOnly(ALL);
    network.pass(
        LATE_TIMEOUTS * cluster.timeoutMicros()); // No late packet may disturb the next situation.
  }

  /// Only the RPCs are duplicated. A request of a client that a follower forwards would be applied
  /// twice, which Maelstrom's programs need not prevent.
  private List<Long> delays(Packet packet, SplittableRandom dice) {
    int fate = dice.nextInt(FAULT_ODDS);
    int copies = fate == 0 ? 0 : fate == 1 && !packet.is(OTHER) ? 2 : 1;
    long most =
        dice.nextInt(FAULT_ODDS) == 0
            ? LATE_TIMEOUTS * cluster.timeoutMicros()
            : cluster.heartbeatMicros() / 2;
    return dice.longs(copies, 0, most).boxed().toList();
  }
}
