package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.wire.MessageMatcher.ALL;
import static io.raftctl.lab.testraft.wire.MessageMatcher.CAMPAIGN;
import static io.raftctl.lab.testraft.wire.MessageMatcher.ENTRIES;
import static io.raftctl.lab.testraft.wire.MessageMatcher.NONE;

import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.network.Feature;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import java.util.List;
import java.util.Optional;

/// Situations in which a node is killed right after a promise (Figure 2, State).
final class RestartStage extends Schedule {
  private static final int ELECTION_ATTEMPTS = 2;
  private static final int LATER_VOTE_ATTEMPTS = 3;

  private int electionsMissed;
  private int laterVotesMissed;

  RestartStage(TestedCluster cluster) {
    super(cluster);
  }

  @Override
  List<Situation> situations(boolean knowsVotes, boolean knowsLogs) {
    return List.of(
        new Situation("a restart after a vote", 3, knowsVotes, this::afterVote),
        new Situation(
            "a restart after a vote in a known term", 3, knowsVotes, this::afterLaterVote),
        new Situation("a restart after a won election", 3, knowsVotes, this::afterElection),
        new Situation("a restart after a confirmed entry", 2, knowsLogs, this::afterEntry),
        new Situation("a restart after a conflict", 3, knowsLogs, this::afterConflict),
        new Situation("a restart of all nodes", 1, true, this::allNodes),
        new Situation("random restarts", 1, true, this::randomRestarts),
        new Situation("replies before a save", 2, knowsLogs, this::unsavedReplies)
            .needing(Feature.SAVE_REPORTS));
  }

  /// A node votes for one candidate and is restarted. Then a rival of the same term asks it.
  ///
  /// Exposes a term or a vote that is not saved before the reply.
  private void afterVote() {
    List<String> rivals = elections.candidates(2);
    var vote = elections.collectVote(rivals.getLast(), allBut(rivals.getFirst()));
    List<String> voter = List.of(vote.orElseThrow(() -> new Missed("no node voted")).from());
    network.allowOnly(NONE);
    restart(voter);
    elections.collectVote(rivals.getFirst(), voter);
  }

  /// The old leader learns of a new term from the refusal of its heartbeat, and only then votes in
  /// it. It is restarted, and a rival of the same term asks it.
  ///
  /// Exposes a vote that is saved only together with a new term.
  private void afterLaterVote() {
    List<String> rivals = elections.candidates(2);
    MessageMatcher heartbeats = MessageMatcher.APPEND.from(leader()).to(rivals.getFirst());
    MessageMatcher refusal =
        ALL.from(rivals.getFirst()).answering(heartbeats).inTerm(elections.nextTerm());
    network.allowOnly(refusal);
    network.last(heartbeats).ifPresent(network::deliver);
    network.await(cluster.heartbeatMicros(), () -> !sent(refusal).isEmpty());
    // A deposed leader may campaign very soon, so each further attempt leaves it less time.
    network.pass((cluster.heartbeatMicros() / 4) >> (2 * laterVotesMissed));
    List<String> voter = List.of(leader());
    if (elections.collectVote(rivals.getLast(), voter).isEmpty()) {
      // A leader that campaigns at once never gives such a vote.
      require(++laterVotesMissed >= LATER_VOTE_ATTEMPTS, "the old leader did not vote");
      return;
    }
    network.allowOnly(NONE);
    restart(voter);
    elections.collectVote(rivals.getFirst(), voter);
  }

  /// A candidate wins, and is restarted before it gets a command. Then a rival of the same term
  /// asks it.
  ///
  /// Exposes a candidate that does not save its new term and its own vote.
  private void afterElection() {
    List<String> rivals = elections.candidates(2);
    String winner = rivals.getLast();
    MessageMatcher asks = elections.requestsOf(winner);
    release(asks.or(MessageMatcher.REPLY.answering(asks)));
    boolean hasWon =
        network.await(
            cluster.timeoutMicros(),
            () -> winner.equals(network.judge().leaders().of(elections.nextTerm())));
    // Voters that stay loyal to their old leader for a while never allow this election.
    require(hasWon || ++electionsMissed >= ELECTION_ATTEMPTS, "no candidate won");
    network.allowOnly(NONE);
    restart(List.of(winner));
    repeat(elections.requestsOf(rivals.getFirst()).to(winner));
    observe(List.of());
  }

  /// A follower confirms two entries and is restarted. It then gets no entries, so a refusal or its
  /// next request for votes shows its log.
  ///
  /// Exposes entries that are not saved before the reply.
  private void afterEntry() {
    network.allowOnly(MessageMatcher.at(follower()).or(ALL.but(ENTRIES)));
    clients.confirm(1);
    awaitRoundTrip(); // The next request must begin after the first entry.
    clients.confirm(1);
    long last = cluster.lastIndex();
    network.allowOnly(
        ALL.but(CAMPAIGN)
            .but(ALL.to(follower()).and(packet -> packet.rpc().previous().index() != last)));
    restart(List.of(follower()));
    observe(List.of());
    elections.timeOut(follower());
  }

  /// A deposed leader replaces its last entries with those of the new one, and is restarted. Its
  /// next request for votes shows its log.
  ///
  /// Exposes a follower that saves appended entries, but not those that replace others.
  private void afterConflict() {
    network.allowOnly(ALL.but(ENTRIES));
    clients.send(1);
    elections.elect(follower(), followers());
    // Only an uncommitted entry counts, because a snapshot could explain the loss of another one.
    network.allowOnly(MessageMatcher.at(leader()).or(ALL.but(ENTRIES)).but(CAMPAIGN));
    MessageMatcher confirmation = MessageMatcher.YES.from(leader()).answering(clients.propose(1));
    expect(
        confirmation, startMicros(), allBut(leader(), follower()), leader() + " replaced no entry");
    network.allowOnly(ALL.but(MessageMatcher.at(leader())));
    restart(List.of(leader()));
    elections.timeOut(leader());
  }

  /// All nodes are killed after acknowledged writes, and restarted. Then clients read.
  ///
  /// Exposes a log that is not loaded or not applied again after a start.
  private void allNodes() {
    clients.ask(network.nodes(), "write");
    restart(network.nodes());
    cluster.settle();
    clients.ask(network.nodes(), "read");
  }

  /// The leader, a follower and a random node are killed and restarted while clients work.
  ///
  /// Exposes any state that a restart loses, by chance.
  private void randomRestarts() {
    List<String> victims = List.of(leader(), follower(), shuffled().getFirst());
    for (String victim : victims.subList(0, cluster.randomRounds(victims.size()))) {
      network.kill(victim);
      clients.work(1);
      network.start(List.of(victim));
      clients.work(1);
    }
  }

  /// Examines all votes and confirmations of the run so far.
  ///
  /// Exposes a missing save on a path that no restart has followed, and a save after the reply.
  private void unsavedReplies() {
    Optional<Finding> unsaved = network.judge().unsavedReply();
    if (unsaved.isPresent()) {
      throw unsaved.get();
    }
  }
}
