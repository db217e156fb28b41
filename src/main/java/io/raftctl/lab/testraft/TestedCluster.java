package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.wire.MessageMatcher.ALL;
import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.CAMPAIGN;
import static io.raftctl.lab.testraft.wire.MessageMatcher.DELIVERED;
import static io.raftctl.lab.testraft.wire.MessageMatcher.NONE;
import static io.raftctl.lab.testraft.wire.MessageMatcher.OTHER;
import static io.raftctl.lab.testraft.wire.MessageMatcher.YES;

import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.network.Call;
import io.raftctl.lab.testraft.network.Feature;
import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Rpc;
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

  /// With a longer election timeout, a run is shortened to stay within three minutes.
  private static final long LONG_TIMEOUT = 1_200_000;

  private static final long PAPER_TIMEOUT_MIN = 150_000;

  /// The most times that a slow cluster gets more time to settle.
  private static final int ROUNDS_MAX = 10;

  /// A round of settling lasts this many election timeouts, plus [#ROUND_EXTRA_MICROS].
  private static final int ROUND_TIMEOUTS = 15;

  /// The same with long timeouts, if the cluster has a leader.
  private static final int SHORT_ROUND_TIMEOUTS = 8;

  private static final long ROUND_EXTRA_MICROS = 5 * SECOND;

  /// The shortest election timeout and heartbeat interval that the waits assume.
  private static final long TIMEOUT_MIN = SECOND / 10;

  private static final long HEARTBEAT_MIN = SECOND / 100;

  /// A program that reaches this term without a leader will not elect one.
  private static final int FIRST_LEADER_TERM_MAX = 40;

  /// The time in which the first leader and its followers show all their kinds of messages.
  private static final long FIRST_MESSAGES_MICROS = SECOND / 5;

  /// The time in which a node may still answer packets that arrived before a cut.
  private static final long REPLY_MICROS = SECOND / 20;

  /// The heartbeats after the first writes, which show how the program numbers its commits.
  private static final int FIRST_COMMIT_HEARTBEATS = 3;

  /// raftctl is overloaded if it delivers more than one in [#LATE_ODDS] packets this late.
  private static final long LATE_MICROS = SECOND / 50;

  private static final int LATE_ODDS = 10;

  /// A wait checks its condition this often in a heartbeat interval or an election timeout.
  private static final int CHECKS_PER_INTERVAL = 8;

  /// A leader that needs so many heartbeats to find a follower's last entry repairs slowly.
  private static final int SLOW_REPAIR_STEPS = 3;

  final Network network;

  /// The slowest follower's election timeout. Like the heartbeat interval, it is a guess until
  /// [#isMeasured].
  private long timeoutMicros = SECOND / 2;

  private long heartbeatMicros = SECOND / 10;
  private boolean isMeasured;
  private final List<Finding> warnings = new ArrayList<>();

  /// False in the first stage, because a program may not handle clients yet.
  private boolean hasClients;

  private boolean repairsSlowly;

  TestedCluster(Network network) {
    this.network = network;
  }

  public long timeoutMicros() {
    return timeoutMicros;
  }

  public long heartbeatMicros() {
    return heartbeatMicros;
  }

  public boolean isMeasured() {
    return isMeasured;
  }

  /// Notes a problem that does not end the run.
  void warn(Finding warning) {
    warnings.add(warning);
  }

  List<Finding> takeWarnings() {
    List<Finding> taken = List.copyOf(warnings);
    warnings.clear();
    return taken;
  }

  boolean hasClients() {
    return hasClients;
  }

  /// Whether a leader has gone back by only one entry in each heartbeat.
  boolean repairsSlowly() {
    return repairsSlowly;
  }

  /// Whether the first terms have followed each other faster than the paper's shortest timeout.
  /// Such candidates overload raftctl themselves.
  boolean floodsWithElections() {
    return ledTerm() == 0
        && term() >= FIRST_LEADER_TERM_MAX
        && network.now() / term() < PAPER_TIMEOUT_MIN;
  }

  private boolean hasLongTimeouts() {
    return timeoutMicros > LONG_TIMEOUT;
  }

  /// The rounds of a situation with random faults. Long timeouts leave time for only one.
  int randomRounds(int usual) {
    return hasLongTimeouts() ? 1 : usual;
  }

  /// The pause between two checks of a condition.
  long pollMicros() {
    return heartbeatMicros / CHECKS_PER_INTERVAL;
  }

  /// The pause before a request is delivered again.
  long retryMicros() {
    return timeoutMicros / CHECKS_PER_INTERVAL;
  }

  /// The time in which a leader replicates an entry and announces its commit: two heartbeats.
  long reactionMicros() {
    return 2 * heartbeatMicros + REPLY_MICROS;
  }

  /// Whether the messages show enough to choose a leader.
  boolean followsElections() {
    return network.dialect().knows(Rpc.Kind.VOTE, Rpc.Kind.VOTE_REPLY, Rpc.Kind.APPEND);
  }

  boolean followsLogs() {
    boolean hasReplies = network.dialect().knows(Rpc.Kind.APPEND_REPLY);
    return followsElections() && hasReplies && network.judge().numbering().isKnown();
  }

  /// The highest term that any node has shown, and the highest one with a leader.
  long term() {
    return network.nodes().stream().mapToLong(network.judge()::term).max().orElseThrow();
  }

  long ledTerm() {
    return network.judge().leaders().lastTerm();
  }

  long lastIndex() {
    return network.judge().logs().last(ledTerm()).index();
  }

  /// The newest leader. Without recognized messages, it is probably the node that sends most.
  String leader() {
    long since = network.now() - timeoutMicros;
    Comparator<String> busier =
        Comparator.comparingInt(node -> network.sent(since, ALL.from(node)).size());
    String known = network.judge().leaders().of(ledTerm());
    return known != null ? known : network.nodes().stream().max(busier).orElseThrow();
  }

  /// Watches the first election, and begins to judge.
  void recognize() {
    boolean hasLeader = awaitFirstLeader();
    network.pass(FIRST_MESSAGES_MICROS);
    network.dialect().endFirstElection();
    if (hasLeader) {
      new FieldProbes(this).probeElections();
    }
    network.judgeAgain(false);
    if (!hasLeader) {
      throw new Diagnosis(this, network, 0).finding();
    }
    if (network.nodes().size() > 1) {
      // The first time may include the slow start of a program, so the shorter of two counts.
      timeoutMicros = measureTimeout();
      settle();
      timeoutMicros = Math.min(timeoutMicros, measureTimeout());
      settle();
      measureHeartbeat();
      isMeasured = true;
    }
  }

  private boolean awaitFirstLeader() {
    boolean isAlone = network.nodes().size() == 1;
    boolean isActive = isAlone || network.await(TIMEOUT_MAX, () -> network.last(ALL).isPresent());
    long end = network.now() + (isActive ? 2 * TIMEOUT_MAX : SECOND);
    while (!network.await(SECOND / 2, () -> ledTerm() > 0)
        && network.now() < end
        && term() < FIRST_LEADER_TERM_MAX) {
      // If the messages are unknown, only a client can see a leader.
      boolean isUnknown = network.dialect().types().isEmpty() || network.last(OTHER).isPresent();
      if (isUnknown && network.has(Feature.ANSWERS) && tryWrite()) {
        return true;
      }
    }
    return ledTerm() > 0;
  }

  /// Cuts all links, and waits until each follower begins to send.
  private long measureTimeout() {
    MessageMatcher asks = (followsElections() ? CAMPAIGN : ALL).but(ALL.from(leader()));
    network.allowOnly(NONE);
    long cut = network.last(DELIVERED).map(packet -> packet.deliveredMicros()).orElse(0L);
    long since = network.now() + (followsElections() ? 0 : REPLY_MICROS);
    if (network.await(TIMEOUT_MAX, () -> !network.sent(since, asks).isEmpty())) {
      long first = network.now() - cut;
      int followers = network.nodes().size() - 1;
      boolean all =
          network.await(TIMEOUT_MAX, () -> network.senders(since, asks).size() == followers);
      return Math.clamp(all ? network.now() - cut : 2 * first, TIMEOUT_MIN, TIMEOUT_MAX);
    } else if (followsElections()) {
      throw new Diagnosis(this, network, since).noCandidate();
    }
    return timeoutMicros;
  }

  private void measureHeartbeat() {
    String follower = network.nodes().get(network.nodes().getFirst().equals(leader()) ? 1 : 0);
    MessageMatcher link = ALL.from(leader()).to(follower);
    long since = network.now();
    network.pass(timeoutMicros);
    long[] at = network.sent(since, link).stream().mapToLong(Packet::micros).toArray();
    long[] gaps =
        IntStream.range(1, at.length).mapToLong(i -> at[i] - at[i - 1]).sorted().toArray();
    // Entries and retries shorten some gaps, so one of the longer ones is the interval.
    heartbeatMicros =
        gaps.length == 0 ? timeoutMicros / 2 : Math.max(HEARTBEAT_MIN, gaps[gaps.length * 2 / 3]);
  }

  /// Sends the first writes, and learns from them how the program numbers its entries.
  void beginWrites() {
    hasClients = true;
    try {
      settle();
      settle();
      network.pass(FIRST_COMMIT_HEARTBEATS * heartbeatMicros);
      new FieldProbes(this).probeLogs();
    } finally {
      network.judgeAgain(true); // A broken rule replaces the lack of progress that follows from it.
    }
  }

  /// Heals the network, and waits until a leader has all nodes as its followers.
  ///
  /// @throws io.raftctl.lab.testraft.judge.Finding if the cluster makes no progress
  void settle() {
    network.allowOnly(ALL);
    long last = lastIndex();
    HashSet<String> tried = new HashSet<>();
    long since = network.now();
    int rounds = 0;
    while (!(followsElections() ? isSettled() : tryWrite())) {
      if (network.now() - since > roundMicros()) {
        if (++rounds == ROUNDS_MAX
            || !(tried.addAll(repairs(since, last)) || isOverloaded(since))) {
          throw new Diagnosis(this, network, since).finding();
        }
        since = network.now();
      }
    }
    for (String node : network.nodes()) {
      repairsSlowly |= slowRepairSteps(node, since) >= SLOW_REPAIR_STEPS;
    }
  }

  private long roundMicros() {
    boolean isShort = hasLongTimeouts() && followsElections() && ledTerm() == term();
    return (isShort ? SHORT_ROUND_TIMEOUTS : ROUND_TIMEOUTS) * timeoutMicros + ROUND_EXTRA_MICROS;
  }

  private long slowRepairSteps(String follower, long since) {
    List<Packet> requests = network.sent(since, APPEND.inTerm(ledTerm()).to(follower));
    long steps = 0;
    for (int at = 1; at < requests.size(); at++) {
      Packet before = requests.get(at - 1);
      Packet next = requests.get(at);
      if (next.rpc().previous().index() == before.rpc().previous().index() - 1
          && next.micros() - before.micros() > heartbeatMicros / 2) {
        steps++;
      }
    }
    return steps;
  }

  /// The places to which leaders have gone back for a follower. A leader that goes back by one
  /// entry in each heartbeat is slow, but right.
  private List<String> repairs(long since, long lastAtStart) {
    MessageMatcher current = APPEND.inTerm(ledTerm());
    long first =
        network.sent(0, current).stream()
            .findFirst()
            .map(packet -> packet.rpc().previous().index())
            .orElse(0L);
    return network.sent(since, APPEND.and(packet -> !packet.rpc().log().isEmpty())).stream()
        .filter(packet ->
            packet.rpc().previous().index() < Math.max(lastAtStart, packet.is(current) ? first : 0))
        .map(packet -> packet.to() + packet.rpc().previous())
        .toList();
  }

  /// Whether raftctl itself was too slow to carry the messages, which is not the program's fault.
  private boolean isOverloaded(long since) {
    MessageMatcher late =
        DELIVERED.and(packet -> packet.deliveredMicros() - packet.micros() > LATE_MICROS);
    return network.sent(since, late).size() > network.sent(since, DELIVERED).size() / LATE_ODDS;
  }

  private boolean isSettled() {
    long since = network.now();
    if (!network.await(timeoutMicros, () -> ledTerm() == term()) || (hasClients && !tryWrite())) {
      return false;
    }
    long term = ledTerm();
    long last = lastIndex();
    // A test after each message would be too slow for a leader that retries without a pause.
    for (long end = network.now() + timeoutMicros; term() == term && network.now() < end; ) {
      if (behind(since, last).isEmpty()) {
        return true;
      }
      network.pass(pollMicros());
    }
    return false;
  }

  /// The followers that have not accepted the leader's log up to an index. A program that has only
  /// elections may not answer heartbeats; then a delivered one is enough.
  List<String> behind(long since, long index) {
    MessageMatcher current =
        (followsLogs() ? MessageMatcher.reaching(index) : APPEND).inTerm(ledTerm());
    List<String> left = new ArrayList<>(network.nodes());
    left.remove(leader());
    left.removeAll(network.senders(since, YES.and(DELIVERED).answering(current)));
    // A leader may send only heartbeats to a follower that has confirmed its whole log.
    List<String> confirmed = network.senders(0, YES.and(DELIVERED).answering(current));
    for (Packet heartbeat :
        network.sent(since, MessageMatcher.HEARTBEAT.inTerm(ledTerm()).and(DELIVERED))) {
      left.removeIf(node -> node.equals(heartbeat.to()) && confirmed.contains(node));
    }
    if (!followsLogs() && network.last(YES.answering(APPEND)).isEmpty()) {
      network.sent(since, current.and(DELIVERED)).forEach(packet -> left.remove(packet.to()));
    }
    return left;
  }

  boolean tryWrite() {
    long term = term();
    long pause = network.now() + timeoutMicros / 2;
    List<String> asked = followsElections() ? List.of(leader()) : network.nodes();
    var calls =
        asked.stream().map(node -> network.ask(node, "write", network.clients().newKey())).toList();
    BooleanSupplier isDone = () -> calls.stream().anyMatch(Call::isDone);
    BooleanSupplier isOver = () -> term() > term || calls.stream().allMatch(Call::isAnswered);
    network.await(2 * timeoutMicros + SECOND, () -> isDone.getAsBoolean() || isOver.getAsBoolean());
    return network.await(pause - network.now(), isDone);
  }
}
