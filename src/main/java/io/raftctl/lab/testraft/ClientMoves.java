package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.Schedule.require;
import static io.raftctl.lab.testraft.wire.MessageMatcher.YES;

import io.raftctl.lab.testraft.network.Call;
import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import java.util.List;
import java.util.stream.Stream;

/// The steps of a [Schedule] in which clients send requests.
final class ClientMoves {
  private static final List<String> REQUEST_MIX = List.of("read", "read", "write", "cas");
  private static final int PARTITIONS = 3;
  private static final int TIMEOUTS_PER_PARTITION = 3;
  private static final int REQUESTS_A_ROUND = 20;

  /// The same if each entry that a follower misses costs a heartbeat later.
  private static final int REQUESTS_IF_REPAIR_IS_SLOW = 4;

  private final Schedule schedule;
  private final TestedCluster cluster;
  private final Network network;

  ClientMoves(Schedule schedule, TestedCluster cluster, Network network) {
    this.schedule = schedule;
    this.cluster = cluster;
    this.network = network;
  }

  /// Writes the key several times, each after the answer to the last.
  void write(String target, int count) {
    long end = network.now() + schedule.stepTimeoutMicros;
    for (int done = 0; done < count; ) {
      Call call = network.ask(target, "write", schedule.key());
      if (network.await(schedule.stepTimeoutMicros, call::isAnswered) && call.isDone()) {
        done++;
      } else {
        new Diagnosis(cluster, network, schedule.startMicros())
            .requireCommit(call, schedule.stepTimeoutMicros);
        require(network.now() < end, target + " acknowledged no write");
        network.pass(cluster.heartbeatMicros());
      }
    }
  }

  /// Sends writes of other keys to the newest leader. They may never be committed.
  ///
  /// @return the AppendEntries that have the first of them
  MessageMatcher propose(int count) {
    for (int i = 0; i < count; i++) {
      network.ask(cluster.leader(), "write", network.clients().newKey());
    }
    return MessageMatcher.reaching(cluster.lastIndex() + 1).inTerm(cluster.ledTerm());
  }

  /// Waits until the leader has sent a new entry.
  void send(int count) {
    List<String> heldFollowers = schedule.allBut(cluster.leader());
    schedule.expect(
        propose(count), schedule.startMicros(), heldFollowers, "the leader sent no new entry");
  }

  /// Waits until the chosen follower has confirmed a new entry.
  void confirm(int count) {
    MessageMatcher confirmation = YES.from(schedule.follower()).answering(propose(count));
    List<String> heldFollowers = schedule.allBut(schedule.leader(), schedule.follower());
    schedule.expect(
        confirmation,
        schedule.startMicros(),
        heldFollowers,
        schedule.follower() + " confirmed no entry");
  }

  /// Sends a request for the key to each running node. A node that does not answer is right, too.
  void ask(List<String> nodes, String type) {
    if (!network.takes(type)) {
      return;
    }
    List<Call> calls =
        nodes.stream()
            .filter(network::isRunning)
            .map(node -> network.ask(node, type, schedule.key()))
            .toList();
    network.await(cluster.reactionMicros(), () -> calls.stream().allMatch(Call::isAnswered));
  }

  /// Sends random requests for about this many election timeouts. A new key keeps the check short.
  void work(int timeouts) {
    int requests = cluster.repairsSlowly() ? REQUESTS_IF_REPAIR_IS_SLOW : REQUESTS_A_ROUND;
    ask(probedNodes(), "read");
    schedule.useNewKey();
    for (int i = 0; i < requests; i++) {
      String type = REQUEST_MIX.get(schedule.random().nextInt(REQUEST_MIX.size()));
      String target =
          schedule.random().nextBoolean() ? schedule.shuffled().getFirst() : cluster.leader();
      if (network.takes(type)) {
        network.ask(target, type, schedule.key());
      }
      // Half of the requests follow without a pause, so that they overlap.
      long pauseMicros = 2L * timeouts * workUnitMicros() / requests;
      network.pass(schedule.random().nextLong(2) * pauseMicros);
    }
    ask(probedNodes(), "write");
    ask(probedNodes(), "read");
  }

  /// An election timeout. A long one counts less, down to half, so that a run stays within minutes.
  /// That still leaves time for an election in each partition.
  private long workUnitMicros() {
    return Math.clamp(TestedCluster.SECOND, cluster.timeoutMicros() / 2, cluster.timeoutMicros());
  }

  /// All nodes, or only the old and the new leader if entries are costly to repair.
  private List<String> probedNodes() {
    return cluster.repairsSlowly()
        ? Stream.of(schedule.leader(), cluster.leader()).distinct().toList()
        : network.nodes();
  }

  /// Clients work during random partitions, the first of which cuts off the leader. That exposes
  /// any bug that the other schedules miss, by chance.
  void randomPartitions() {
    for (int round = 0; round < cluster.randomRounds(PARTITIONS); round++) {
      int size = schedule.random().nextInt(1, schedule.majority);
      var side = round == 0 ? List.of(schedule.leader()) : schedule.shuffled().subList(0, size);
      network.allowOnly(packet -> side.contains(packet.from()) == side.contains(packet.to()));
      work(TIMEOUTS_PER_PARTITION);
    }
  }
}
