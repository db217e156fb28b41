package io.raftctl.lab.trial;

import static io.raftctl.lab.trial.wire.Packets.APPEND;
import static io.raftctl.lab.trial.wire.Packets.DELIVERED;

import io.raftctl.lab.trial.network.Network;
import io.raftctl.lab.trial.wire.Packet;
import io.raftctl.lab.trial.wire.Packets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Attempts the situations of a stage, and holds back and repeats their packets. Each attempt
/// begins with a settled cluster.
abstract class Script {
  /// The program's own timeouts decide some steps, so an attempt may miss.
  private static final int ATTEMPTS_MAX = 6;

  /// @param nodesMin a smaller cluster cannot get into it
  /// @param isPossible whether the messages that its steps need are recognized
  record Situation(String title, int nodesMin, boolean isPossible, Runnable steps) {}

  /// An attempt has not reached its situation. The message names the missing step.
  static final class Missed extends RuntimeException {
    Missed(String step) {
      super(step, null, false, false);
    }
  }

  final TestedCluster cluster;
  final Network network;
  final ClientMoves clients;
  final ElectionMoves elections;
  final int majority;

  /// The time for one step: some elections, and a second for a busy machine.
  final long patience;

  // The state at the beginning of the current attempt. `node` is the first of the followers, whose
  // order is random. No other attempt uses `key`.
  SplittableRandom random = new SplittableRandom(0);
  String leader = "";
  List<String> followers = List.of();
  String node = "";
  long term;
  long begin;
  int key;

  Script(TestedCluster cluster) {
    this.cluster = cluster;
    this.network = cluster.network;
    this.clients = new ClientMoves(this, cluster, network);
    this.elections = new ElectionMoves(this, cluster, network);
    this.majority = network.nodes.size() / 2 + 1;
    this.patience = 4 * cluster.timeout + TestedCluster.SECOND;
  }

  /// @param votes whether elections are recognized
  /// @param logs whether entries are recognized too
  abstract List<Situation> situations(boolean votes, boolean logs);

  /// Builds a situation, lets the cluster settle again, and checks the answers to the clients.
  ///
  /// @return the reason for which it was not reached; empty if it was
  final String build(Situation situation, long seed) throws InterruptedException {
    String missed = "the messages are not recognized";
    for (int i = 0; i < ATTEMPTS_MAX && situation.isPossible && !missed.isEmpty(); i++) {
      random = new SplittableRandom(seed * ATTEMPTS_MAX + i + situation.title.hashCode());
      missed = attempt(situation.steps);
      network.clients.check();
      cluster.settle();
      missed = network.clients.check() ? missed : "the check ran out of time or memory";
    }
    return missed;
  }

  private String attempt(Runnable steps) {
    leader = cluster.leader();
    followers = shuffled().stream().filter(it -> !it.equals(leader)).toList();
    node = followers.isEmpty() ? leader : followers.getFirst();
    term = cluster.term();
    begin = network.now();
    key = network.clients.newKey();
    try {
      steps.run();
      return "";
    } catch (Missed e) {
      return String.valueOf(e.getMessage());
    }
  }

  List<String> shuffled() {
    List<String> nodes = new ArrayList<>(network.nodes);
    Collections.shuffle(nodes, random);
    return nodes;
  }

  List<String> allBut(String... nodes) {
    return network.nodes.stream().filter(it -> !List.of(nodes).contains(it)).toList();
  }

  static void require(boolean hasHappened, String step) {
    if (!hasHappened) {
      throw new Missed(step);
    }
  }

  /// Waits for the first packet of a kind since a time.
  Packet expect(Packets kind, long since, List<String> calm, String step) {
    require(await(calm, patience, () -> !network.sent(since, kind).isEmpty()), step);
    return network.sent(since, kind).getFirst();
  }

  /// Waits, and keeps the `calm` nodes from beginning an election: if no heartbeat reaches one of
  /// them, it gets the last one again.
  boolean await(List<String> calm, long micros, BooleanSupplier condition) {
    long end = network.now() + micros;
    TreeMap<String, Long> repeated = new TreeMap<>();
    while (!network.await(cluster.heartbeat / 8, condition) && network.now() < end) {
      long due = network.now() - cluster.heartbeat * 9 / 8;
      for (String each : calm) {
        Packet last = network.last(APPEND.to(each).and(DELIVERED)).orElse(null);
        if (last != null && Math.max(last.deliveredMicros, repeated.getOrDefault(each, 0L)) < due) {
          network.deliver(last);
          repeated.put(each, network.now());
        }
      }
    }
    return condition.getAsBoolean();
  }

  /// Gives the nodes the time to react, and a leader the time to show its commit index.
  void observe(List<String> calm) {
    await(calm, 2 * cluster.heartbeat + 50_000, () -> false);
  }

  /// Delivers the stopped packets of a kind, and lets later ones pass.
  void release(Packets kind) {
    network.allowed = network.allowed.or(kind);
    repeat(kind.but(DELIVERED));
  }

  /// Delivers all packets of a kind that were sent in this attempt.
  void repeat(Packets kind) {
    network.sent(begin, kind).forEach(network::deliver);
  }
}
