package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.wire.MessageMatcher.ALL;
import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.ENTRIES;
import static io.raftctl.lab.testraft.wire.MessageMatcher.NONE;
import static io.raftctl.lab.testraft.wire.MessageMatcher.PRE_VOTE;
import static io.raftctl.lab.testraft.wire.MessageMatcher.REPLY;
import static io.raftctl.lab.testraft.wire.MessageMatcher.VOTE;
import static io.raftctl.lab.testraft.wire.MessageMatcher.YES;

import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Requirement;
import io.raftctl.lab.testraft.network.Feature;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Rpc;
import io.raftctl.lab.testraft.wire.Step;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Situations in which logs and leaders differ (§5.4, §8).
final class PartitionStage extends Schedule {
  private static final int MISSED_ENTRIES = 4;
  private static final int CONFLICTING_ENTRIES = 4;

  /// The entries that a new leader writes.
  private static final int NEW_ENTRIES = 2;

  /// Enough entries that the old leader's log stays longer than its successor's, with all no-ops.
  private static final int LONGER_LOG_ENTRIES = 7;

  /// Voters may refuse a candidate until they have missed their leader for this many timeouts.
  private static final int CAMPAIGN_TIMEOUTS = 2;

  /// The old leader's entries that only one follower gets.
  private static final int FIGURE_8_ENTRIES = 2;

  /// A candidate's requests of so many terms arrive one by one, three in each election timeout.
  private static final int REFUSED_TERMS = 6;

  /// Whether an attempt has kept a new leader's entries from a majority. Some leaders step down
  /// then, so later attempts leave this step out.
  private boolean hasWithheld;

  PartitionStage(TestedCluster cluster) {
    super(cluster);
  }

  @Override
  List<Situation> situations(boolean knowsVotes, boolean knowsLogs) {
    return List.of(
        new Situation("a candidate with a shorter log", 3, knowsLogs, this::shorterLog),
        new Situation("a read at a deposed leader", 3, knowsVotes, this::deposedLeader)
            .needing(Feature.ANSWERS),
        new Situation("a longer log of an old term", 3, knowsLogs, this::conflictingLog),
        new Situation("a heartbeat before a conflict", 3, knowsLogs, this::heartbeatBeforeConflict),
        new Situation("a candidate that lacks one entry", 3, knowsLogs, this::slightlyOlderLog),
        new Situation("Figure 8", 3, knowsLogs, this::figure8),
        new Situation(
                "a candidate that is refused again and again", 5, knowsLogs, this::refusedCandidate)
            .warning(),
        new Situation(
                "the repair of many entries", 3, knowsLogs, new CourseLimits(this)::longRepair)
            .needing(Feature.LAB)
            .warning(),
        new Situation("random partitions", 2, true, clients::randomPartitions));
  }

  /// A follower misses several committed entries, and then campaigns.
  ///
  /// Exposes a vote that ignores the candidate's log, or compares only the last terms (§5.4.1).
  private void shorterLog() {
    network.allowOnly(ALL.but(MessageMatcher.at(follower())));
    clients.write(leader(), MISSED_ENTRIES);
    observe(List.of());
    elections.timeOut(follower());
    campaign(follower());
  }

  /// Lets a node with an old log ask all others, long enough that they miss their leader.
  private void campaign(String candidate) {
    if (elections.favor(candidate, network.nodes(), CAMPAIGN_TIMEOUTS * cluster.timeoutMicros())) {
      clients.write(candidate, NEW_ENTRIES);
    }
  }

  /// A node with an old log campaigns in term after term, and the followers get no other message.
  ///
  /// Warns of an election timer that a higher term resets although the vote is refused. With
  /// PreVote, such a candidate never raises its term.
  private void refusedCandidate() {
    if (network.dialect().knows(Rpc.Kind.PRE_VOTE)) {
      return;
    }
    network.allowOnly(ALL.but(MessageMatcher.at(follower())));
    clients.write(leader(), 1);
    MessageMatcher asks = VOTE.from(follower());
    List<String> voters = allBut(leader(), follower());
    Supplier<List<Long>> terms =
        () -> sent(asks).stream().map(Packet::term).filter(it -> it > term()).distinct().toList();
    require(
        await(voters, REFUSED_TERMS * stepTimeoutMicros, () -> terms.get().size() >= REFUSED_TERMS),
        follower() + " did not campaign again");
    network.allowOnly(NONE);
    long since = network.now();
    for (long later : terms.get().subList(0, REFUSED_TERMS)) {
      repeat(asks.inTerm(later));
      if (network.await(
          cluster.timeoutMicros() / 3,
          () -> !Collections.disjoint(voters, network.senders(since, VOTE)))) {
        return;
      }
    }
    List<Packet> refusals =
        network.sent(since, REPLY.but(YES).from(voters.getFirst()).answering(asks));
    if (refusals.size() >= REFUSED_TERMS && cluster.ledTerm() == term()) {
      String message =
          ("no follower began an election in %s without a leader, while they refused %s in"
                  + " %d terms: a refusal resets the election timer")
              .formatted(Step.seconds(network.now() - since), follower(), REFUSED_TERMS);
      cluster.warn(new Finding(Requirement.TIMER_RESET, voters.getFirst(), message).with(refusals));
    }
  }

  /// The leader is cut off, a new leader overwrites the key, and a client reads at the old leader.
  ///
  /// Exposes a leader that answers reads without confirming its leadership (§8).
  private void deposedLeader() {
    clients.write(leader(), 1);
    observe(List.of());
    elections.elect(follower(), followers());
    clients.write(follower(), 1);
    clients.ask(List.of(leader()), "read");
  }

