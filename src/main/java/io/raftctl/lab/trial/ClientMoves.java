package io.raftctl.lab.trial;

import static io.raftctl.lab.trial.Script.require;
import static io.raftctl.lab.trial.wire.Packets.YES;

import io.raftctl.lab.trial.network.Call;
import io.raftctl.lab.trial.network.Network;
import io.raftctl.lab.trial.wire.Packets;
import java.util.List;

/// The steps of a [Script] in which clients send requests.
record ClientMoves(Script script, TestedCluster cluster, Network network) {
  private static final int REQUESTS_A_ROUND = 20;

  /// Writes the key several times, each after the answer to the last.
  void write(String at, int count) {
    long end = network.now() + script.patience;
    for (int done = 0; done < count; ) {
      Call call = network.ask(at, "write", script.key);
      if (network.await(script.patience, call::isAnswered) && call.isDone()) {
        done++;
      } else {
        new Diagnosis(cluster, network, script.begin).requireCommit(call, script.patience);
        require(network.now() < end, at + " acknowledged no write");
        network.pass(cluster.heartbeat);
      }
    }
  }

  /// Sends writes of other keys to the newest leader. They may never be committed.
  ///
  /// @return the AppendEntries that have the first of them
  Packets propose(int count) {
    for (int i = 0; i < count; i++) {
      network.ask(cluster.leader(), "write", network.clients.newKey());
    }
    return Packets.reaching(cluster.lastIndex() + 1).inTerm(cluster.ledTerm());
  }

  /// Waits until the leader has sent a new entry.
  void send(int count) {
    List<String> calm = script.allBut(cluster.leader());
    script.expect(propose(count), script.begin, calm, "the leader sent no new entry");
  }

  /// Waits until `node` has confirmed a new entry.
  void confirm(int count) {
    Packets confirmation = YES.from(script.node).answering(propose(count));
    List<String> calm = script.allBut(script.leader, script.node);
    script.expect(confirmation, script.begin, calm, script.node + " confirmed no entry");
  }

  /// Sends a request for the key to each node. A node that does not answer is right, too.
  void ask(List<String> nodes, String type) {
    List<Call> calls = nodes.stream().map(it -> network.ask(it, type, script.key)).toList();
    network.await(2 * cluster.heartbeat + 50_000, () -> calls.stream().allMatch(Call::isAnswered));
  }

  /// Sends random requests for about this many election timeouts. A new key keeps the check short.
  void work(int timeouts) {
    ask(network.nodes, "read");
    script.key = network.clients.newKey();
    for (int i = 0; i < REQUESTS_A_ROUND; i++) {
      String type = List.of("read", "read", "write", "cas").get(script.random.nextInt(4));
      String at = script.random.nextBoolean() ? script.shuffled().getFirst() : cluster.leader();
      network.ask(at, type, script.key);
      network.pass(script.random.nextLong(2) * 2 * timeouts * cluster.timeout / REQUESTS_A_ROUND);
    }
    ask(network.nodes, "write");
    ask(network.nodes, "read");
  }

  /// Works during three partitions. The first one cuts off the leader.
  void randomPartitions() {
    for (int round = 0; round < 3; round++) {
      int size = script.random.nextInt(1, script.majority);
      var side = round == 0 ? List.of(script.leader) : script.shuffled().subList(0, size);
      network.allowed = it -> side.contains(it.from) == side.contains(it.to);
      work(3);
    }
  }
}
