package io.raftctl.lab.trial;

import static io.raftctl.lab.trial.wire.Packets.ALL;
import static io.raftctl.lab.trial.wire.Packets.APPEND;
import static io.raftctl.lab.trial.wire.Packets.CAMPAIGN;
import static io.raftctl.lab.trial.wire.Packets.DELIVERED;
import static io.raftctl.lab.trial.wire.Packets.NONE;
import static io.raftctl.lab.trial.wire.Packets.OTHER;
import static io.raftctl.lab.trial.wire.Packets.YES;

import io.raftctl.lab.trial.network.Call;
import io.raftctl.lab.trial.network.Network;
import io.raftctl.lab.trial.wire.Packet;
import io.raftctl.lab.trial.wire.Packets;
import io.raftctl.lab.trial.wire.Rpc;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// Measures the timeouts of a program, and waits until its cluster works. All later waits are
/// multiples of the measured times.
public final class TestedCluster {
  static final long SECOND = 1_000_000;

  /// The longest election timeout that a program may have.
  private static final long TIMEOUT_MAX = 15 * SECOND;

  /// The most times that a slow cluster gets more time to settle.
  private static final int ROUNDS_MAX = 10;

  final Network network;

  /// The slowest follower's election timeout, and the time between heartbeats, in microseconds.
  public long timeout = SECOND / 2;

  public long heartbeat = SECOND / 10;
  public boolean isMeasured;

  /// False in the first stage, because a program may not handle clients yet.
  boolean hasClients;

  TestedCluster(Network network) {
    this.network = network;
  }

  /// Whether the messages show enough to choose a leader.
  boolean followsElections() {
    return network.dialect.knows(Rpc.Kind.VOTE, Rpc.Kind.VOTE_REPLY, Rpc.Kind.APPEND);
  }

  boolean followsLogs() {
    boolean hasReplies = network.dialect.knows(Rpc.Kind.APPEND_REPLY);
    return followsElections() && hasReplies && network.judge.numbering.isKnown();
  }

  /// The highest term that any node has shown, and the highest one with a leader.
  long term() {
    return network.nodes.stream().mapToLong(network.judge::term).max().orElseThrow();
  }

  long ledTerm() {
    return network.judge.leaders.lastTerm();
  }

  long lastIndex() {
    return network.judge.logs.last(ledTerm()).index();
  }

  /// The newest leader. Without recognized messages, it is probably the node that sends most.
  String leader() {
    long since = network.now() - timeout;
    Comparator<String> busier =
        Comparator.comparingInt(it -> network.sent(since, ALL.from(it)).size());
    String known = network.judge.leaders.of(ledTerm());
    return known != null ? known : network.nodes.stream().max(busier).orElseThrow();
  }

  /// Watches the first election, and begins to judge.
  void recognize() {
    boolean hasLeader = awaitFirstLeader();
    network.pass(SECOND / 5);
    network.dialect.endFirstElection();
    network.judgeAgain(false);
    if (!hasLeader) {
      throw new Diagnosis(this, network, 0).finding();
    }
    if (network.nodes.size() > 1) {
      // The first time may include the slow start of a program, so the shorter of two counts.
      timeout = measureTimeout();
      settle();
      timeout = Math.min(timeout, measureTimeout());
      settle();
      measureHeartbeat();
      isMeasured = true;
    }
  }

  private boolean awaitFirstLeader() {
    boolean isAlone = network.nodes.size() == 1;
    boolean isActive = isAlone || network.await(TIMEOUT_MAX, () -> network.last(ALL).isPresent());
    long end = network.now() + (isActive ? 2 * TIMEOUT_MAX : SECOND);
    while (!network.await(SECOND / 2, () -> ledTerm() > 0) && network.now() < end && term() < 40) {
      // If the messages are unknown, only a client can see a leader.
      if ((network.dialect.types.isEmpty() || network.last(OTHER).isPresent()) && tryWrite()) {
        return true;
      }
    }
    return ledTerm() > 0;
  }

  /// Cuts all links, and waits until each follower begins to send.
  private long measureTimeout() {
    Packets asks = (followsElections() ? CAMPAIGN : ALL).but(ALL.from(leader()));
    network.allowed = NONE;
    long cut = network.last(DELIVERED).map(it -> it.deliveredMicros).orElse(0L);
    long since = network.now() + (followsElections() ? 0 : SECOND / 20);
    if (network.await(TIMEOUT_MAX, () -> !network.sent(since, asks).isEmpty())) {
      long first = network.now() - cut;
      int followers = network.nodes.size() - 1;
      boolean all =
          network.await(TIMEOUT_MAX, () -> network.senders(since, asks).size() == followers);
      return Math.clamp(all ? network.now() - cut : 2 * first, SECOND / 10, TIMEOUT_MAX);
    } else if (followsElections()) {
      throw new Diagnosis(this, network, since).noCandidate();
    }
    return timeout;
  }

