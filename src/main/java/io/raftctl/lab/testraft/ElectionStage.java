package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.CAMPAIGN;
import static io.raftctl.lab.testraft.wire.MessageMatcher.DELIVERED;
import static io.raftctl.lab.testraft.wire.MessageMatcher.REPLY;
import static io.raftctl.lab.testraft.wire.MessageMatcher.VOTE;

import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Requirement;
import io.raftctl.lab.testraft.network.Feature;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import java.util.HashSet;
import java.util.List;

/// Situations without clients, in which votes and terms matter (§5.1, §5.2).
final class ElectionStage extends Schedule {
  /// This many elections in a row, without any fault, are a bug of the program.
  private static final int ELECTIONS_IN_A_ROW = 8;

  /// A leader counts as stable after this many election timeouts.
  private static final int STABLE_TIMEOUTS = 3;

  /// A candidate that has lost must campaign again within the time of this many steps.
  private static final int RETRY_STEPS = 4;

  private static final int CANDIDATES = 3;
  private static final int ELECTION_ATTEMPTS = 2;

  /// The attempts in which none of three candidates has won in time.
  private int electionsMissed;

  ElectionStage(TestedCluster cluster) {
    super(cluster);
  }

  @Override
  List<Situation> situations(boolean knowsVotes, boolean knowsLogs) {
    return List.of(
        new Situation("a stable leader", 2, knowsVotes, this::stableLeader),
        new Situation("a split vote", 3, knowsVotes, this::splitVote),
        new Situation("three candidates in one term", 5, knowsVotes, this::threeCandidates),
        new Situation("a candidate with one vote too few", 3, knowsVotes, this::oneVoteTooFew),
        new Situation("requests of an old term", 3, knowsVotes, this::oldRequests),
        new Situation("the results of GetState", 3, knowsVotes, new CourseLimits(this)::getState)
            .needing(Feature.LAB),
        new Situation("the number of heartbeats", 3, knowsVotes, new CourseLimits(this)::heartbeats)
            .needing(Feature.LAB)
            .warning());
  }

  /// Leaves the network alone. A busy machine may cause an election, but not many in a row.
  ///
  /// Exposes missing heartbeats, and an election timer that heartbeats do not reset.
  private void stableLeader() {
    if (network.lastHandlerFailure().isPresent()
        && network.last(REPLY.answering(APPEND)).isEmpty()) {
      throw new Finding(Requirement.HEARTBEATS, follower(), "no heartbeat has got a reply");
    }
    for (int leaders = 0; leaders < ELECTIONS_IN_A_ROW; leaders++) {
      long ledTerm = cluster.term();
      if (!network.await(
          STABLE_TIMEOUTS * cluster.timeoutMicros(), () -> cluster.term() > ledTerm)) {
        return;
      }
      cluster.settle();
    }
    throw new Diagnosis(cluster, network, startMicros()).repeatedElections();
  }

  /// Two followers campaign in the same term. The loser's requests arrive twice: after the votes
  /// for the winner, and after the winner's heartbeats.
  ///
  /// Exposes a second vote in a term, a candidate that does not record its own vote, and a vote
  /// that a heartbeat clears.
  private void splitVote() {
    List<String> rivals = elections.candidates(2);
    String winner = rivals.getLast();
    elections.collectVote(winner, network.nodes());
    awaitHandling();
    release(elections.requestsOf(rivals.getFirst()));
    release(MessageMatcher.at(winner).but(CAMPAIGN).but(APPEND.inTerm(term())));
    observe(List.of());
    repeat(elections.requestsOf(rivals.getFirst()));
    release(REPLY);
    observe(List.of());
  }

  /// Three followers campaign in the same term, and one of them wins. A loser gets the winner's
  /// heartbeats, and then the other loser's request. The winner's own request would prove nothing,
  /// because a vote for a leader that is already elected does no harm.
  ///
  /// Exposes a candidate that clears its vote when it yields to the leader of its term.
  private void threeCandidates() {
    List<String> rivals = elections.candidates(CANDIDATES);
    String winner = rivals.getLast();
    String loser = rivals.get(1);
    List<String> voters = allBut(rivals.toArray(String[]::new));
    release(
        MessageMatcher.between(winner, voters).but(CAMPAIGN.to(winner)).but(APPEND.inTerm(term())));
    MessageMatcher heartbeats = APPEND.from(winner).to(loser).inTerm(elections.nextTerm());
    boolean hasWon = network.await(cluster.timeoutMicros(), () -> !sent(heartbeats).isEmpty());
    release(heartbeats);
    awaitHandling();
    boolean isInTerm = network.judge().term(loser) == elections.nextTerm();
    // Voters that stay loyal to their old leader for a while never allow this election.
    require((hasWon && isInTerm) || ++electionsMissed >= ELECTION_ATTEMPTS, "no candidate won");
    repeat(elections.requestsOf(rivals.getFirst()).to(loser));
    observe(List.of());
  }

  /// A candidate reaches one voter fewer than it needs.
  ///
  /// Exposes a wrong size of the majority, and a candidate that never starts another election.
  private void oneVoteTooFew() {
    elections.candidates(1);
    release(MessageMatcher.between(follower(), almostMajority()).but(CAMPAIGN.to(follower())));
    observe(List.of());
    long since = network.now();
    if (!network.await(
        RETRY_STEPS * stepTimeoutMicros,
        () -> !network.sent(since, CAMPAIGN.from(follower())).isEmpty())) {
      String message = follower() + " got too few votes, and did not begin another election";
      throw new Finding(Requirement.ELECTION_TIMEOUT, follower(), message)
          .with(sent(elections.requestsOf(follower())));
    }
  }

  /// Requests of the old leader and of a lost election arrive in a later term, one on each link.
  ///
  /// Exposes a node that accepts a request of an old term, or lowers its own term.
  private void oldRequests() {
    elections.elect(follower(), followers());
    observe(List.of());
    MessageMatcher old =
        APPEND.inTerm(term()).or(VOTE.from(follower()).and(packet -> packet.term() <= term()));
    HashSet<String> links = new HashSet<>();
    network.sent(0, old.but(DELIVERED)).reversed().stream()
        .filter(packet -> links.add(packet.from() + packet.to()))
        .forEach(network::deliver);
    require(!links.isEmpty(), "the old leader sent no heartbeat");
    observe(List.of());
  }
}
