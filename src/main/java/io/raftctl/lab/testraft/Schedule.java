package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.DELIVERED;

import io.raftctl.lab.testraft.network.Feature;
import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Builds the situations of a stage by holding back and repeating packets. Each attempt begins with
/// a settled cluster.
abstract class Schedule {
  /// The program's own timeouts decide some steps, so an attempt may miss its situation.
  static final int ATTEMPTS_MAX = 6;

  /// A step may take this many elections, and one more second on a busy machine.
  private static final int ELECTIONS_PER_STEP = 4;

  /// @param nodesMin a smaller cluster cannot get into this situation
  /// @param isPossible whether the messages that its steps need are recognized
  /// @param needs a program without these features is not tested in this situation
  /// @param onlyWarns whether its findings are warnings, so that a run can pass without it
  record Situation(
      String title,
      int nodesMin,
      boolean isPossible,
      Runnable steps,
      List<Feature> needs,
      boolean onlyWarns) {
    Situation(String title, int nodesMin, boolean isPossible, Runnable steps) {
      this(title, nodesMin, isPossible, steps, List.of(), false);
    }

    Situation needing(Feature feature) {
      return new Situation(title, nodesMin, isPossible, steps, List.of(feature), onlyWarns);
    }

    Situation warning() {
      return new Situation(title, nodesMin, isPossible, steps, needs, true);
    }

    /// Whether it concerns this kind of program.
    boolean appliesTo(Network network) {
      return needs.stream().allMatch(network::has);
    }
  }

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

  /// The time limit of one step.
  final long stepTimeoutMicros;

  private SplittableRandom random = new SplittableRandom(0);
  private String leader = "";
  private List<String> followers = List.of();
  private long term;
  private long startMicros;
  private int key;

  Schedule(TestedCluster cluster) {
    this.cluster = cluster;
    this.network = cluster.network;
    this.clients = new ClientMoves(this, cluster, network);
    this.elections = new ElectionMoves(this, cluster, network);
    this.majority = network.nodes().size() / 2 + 1;
    this.stepTimeoutMicros = ELECTIONS_PER_STEP * cluster.timeoutMicros() + TestedCluster.SECOND;
  }

  /// Whether the program has the part of Raft that this stage tests.
  boolean isImplemented() {
    return true;
  }

  /// @param knowsVotes whether elections are recognized
  /// @param knowsLogs whether entries are recognized too
  abstract List<Situation> situations(boolean knowsVotes, boolean knowsLogs);

  /// Builds a situation, lets the cluster settle again, and checks the answers to the clients.
  ///
  /// @return the reason why it was not reached; empty if it was
  final String build(Situation situation, long seed, int attempts) throws InterruptedException {
    String missed = "the messages are not recognized";
    for (int i = 0; i < attempts && situation.isPossible && !missed.isEmpty(); i++) {
      random = new SplittableRandom(seed * ATTEMPTS_MAX + i + situation.title.hashCode());
      missed = attempt(situation.steps);
      network.clients().check();
      cluster.settle();
      missed = network.clients().check() ? missed : "the check ran out of time or memory";
    }
    return missed;
  }

