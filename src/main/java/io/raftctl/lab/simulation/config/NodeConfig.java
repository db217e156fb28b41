package io.raftctl.lab.simulation.config;

import io.raftctl.node.values.ValueOptions;
import io.raftctl.raft.RaftConfig;
import io.raftctl.statemachine.session.SessionLimits;

/// The settings of the nodes. With small limits, events that are rare in production happen all the
/// time.
///
/// @param electionTicks the shortest election timeout; if it is far below a message's delay,
///   candidates collide and leaders change often
/// @param features the optional features of elections
/// @param segmentBytes the size of a log segment; small ones make rolls frequent
/// @param snapshotBytes the size of the log between two snapshots; few bytes make snapshots and
///   their installation frequent
/// @param limits the limits of the core; small ones make full windows and reads from the disk
///   frequent
/// @param sessions the limits of the sessions; small ones make expiry frequent
/// @param values the limits for large values; small ones put most values into files, and make their
///   cleaning frequent
/// @param appliesAsync whether the state machine runs outside the loop, is slow, and loses its
///   state at times, as an external program may
/// @param keepsBooks whether the log records the incarnations and the formats of the members.
///   Without these entries, it looks like the logs in the paper
public record NodeConfig(
    int electionTicks,
    RaftConfig.Features features,
    int segmentBytes,
    long snapshotBytes,
    RaftConfig.Limits limits,
    SessionLimits sessions,
    ValueOptions values,
    boolean appliesAsync,
    boolean keepsBooks) {
  /// The length of a tick, without the drift of a node's clock.
  public static final long TICK_MICROS = 10_000;

  public static final NodeConfig CALM =
      new NodeConfig(
          30,
          RaftConfig.Features.DEFAULT,
          64 << 10,
          1 << 30,
          RaftConfig.Limits.DEFAULT,
          SessionLimits.DEFAULT,
          ValueOptions.forHeap(1 << 30),
          false,
          true);

  /// These settings with files and messages that are small, but have the proportions of production.
  /// The rules for free space depend on them.
  public NodeConfig toScale() {
    int segment = 2 << 10;
    ValueOptions scaled =
        new ValueOptions(values.smallBytesMax(), 2 * segment, segment, values.oldStateBytesMax());
    var sent =
        new RaftConfig.Limits(
            Math.min(limits.messageBytesMax(), segment / 2),
            Math.min(limits.inflightBytesMax(), segment / 2),
            limits.uncommittedBytesMax(),
            limits.cacheBytesMax());
    return new NodeConfig(
        electionTicks, features, segment, 4L * segment, sent, sessions, scaled, false, true);
  }

  public boolean isToScale() {
    return equals(toScale());
  }

  /// The least election timeout.
  public long electionMicros() {
    return electionTicks * TICK_MICROS;
  }
}
