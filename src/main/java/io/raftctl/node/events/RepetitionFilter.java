package io.raftctl.node.events;

import io.raftctl.node.events.Event.Occurrence;
import io.raftctl.node.events.MessageSummary.Kind;
import io.raftctl.raft.NodeId;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes on the events of a recording. If the recording is long, some of the repeated messages are
/// left out.
///
/// A round is all messages of one kind that a node sends at one moment, such as heartbeats. The
/// first rounds of each kind are passed on; after them every fourth round, later every sixteenth,
/// and so on. The arrival or loss of a message is passed on if its sending was, and an answer if
/// its request was. So a reader sees whole exchanges.
///
/// All changes of nodes are passed on, except timeouts that begin again because of messages that
/// are left out.
public final class RepetitionFilter implements Consumer<Event> {
  /// Each time this many messages of a kind were passed on, the share of its rounds that is passed
  /// on falls to a quarter.
  private static final int MESSAGES_PER_LEVEL = 200;

  private final Consumer<Event> listener;
  private final Map<Kind, Integer> passed = new EnumMap<>(Kind.class);
  private final TreeMap<String, LastRound> rounds = new TreeMap<>();

  /// The messages on their way that were passed on.
  private final TreeMap<String, Integer> underWay = new TreeMap<>();

  /// Whether the last request of a kind that arrived over a link was passed on.
  private final TreeMap<String, Boolean> requests = new TreeMap<>();

  /// The last states that were passed on.
  private final TreeMap<NodeId, NodeState> states = new TreeMap<>();

  /// The nodes for which the arrival of a message was passed on after their last state.
  private final TreeSet<NodeId> reached = new TreeSet<>();

  /// The last round of one node and kind.
  private record LastRound(long atMicros, long number, boolean isPassed) {}

  /// @param listener takes the events that are passed on
  public RepetitionFilter(Consumer<Event> listener) {
    this.listener = listener;
  }

  @Override
  public void accept(Event event) {
    if (passes(event)) {
      if (event.node() != null && event.now() != null) {
        states.put(event.node(), event.now());
        reached.remove(event.node());
      }
      listener.accept(event);
    }
  }

  private boolean passes(Event event) {
    NodeId node = event.node();
    Occurrence what = event.what();
    if (node == null) {
      return true;
    }
    return switch (what) {
      case null ->
          reached.contains(node) || !isOnlyTimeout(event.atMicros(), states.get(node), event.now());
      case Event.Sends(NodeId to, MessageSummary message) ->
          isSent(event.atMicros(), node, to, message);
      case Event.Receives(NodeId from, MessageSummary message) -> {
        boolean isPassed = ends(from, node, message);
        requests.put(link(from, node, message.kind()), isPassed);
        if (isPassed) {
          reached.add(node);
        }
        yield isPassed;
      }
      case Event.Loses(NodeId to, MessageSummary message) -> ends(node, to, message);
      case Occurrence _ -> true;
    };
  }

  /// Whether a new message is passed on. If so, its arrival or loss will be passed on too.
  private boolean isSent(long nowMicros, NodeId from, NodeId to, MessageSummary message) {

    boolean isPassed =
        switch (message.kind()) {
          case TRANSFER, REPAIR -> true;
          case SNAPSHOT -> message.id() == 0 || isInPassedRound(nowMicros, from, message.kind());
          case HEARTBEAT, ENTRIES, PRE_VOTE_REQUEST, VOTE_REQUEST ->
              isInPassedRound(nowMicros, from, message.kind());
          case ACCEPTED, REJECTED -> isRequestPassed(to, from, Kind.ENTRIES);
          case PRE_VOTE -> isRequestPassed(to, from, Kind.PRE_VOTE_REQUEST);
          case VOTE -> isRequestPassed(to, from, Kind.VOTE_REQUEST);
        };
    if (isPassed) {
      underWay.merge(name(from, to, message), 1, Integer::sum);
    }
    return isPassed;
  }

  private boolean isInPassedRound(long nowMicros, NodeId from, Kind kind) {
    String name = from + " " + kind;
    LastRound last = rounds.getOrDefault(name, new LastRound(-1, 0, false));
    int before = passed.getOrDefault(kind, 0);
    if (last.atMicros() != nowMicros) {
      long oneOf = 1L << (2 * Math.min(16, before / MESSAGES_PER_LEVEL));
      last = new LastRound(nowMicros, last.number() + 1, last.number() % oneOf == 0);
      rounds.put(name, last);
    }
    if (last.isPassed()) {
      passed.put(kind, before + 1);
    }
    return last.isPassed();
  }

  private boolean isRequestPassed(NodeId from, NodeId to, Kind kind) {
    return requests.getOrDefault(link(from, to, kind), true);
  }

  /// Removes a message from `underWay`. Returns whether its sending was passed on.
  private boolean ends(NodeId from, NodeId to, MessageSummary message) {
    String name = name(from, to, message);
    boolean isPassed = underWay.containsKey(name);
    underWay.computeIfPresent(name, (_, count) -> count == 1 ? null : count - 1);
    return isPassed;
  }

  private static String link(NodeId from, NodeId to, Kind kind) {
    return from + " " + to + " " + kind;
  }

  private static String name(NodeId from, NodeId to, MessageSummary message) {
    return link(from, to, message.kind()) + " " + message.id();
  }

  /// Whether only the timeout was restarted, and more than a third of the last reported one is
  /// left.
  private static boolean isOnlyTimeout(
      long nowMicros, @Nullable NodeState before, @Nullable NodeState now) {
    return before != null
        && now != null
        && before.timeout().dueMicros() - nowMicros > before.timeout().wholeMicros() / 3
        && before.withTimeout(now.timeout()).equals(now);
  }
}