  /// The old leader has the longest log, but its last entries are of an old term (Figure 7f). It
  /// asks for votes, gets a request with a conflict, and finally answers a read.
  ///
  /// Exposes a vote that compares only the lengths of the logs, a missing check of `prevLogTerm`,
  /// and conflicting entries that are not deleted.
  private void conflictingLog() {
    network.allowOnly(ALL.but(ENTRIES));
    clients.send(LONGER_LOG_ENTRIES);
    elections.elect(follower(), followers());
    clients.write(follower(), NEW_ENTRIES);
    long next = cluster.ledTerm();
    release(REPLY.or(VOTE.inTerm(next)).to(leader()));
    network.allowOnly(
        network.allowed().or(ALL.from(leader()).and(packet -> packet.term() <= next)));
    MessageMatcher asks = PRE_VOTE.or(packet -> packet.term() > next).from(leader());
    long deposed = network.now();
    network.await(stepTimeoutMicros, () -> !network.sent(deposed, asks).isEmpty());
    campaign(leader());
    elections.electAnyBut(leader());
    readAtOldLeader();
  }

  /// The old leader accepts heartbeats while the entries after `prevLogIndex` are still its own.
  ///
  /// Exposes a reply that confirms the whole log, and a follower that applies its own entries
  /// because it takes `leaderCommit` without the minimum of Figure 2.
  private void heartbeatBeforeConflict() {
    MessageMatcher news = ENTRIES.and(MessageMatcher.reaching(cluster.lastIndex() + 1));
    network.allowOnly(ALL.but(news));
    clients.send(CONFLICTING_ENTRIES);
    elections.elect(follower(), followers());
    MessageMatcher heartbeats =
        MessageMatcher.at(follower())
            .but(news)
            .but(MessageMatcher.CAMPAIGN)
            .but(APPEND.to(follower()));
    network.allowOnly(
        heartbeats.or(news.and(MessageMatcher.between(follower(), almostMajority()))));
    awaitRoundTrip();
    boolean hasNoOp = !sent(news.from(follower())).isEmpty();
    if (!hasNoOp && !hasWithheld) {
      clients.send(NEW_ENTRIES);
      observe(allBut(follower()));
      hasWithheld = true;
    }
    network.allowOnly(heartbeats.or(news.from(follower()).but(ALL.to(leader()))));
    clients.write(follower(), 1);
    observe(List.of());
    readAtOldLeader();
  }

  private void readAtOldLeader() {
    cluster.settle();
    elections.elect(leader(), network.nodes());
    cluster.settle();
    clients.ask(List.of(leader()), "read");
  }

  /// The other followers get one more entry just before a request for votes. So the candidate has
  /// passed its PreVote, and its log is only one entry behind.
  ///
  /// Exposes an off-by-one error in the comparison of logs, and a program that compares them only
  /// in its PreVote.
  private void slightlyOlderLog() {
    network.allowOnly(ALL.but(ENTRIES));
    clients.send(1);
    elections.candidates(1);
    network.allowOnly(NONE);
    repeat(ENTRIES.but(ALL.to(follower())));
    awaitRoundTrip();
    elections.collectVote(follower(), network.nodes());
  }

  /// A new leader copies the old leader's entries to a majority, but none of its own (Figure 8c).
  ///
  /// Exposes a leader that commits an entry of an earlier term by counting its copies (§5.4.2).
  private void figure8() {
    long first = cluster.lastIndex() + 1;
    // With three nodes, one confirmation would commit the entries.
    MessageMatcher held = majority > 2 ? NONE : YES.answering(MessageMatcher.reaching(first));
    network.allowOnly(MessageMatcher.between(leader(), List.of(follower())).but(held));
    network.ask(leader(), "write", key());
    clients.confirm(FIGURE_8_ENTRIES);
    await(followers(), cluster.heartbeatMicros(), () -> false);
    elections.elect(follower(), followers());
    long next = cluster.ledTerm();
    // A request with an entry of the new term passes only if it will be refused.
    MessageMatcher fits =
        packet ->
            packet.rpc().previous().index() < first
                || holders(packet.rpc().previous().index()).contains(packet.to());
    MessageMatcher own = APPEND.and(packet -> packet.rpc().last().term() == next).and(fits);
    network.allowOnly(network.allowed().but(own));
    // A leader that always sends an entry of its own along cannot make the mistake.
    BooleanSupplier isCopied = () -> holders(first).size() + 1 >= majority || !sent(own).isEmpty();
    if (!network.await(stepTimeoutMicros, isCopied)) {
      clients.propose(1); // Some leaders replicate only when they get a command.
    }
    require(
        network.await(stepTimeoutMicros, isCopied), follower() + " did not copy the old entries");
    observe(List.of());
    clients.propose(1); // An entry of its own that only the leader has commits nothing either.
    awaitRoundTrip();
    repeat(YES.answering(APPEND.inTerm(next)));
    observe(allBut(leader(), follower()));
    if (majority > 2) { // Nor does one that a single follower has.
      release(own.to(followers().getLast()));
      observe(allBut(leader(), follower()));
    }
    cluster.settle();
    clients.ask(network.nodes(), "read");
  }

  private List<String> holders(long index) {
    return network.judge().commits().holders(cluster.ledTerm(), index);
  }
}
