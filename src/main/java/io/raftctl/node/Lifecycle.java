package io.raftctl.node;

import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.NodeIdentity;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/// How far a node has come between its start and its end. Ports, probes, permissions and `status`
/// ask this value, and nothing else (docs/operate/lifecycle.md).
///
/// ```
/// LOADING --> EMPTY --> INITIALIZING --> CATCHING_UP --> AWAITING_VOTE <--> SERVING
///
/// any of these --> STOPPING --> HALTED
/// ```
///
/// A node may skip states, as [State#next] shows. These invariants hold in every state:
/// - An empty directory binds nothing: it may still become that of any node in any cluster.
/// - A client gets no data before the node [knows its users][#knowsUsers].
/// - A node that [has caught up][#hasCaughtUp] shows nothing older than it did before its start.
/// - A node is [ready][Readiness] only while the cluster counts it, so that another node may be
///   taken away.
/// - A node that has begun to stop is never ready again.
///
/// @param reached the last state before the node began to stop; the same as `state` until then
public record Lifecycle(State state, State reached) {
  public static final Lifecycle START = in(State.LOADING);

  /// The states, in the order in which a node passes through them.
  public enum State {
    /// The node reads its data directory.
    LOADING("is loading its data"),
    /// The directory has no entry and no term, because no cluster has admitted it.
    EMPTY("has an empty data directory, and no cluster has admitted it yet"),
    /// The node receives the cluster's data for the first time. It passes through all earlier users
    /// and tokens meanwhile.
    INITIALIZING("is receiving its first data"),
    /// The node has data of its own, but may lack entries that were committed before its start.
    CATCHING_UP("is catching up"),
    /// The node has caught up and is going to vote, but no quorum can rely on it yet.
    AWAITING_VOTE("has caught up, and waits until it is a voter"),
    /// The node is a voter, or a learner that stays one. It may have lost its leader since.
    SERVING("serves"),
    /// The node transfers its leadership, and finishes the requests in progress.
    STOPPING("is stopping"),
    /// The node takes no more turns.
    HALTED("has halted");

    private final String activity;

    State(String activity) {
      this.activity = activity;
    }

    /// The table of transitions.
    Set<State> next() {
      return switch (this) {
        case LOADING -> EnumSet.of(EMPTY, INITIALIZING, CATCHING_UP, STOPPING, HALTED);
        case EMPTY -> EnumSet.range(INITIALIZING, HALTED);
        case INITIALIZING -> EnumSet.range(CATCHING_UP, HALTED);
        case CATCHING_UP -> EnumSet.range(AWAITING_VOTE, HALTED);
        case AWAITING_VOTE -> EnumSet.of(SERVING, STOPPING, HALTED);
        case SERVING -> EnumSet.of(AWAITING_VOTE, STOPPING, HALTED);
        case STOPPING -> EnumSet.of(HALTED);
        case HALTED -> EnumSet.noneOf(State.class);
      };
    }

    /// The name in JSON and in the manual, such as `catching-up`.
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// The rest of a sentence that begins with the node.
    public String activity() {
      return activity;
    }
  }

  public static Lifecycle in(State state) {
    return new Lifecycle(state, state);
  }

  /// The node has read its directory.
  ///
  /// @param hasAccessCopy false if it has never caught up, so its users may be only in the log
  Lifecycle loaded(NodeStatus first, NodeIdentity own, boolean hasAccessCopy) {
    boolean isRestored = !own.cluster().isFounded() && !own.cluster().isEmpty();
    // The entry that records the directory may be among the corrupt ones.
    boolean mayBeRecorded = own.isRecorded() || first.obstacles().damage().any();
    boolean hasOwnData = isRestored || (mayBeRecorded && hasAccessCopy);
    return advance(hasOwnData ? State.CATCHING_UP : withoutOwnData(first));
  }

  /// The node has taken a turn.
  ///
  /// @param isCurrent whether it has applied all that was committed before it met its leader
  Lifecycle turned(NodeStatus now, long incarnation, boolean isCurrent) {
    if (isCurrent || hasCaughtUp()) {
      return advance(isCounted(now, incarnation) ? State.SERVING : State.AWAITING_VOTE);
    }
    // A leader has written the record after the directory was made, so the users are that new.
    boolean hasAppliedOwnRecord =
        now.log().appliedIndex() == now.log().commitIndex()
            && now.committedMembers().isRecorded(now.id(), incarnation);
    return advance(knowsUsers() || hasAppliedOwnRecord ? State.CATCHING_UP : withoutOwnData(now));
  }

  private static State withoutOwnData(NodeStatus now) {
    boolean isEmpty = now.term() == 0 && now.log().lastIndex() == 0;
    return isEmpty ? State.EMPTY : State.INITIALIZING;
  }

  private static boolean isCounted(NodeStatus now, long incarnation) {
    Configuration members = now.committedMembers();
    return members.staysLearner(now.id())
        || (members.votes(now.id())
            && members.trusts(now.id(), incarnation)
            && now.obstacles().awaitedTerms() == null);
  }

  Lifecycle stopping() {
    return isEnding() ? this : to(State.STOPPING, reached);
  }

  Lifecycle halted() {
    return to(State.HALTED, reached);
  }

  /// A node still takes turns while it stops, but they no longer change its state.
  private Lifecycle advance(State next) {
    return isEnding() ? this : to(next, next);
  }

  private Lifecycle to(State next, State nextReached) {
    if (next == state) {
      return this;
    }
    if (!state.next().contains(next)) {
      throw new AssertionError("a node cannot go from " + state + " to " + next);
    }
    return new Lifecycle(next, nextReached);
  }

  public boolean isEnding() {
    return state == State.STOPPING || state == State.HALTED;
  }

  /// Whether the node has the users and tokens of a time after its directory was made.
  public boolean knowsUsers() {
    return reached.compareTo(State.CATCHING_UP) >= 0;
  }

  /// Whether the node has caught up at some time since its start.
  public boolean hasCaughtUp() {
    return reached.compareTo(State.AWAITING_VOTE) >= 0;
  }
}
