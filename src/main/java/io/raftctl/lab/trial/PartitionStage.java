package io.raftctl.lab.trial;

import static io.raftctl.lab.trial.wire.Packets.ALL;
import static io.raftctl.lab.trial.wire.Packets.APPEND;
import static io.raftctl.lab.trial.wire.Packets.ENTRIES;
import static io.raftctl.lab.trial.wire.Packets.NONE;
import static io.raftctl.lab.trial.wire.Packets.PRE_VOTE;
import static io.raftctl.lab.trial.wire.Packets.REPLY;
import static io.raftctl.lab.trial.wire.Packets.VOTE;
import static io.raftctl.lab.trial.wire.Packets.YES;

import io.raftctl.lab.trial.wire.Packets;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Situations in which logs and leaders differ (§5.4, §8).
final class PartitionStage extends Script {
  /// Whether an attempt has kept a new leader's entries from a majority. Some leaders step down
  /// then, so later attempts leave this step out.
  private boolean hasWithheld;

  PartitionStage(TestedCluster cluster) {
    super(cluster);
  }

  @Override
  List<Situation> situations(boolean votes, boolean logs) {
    return List.of(
        new Situation("a candidate with a shorter log", 3, logs, this::shorterLog),
        new Situation("a read at a deposed leader", 3, votes, this::deposedLeader),
        new Situation("a longer log of an old term", 3, logs, this::conflictingLog),
        new Situation("a heartbeat before a conflict", 3, logs, this::heartbeatBeforeConflict),
        new Situation("a candidate that lacks one entry", 3, logs, this::slightlyOlderLog),
        new Situation("Figure 8", 3, logs, this::figure8),
        new Situation("random partitions", 2, true, clients::randomPartitions));
  }

  private void shorterLog() {
    network.allowed = ALL.but(Packets.at(node));
    clients.write(leader, 4);
    observe(List.of());
    elections.timeOut(node);
    campaign(node);
  }

  /// Lets a node with an old log ask all others, long enough that they miss their leader.
  private void campaign(String it) {
    if (elections.favor(it, network.nodes, 2 * cluster.timeout)) {
      clients.write(it, 2);
    }
  }

  private void deposedLeader() {
    clients.write(leader, 1);
    observe(List.of());
    elections.elect(node, followers);
    clients.write(node, 1);
    clients.ask(List.of(leader), "read");
  }

  /// The old leader has the longest log, but its last entries are of an old term (Figure 7f). It
  /// asks for votes, gets a request with a conflict, and at last shows what it has applied.
  private void conflictingLog() {
    network.allowed = ALL.but(ENTRIES);
    clients.send(7);
    elections.elect(node, followers);
    clients.write(node, 2);
    long next = cluster.ledTerm();
    release(REPLY.or(VOTE.inTerm(next)).to(leader));
    network.allowed = network.allowed.or(ALL.from(leader).and(it -> it.term() <= next));
    Packets asks = PRE_VOTE.or(it -> it.term() > next).from(leader);
    long deposed = network.now();
    network.await(patience, () -> !network.sent(deposed, asks).isEmpty());
    campaign(leader);
    elections.electAnyBut(leader);
    readAtOldLeader();
  }

  /// The old leader accepts heartbeats, while the entries after `prevLogIndex` are still its own.
  /// They must not count as copies, and it must not apply them.
  private void heartbeatBeforeConflict() {
    Packets news = ENTRIES.and(Packets.reaching(cluster.lastIndex() + 1));
    network.allowed = ALL.but(news);
    clients.send(4);
    elections.elect(node, followers);
    Packets heartbeats = Packets.at(node).but(news).but(Packets.CAMPAIGN).but(APPEND.to(node));
    network.allowed =
        heartbeats.or(news.and(Packets.between(node, followers.subList(1, majority - 1))));
    network.pass(cluster.heartbeat / 2);
    boolean hasNoOp = !network.sent(begin, news.from(node)).isEmpty();
    if (!hasNoOp && !hasWithheld) {
      clients.send(2);
      observe(allBut(node));
      hasWithheld = true;
    }
    network.allowed = heartbeats.or(news.from(node).but(ALL.to(leader)));
    clients.write(node, 1);
    observe(List.of());
    readAtOldLeader();
  }

  private void readAtOldLeader() {
    cluster.settle();
    elections.elect(leader, network.nodes);
    cluster.settle();
    clients.ask(List.of(leader), "read");
  }

  /// The other followers get one more entry just before a request for votes. So the candidate has
  /// passed its PreVote, and its log is only a little older.
  private void slightlyOlderLog() {
    network.allowed = ALL.but(ENTRIES);
    clients.send(1);
    elections.candidates(1);
    network.allowed = NONE;
    repeat(ENTRIES.but(ALL.to(node)));
    network.pass(cluster.heartbeat / 2);
    elections.collectVote(node, network.nodes);
  }

  /// A new leader copies entries of the old one to a majority, but none of its own (Figure 8c).
  private void figure8() {
    long first = cluster.lastIndex() + 1;
    // With three nodes, one confirmation would commit the entries.
    Packets held = majority > 2 ? NONE : YES.answering(Packets.reaching(first));
    network.allowed = Packets.between(leader, List.of(node)).but(held);
    network.ask(leader, "write", key);
    clients.confirm(2);
    await(followers, cluster.heartbeat, () -> false);
    elections.elect(node, followers);
    long next = cluster.ledTerm();
    // A request with an entry of the new term passes only if it will be refused.
    Packets fits =
        it ->
            it.rpc.previous().index() < first || holders(it.rpc.previous().index()).contains(it.to);
    Packets own = APPEND.and(it -> it.rpc.last().term() == next).and(fits);
    network.allowed = network.allowed.but(own);
    // A leader that always sends an entry of its own along cannot make the mistake.
    BooleanSupplier isCopied =
        () -> holders(first).size() + 1 >= majority || !network.sent(begin, own).isEmpty();
    require(network.await(patience, isCopied), node + " did not copy the old entries");
    observe(List.of());
    clients.propose(1); // An entry of its own that only the leader has commits nothing either.
    network.pass(cluster.heartbeat / 2);
    repeat(YES.answering(APPEND.inTerm(next)));
    observe(List.of());
    cluster.settle();
    clients.ask(network.nodes, "read");
  }

  private List<String> holders(long index) {
    return network.judge.commits.holders(cluster.ledTerm(), index);
  }
}
