package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.wire.MessageMatcher.ALL;
import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;

import io.raftctl.lab.testraft.network.Call;
import io.raftctl.lab.testraft.network.Feature;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import java.util.List;

/// Situations in which entries are copied and committed (§5.3).
final class ReplicationStage extends Schedule {
  private static final int UNCOMMITTED_ENTRIES = 3;
  private static final int MISSED_ENTRIES = 4;

  ReplicationStage(TestedCluster cluster) {
    super(cluster);
  }

  @Override
  List<Situation> situations(boolean knowsVotes, boolean knowsLogs) {
    return List.of(
        new Situation("clients at all nodes", 1, true, this::clientsAtAllNodes)
            .needing(Feature.ANSWERS),
        new Situation("an entry with one copy too few", 2, knowsLogs, this::oneCopyTooFew),
        new Situation("a follower that lags", 3, knowsLogs, this::laggingFollower),
        new Situation(
            "a commit that the next leader does not know", 3, knowsLogs, this::unknownCommit),
        new Situation("a pause before applyCh", 1, true, this::pausedApply).needing(Feature.LAB),
        new Situation(
                "the number of messages and bytes", 2, knowsLogs, new CourseLimits(this)::traffic)
            .needing(Feature.LAB)
            .warning());
  }

  /// Clients write, compare and read without any fault, first at the leader and then at all nodes.
  ///
  /// Exposes wrong answers of the state machine, such as a `cas` that ignores the old value.
  private void clientsAtAllNodes() {
    for (String type : List.of("write", "cas", "read")) {
      Call call = network.ask(leader(), type, key());
      network.await(stepTimeoutMicros, call::isAnswered);
      require(call.isDone(), "'" + call + "' got " + call.answer());
    }
    network.clients().skipValue(key());
    clients.ask(List.of(leader()), "cas");
    clients.work(1);
  }

  /// The leader's new entries reach one follower fewer than a commit needs.
  ///
  /// Exposes a commit, or an answer to a client, without a majority.
  private void oneCopyTooFew() {
    network.allowOnly(MessageMatcher.between(leader(), followers().subList(0, majority - 2)));
    clients.send(UNCOMMITTED_ENTRIES);
    observe(followers());
  }

  /// A follower misses several entries and gets a read. Then another node becomes the leader.
  ///
  /// Exposes reads from a follower's own state, a missing check of `prevLogIndex`, and a leader
  /// that does not lower `nextIndex`.
  private void laggingFollower() {
    network.allowOnly(ALL.but(MessageMatcher.at(follower())));
    clients.write(leader(), MISSED_ENTRIES);
    clients.ask(List.of(follower()), "read");
    // A new leader begins at the end of its log, so the follower must refuse.
    elections.electAnyBut(follower());
  }

  /// The leader commits a write, and is replaced before any follower learns the new commit index.
  /// The next leader gets a read at once.
  ///
  /// Exposes a leader that answers reads before it has committed an entry of its own term (§8).
  private void unknownCommit() {
    long last = cluster.lastIndex();
    network.allowOnly(
        ALL.but(APPEND.and(packet -> network.judge().numbering().commitIndex(packet) > last)));
    clients.write(leader(), 1);
    List<String> holders = network.judge().commits().holders(term(), last + 1);
    require(!holders.isEmpty(), "the leader changed too early");
    elections.elect(holders.getFirst(), followers());
    clients.ask(holders.subList(0, 1), "read");
    clients.write(holders.getFirst(), 1);
  }

  /// A follower's next send on `applyCh` is delayed, while further entries are committed.
  ///
  /// Exposes commands that several goroutines send, so that one can overtake another.
  private void pausedApply() {
    long end = network.now() + pauseNextApply(follower());
    for (int write = 0; write < 2; write++) {
      clients.propose(1);
      observe(List.of());
    }
    require(cluster.ledTerm() == term(), "the leader changed too early");
    network.pass(end - network.now());
    requirePause();
  }
}
