package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.wire.MessageMatcher.ALL;
import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.VOTE;

import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Rpc;
import java.util.List;

/// Provokes the messages in which the fields of Figure 2 differ from each other, so that those with
/// unknown names can be inferred. A program whose names are all known is left alone.
final class FieldProbes {
  private static final long ELECTION_MICROS_MAX = 15 * TestedCluster.SECOND;
  private static final int WRITES = 3;

  /// Only an election with a single candidate shows what a granted vote looks like.
  private static final int ELECTIONS_MAX = 5;

  private final TestedCluster cluster;
  private final Network network;

  FieldProbes(TestedCluster cluster) {
    this.cluster = cluster;
    this.network = cluster.network;
  }

  /// Requests of the first term arrive again in the next one, which shows what a refusal looks
  /// like.
  void probeElections() {
    if (network.nodes().size() < 3 || knowsAnswers()) {
      return;
    }
    network.inferFields();
    for (int round = 0; round < ELECTIONS_MAX && (round == 0 || !knowsAnswers()); round++) {
      long first = cluster.ledTerm();
      if (first == 0 || !network.dialect().knows(Rpc.Kind.VOTE) || !replaceLeader()) {
        return;
      }
      for (MessageMatcher kind : List.of(VOTE, APPEND)) {
        network.last(kind.inTerm(first).to(cluster.leader())).ifPresent(network::deliver);
      }
      network.pass(cluster.reactionMicros());
      network.inferFields();
    }
  }

  private boolean knowsAnswers() {
    return cluster.followsElections() && network.dialect().knows(Rpc.Kind.APPEND_REPLY);
  }

  /// A second round is needed if the last entry's index happens to equal its term.
  void probeLogs() {
    if (network.nodes().size() >= 3 && cluster.followsElections()) {
      for (int round = 0; round < 2 && network.dialect().needsInference(); round++) {
        writeAndElect();
      }
    }
  }

  /// A follower misses some writes, so its `prevLogIndex` differs from `leaderCommit`. Then an
  /// election shows how candidates name their last entry.
  private void writeAndElect() {
    String lagging =
        network.nodes().get(network.nodes().getFirst().equals(cluster.leader()) ? 1 : 0);
    network.allowOnly(ALL.but(MessageMatcher.at(lagging)));
    for (int write = 0; write < WRITES; write++) {
      var _ = cluster.tryWrite();
    }
    network.pass(cluster.reactionMicros());
    cluster.settle();
    network.pass(cluster.reactionMicros());
    long oldTerm = cluster.ledTerm();
    if (replaceLeader()) {
      cluster.settle();
      // A refusal to a second leader tells the status from a field with the leader's id.
      network.last(APPEND.inTerm(oldTerm).to(cluster.leader())).ifPresent(network::deliver);
    }
    network.pass(cluster.reactionMicros());
    network.inferFields();
  }

  private boolean replaceLeader() {
    long before = cluster.ledTerm();
    network.allowOnly(ALL.but(APPEND.inTerm(before)));
    boolean isReplaced = network.await(ELECTION_MICROS_MAX, () -> cluster.ledTerm() > before);
    network.allowOnly(ALL);
    network.pass(cluster.reactionMicros());
    return isReplaced;
  }
}