  private String attempt(Runnable steps) {
    leader = cluster.leader();
    followers = shuffled().stream().filter(node -> !node.equals(leader)).toList();
    term = cluster.term();
    startMicros = network.now();
    useNewKey();
    try {
      steps.run();
      return "";
    } catch (Missed e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// The leader at the start of this attempt.
  final String leader() {
    return leader;
  }

  /// The other nodes, in random order.
  final List<String> followers() {
    return followers;
  }

  /// The follower that a situation singles out: the first one. In a cluster of one, the leader.
  final String follower() {
    return followers.isEmpty() ? leader : followers.getFirst();
  }

  /// The other followers that, together with [#follower], are one node short of a majority.
  final List<String> almostMajority() {
    return followers.subList(1, majority - 1);
  }

  /// The term at the start of this attempt.
  final long term() {
    return term;
  }

  final long startMicros() {
    return startMicros;
  }

  final SplittableRandom random() {
    return random;
  }

  /// The key that the clients use. No other attempt uses it.
  final int key() {
    return key;
  }

  final void useNewKey() {
    key = network.clients().newKey();
  }

  final List<String> shuffled() {
    List<String> nodes = new ArrayList<>(network.nodes());
    Collections.shuffle(nodes, random);
    return nodes;
  }

  final List<String> allBut(String... excluded) {
    return network.nodes().stream().filter(node -> !List.of(excluded).contains(node)).toList();
  }

  static void require(boolean hasHappened, String step) {
    if (!hasHappened) {
      throw new Missed(step);
    }
  }

  /// The matching packets that were sent in this attempt.
  final List<Packet> sent(MessageMatcher matcher) {
    return network.sent(startMicros, matcher);
  }

  /// Waits for the first matching packet since a time.
  ///
  /// @param heldFollowers as in [#await]
  /// @param step the reason to report if no such packet is sent
  final Packet expect(
      MessageMatcher matcher, long sinceMicros, List<String> heldFollowers, String step) {
    BooleanSupplier isSent = () -> !network.sent(sinceMicros, matcher).isEmpty();
    require(await(heldFollowers, stepTimeoutMicros, isSent), step);
    return network.sent(sinceMicros, matcher).getFirst();
  }

  /// Waits for a condition.
  ///
  /// @param heldFollowers nodes that must not start an election meanwhile. If no heartbeat reaches
  ///   one of them, it gets the last one again
  final boolean await(List<String> heldFollowers, long micros, BooleanSupplier condition) {
    long end = network.now() + micros;
    TreeMap<String, Long> repeated = new TreeMap<>();
    while (!network.await(cluster.pollMicros(), condition) && network.now() < end) {
      long due = network.now() - cluster.heartbeatMicros() - cluster.pollMicros();
      for (String node : heldFollowers) {
        Packet last = network.last(APPEND.to(node).and(DELIVERED)).orElse(null);
        if (last != null
            && Math.max(last.deliveredMicros(), repeated.getOrDefault(node, 0L)) < due) {
          network.deliver(last);
          repeated.put(node, network.now());
        }
      }
    }
    return condition.getAsBoolean();
  }

  /// Gives the nodes time to react, and a leader time to show its commit index.
  final void observe(List<String> heldFollowers) {
    await(heldFollowers, cluster.reactionMicros(), () -> false);
  }

  /// Pauses briefly, so that the nodes can handle the packets that have just arrived.
  final void awaitHandling() {
    network.pass(cluster.heartbeatMicros() / 4);
  }

  /// Pauses long enough for a request and its reply, but too briefly for an election.
  final void awaitRoundTrip() {
    network.pass(cluster.heartbeatMicros() / 2);
  }

  /// Delays a node's next send on `applyCh` for several heartbeats, and returns that time.
  final long pauseNextApply(String node) {
    long micros = Math.min(3 * cluster.reactionMicros(), 2 * TestedCluster.SECOND);
    network.lab().pauseNextApply(node, micros);
    return micros;
  }

  /// Call this once the node of [#pauseNextApply] has applied something.
  final void requirePause() {
    require(network.lab().hasPaused(), "raftctl could not pause a send on applyCh");
  }

  /// The snapshots that nodes have used in this way since a time, the last one first.
  final List<Step.Snapshot> snapshots(Step.Snapshot.Use use, long sinceMicros) {
    return network.steps().reversed().stream()
        .takeWhile(step -> step.micros() > sinceMicros)
        .flatMap(step ->
            step instanceof Step.Snapshot it && it.use() == use ? Stream.of(it) : Stream.empty())
        .toList();
  }

  final void restart(List<String> nodes) {
    nodes.forEach(network::kill);
    network.start(nodes);
  }

  /// Shows whether the chosen follower still has an entry. It gets no other packet than the next
  /// AppendEntries that begins at or after that entry.
  final void probeLog(long index) {
    clients.propose(1);
    MessageMatcher later =
        (network.judge().confirmsHeartbeats() ? APPEND : MessageMatcher.ENTRIES)
            .to(follower())
            .and(packet -> packet.rpc().previous().index() >= index)
            .but(DELIVERED);
    Packet probe = expect(later, startMicros, List.of(), "the leader sent no further entry");
    network.deliver(probe);
    expect(
        MessageMatcher.REPLY.answering(probe::equals),
        startMicros,
        List.of(),
        follower() + " did not answer");
  }

  /// Delivers the matching packets that were held back, and lets later ones pass.
  final void release(MessageMatcher matcher) {
    network.allowOnly(network.allowed().or(matcher));
    repeat(matcher.but(DELIVERED));
  }

  /// Delivers all matching packets of this attempt, even if they have arrived before.
  final void repeat(MessageMatcher matcher) {
    sent(matcher).forEach(network::deliver);
  }
}
