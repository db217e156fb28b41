package io.raftctl.lab.trial;

import static io.raftctl.lab.trial.wire.Packets.ALL;
import static io.raftctl.lab.trial.wire.Packets.APPEND;

import io.raftctl.lab.trial.network.Call;
import io.raftctl.lab.trial.wire.Packets;
import java.util.List;

/// Situations in which entries are copied and committed (§5.3).
final class ReplicationStage extends Script {
  ReplicationStage(TestedCluster cluster) {
    super(cluster);
  }

  @Override
  List<Situation> situations(boolean votes, boolean logs) {
    return List.of(
        new Situation("clients at all nodes", 1, true, this::clientsAtAllNodes),
        new Situation("an entry with one copy too few", 2, logs, this::oneCopyTooFew),
        new Situation("a follower that lags", 3, logs, this::laggingFollower),
        new Situation("a commit that the next leader does not know", 3, logs, this::unknownCommit));
  }

  private void clientsAtAllNodes() {
    for (String type : List.of("write", "cas", "read")) {
      Call call = network.ask(leader, type, key);
      network.await(patience, call::isAnswered);
      require(call.isDone(), "'" + call + "' got " + call.answer);
    }
    network.clients.skipValue(key);
    clients.ask(List.of(leader), "cas");
    clients.work(1);
  }

  private void oneCopyTooFew() {
    network.allowed = Packets.between(leader, followers.subList(0, majority - 2));
    clients.send(3);
    observe(followers);
  }

  private void laggingFollower() {
    network.allowed = ALL.but(Packets.at(node));
    clients.write(leader, 4);
    clients.ask(List.of(node), "read");
    // A new leader begins at the end of its log, so the follower must refuse.
    elections.electAnyBut(node);
  }

  private void unknownCommit() {
    long last = cluster.lastIndex();
    network.allowed = ALL.but(APPEND.and(it -> network.judge.numbering.commitIndex(it) > last));
    clients.write(leader, 1);
    List<String> holders = network.judge.commits.holders(term, last + 1);
    require(!holders.isEmpty(), "the leader changed too early");
    elections.elect(holders.getFirst(), followers);
    clients.ask(holders.subList(0, 1), "read");
    clients.write(holders.getFirst(), 1);
  }
}