  private void measureHeartbeat() {
    Packets link = ALL.from(leader()).to(leader().equals("n0") ? "n1" : "n0");
    long since = network.now();
    network.pass(timeout);
    long[] at = network.sent(since, link).stream().mapToLong(Packet::micros).toArray();
    long[] gaps =
        IntStream.range(1, at.length).mapToLong(i -> at[i] - at[i - 1]).sorted().toArray();
    heartbeat = gaps.length == 0 ? timeout / 2 : Math.max(SECOND / 100, gaps[gaps.length * 2 / 3]);
  }

  /// Sends the first writes, and learns from them how the program numbers its entries.
  void beginWrites() {
    hasClients = true;
    try {
      settle();
      settle();
      network.pass(3 * heartbeat);
    } finally {
      network.judgeAgain(true); // A broken rule replaces the lack of progress that follows from it.
    }
  }

  /// Heals the network, and waits until a leader has all nodes as its followers.
  ///
  /// @throws io.raftctl.lab.trial.judge.Finding if the cluster makes no progress
  void settle() {
    network.allowed = ALL;
    long last = lastIndex();
    HashSet<String> tried = new HashSet<>();
    long since = network.now();
    int rounds = 0;
    while (!(followsElections() ? isSettled() : tryWrite())) {
      if (network.now() - since > 15 * timeout + 5 * SECOND) {
        if (++rounds == ROUNDS_MAX
            || !(tried.addAll(repairs(since, last)) || isOverloaded(since))) {
          throw new Diagnosis(this, network, since).finding();
        }
        since = network.now();
      }
    }
  }

  /// The places to which leaders have gone back for a follower. A leader that goes back by one
  /// entry in each heartbeat is slow, but right.
  private List<String> repairs(long since, long lastAtStart) {
    Packets current = APPEND.inTerm(ledTerm());
    long first =
        network.sent(0, current).stream()
            .findFirst()
            .map(it -> it.rpc.previous().index())
            .orElse(0L);
    return network.sent(since, APPEND.and(it -> !it.rpc.log().isEmpty())).stream()
        .filter(it -> it.rpc.previous().index() < Math.max(lastAtStart, it.is(current) ? first : 0))
        .map(it -> it.to + it.rpc.previous())
        .toList();
  }

  /// Whether raftctl itself was too slow to carry the messages, which is not the program's fault.
  private boolean isOverloaded(long since) {
    Packets late = DELIVERED.and(it -> it.deliveredMicros - it.micros() > SECOND / 50);
    return network.sent(since, late).size() > network.sent(since, DELIVERED).size() / 10;
  }

  private boolean isSettled() {
    long since = network.now();
    if (!network.await(timeout, () -> ledTerm() == term()) || (hasClients && !tryWrite())) {
      return false;
    }
    long term = ledTerm();
    long last = lastIndex();
    // A test after each message would be too slow for a leader that retries without a pause.
    for (long end = network.now() + timeout; term() == term && network.now() < end; ) {
      if (behind(since, last).isEmpty()) {
        return true;
      }
      network.pass(heartbeat / 8);
    }
    return false;
  }

  /// The followers that have not accepted the leader's log up to an index. A program that has only
  /// elections may not answer heartbeats; then a delivered one is enough.
  List<String> behind(long since, long index) {
    Packets current = (followsLogs() ? Packets.reaching(index) : APPEND).inTerm(ledTerm());
    List<String> left = new ArrayList<>(network.nodes);
    left.remove(leader());
    left.removeAll(network.senders(since, YES.and(DELIVERED).answering(current)));
    if (!followsLogs() && network.last(YES.answering(APPEND)).isEmpty()) {
      network.sent(since, current.and(DELIVERED)).forEach(it -> left.remove(it.to));
    }
    return left;
  }

  private boolean tryWrite() {
    long term = term();
    long pause = network.now() + timeout / 2;
    List<String> asked = followsElections() ? List.of(leader()) : network.nodes;
    var calls =
        asked.stream().map(it -> network.ask(it, "write", network.clients.newKey())).toList();
    BooleanSupplier isDone = () -> calls.stream().anyMatch(Call::isDone);
    BooleanSupplier isOver = () -> term() > term || calls.stream().allMatch(Call::isAnswered);
    network.await(2 * timeout + SECOND, () -> isDone.getAsBoolean() || isOver.getAsBoolean());
    return network.await(pause - network.now(), isDone);
  }
}
