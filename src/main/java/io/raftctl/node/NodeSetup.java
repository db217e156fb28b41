package io.raftctl.node;

import io.raftctl.node.reply.ReplyGate;
import io.raftctl.node.space.Memory;
import io.raftctl.node.values.ValueOptions;
import io.raftctl.raft.RaftConfig;
import io.raftctl.raft.Rules;
import io.raftctl.statemachine.ExternalMachine;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The settings of a node's [NodeParts]. The simulator chooses small limits, so that rare events
/// become frequent.
///
/// @param tick the unit of the times in `core`, by the node's clock
/// @param hasLeases whether the node answers lease reads
/// @param inboxBytes the limit of the inputs that wait for a turn
/// @param deferredBytes the limit of the entries that wait in memory for their write
/// @param memory measures the heap that a state machine uses
/// @param replies null if the state machine runs in the turns; otherwise it runs beside them, and
///   this gate skips its commands without a reply
public record NodeSetup(
    RaftConfig core,
    Rules rules,
    Duration tick,
    boolean hasLeases,
    long inboxBytes,
    int deferredBytes,
    SessionLimits sessions,
    ValueOptions values,
    Function<SessionMachine, Memory> memory,
    @Nullable ReplyGate replies) {

  public static final long INBOX_BYTES_MAX = 32 << 20;
  static final int DEFERRED_BYTES = 1 << 20;

  /// The settings of a production node with a heap of this size.
  static NodeSetup of(RaftConfig core, Duration tick, StateMachine machine, long heapBytes) {
    ReplyGate replies =
        machine instanceof ExternalMachine external
            ? new ReplyGate(external.replyTimeout().dividedBy(tick), external::discardState)
            : null;
    return new NodeSetup(
        core,
        Rules.ALL,
        tick,
        core.features().checkQuorum(),
        Math.min(INBOX_BYTES_MAX, heapBytes / 16),
        DEFERRED_BYTES,
        SessionLimits.DEFAULT,
        ValueOptions.forHeap(heapBytes),
        sessions -> Memory.of(sessions, heapBytes),
        replies);
  }
}
