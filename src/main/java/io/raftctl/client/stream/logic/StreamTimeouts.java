package io.raftctl.client.stream.logic;

import io.raftctl.api.CommandSize;
import java.time.Duration;

/// The time that a node may take to connect or to answer before another one is asked.
///
/// It doubles after each node that did not answer, up to a limit, so that a slow cluster is not
/// flooded with repeated requests.
final class StreamTimeouts {
  private static final Duration FIRST_MAX = Duration.ofSeconds(3);
  private static final int DOUBLED_MAX = 4;

  private final long nanos;
  private long startNanos;
  private int silences;

  /// Whether no command was done over the present connection.
  private boolean isNew;

  /// The additional time for the largest command on a new connection.
  private long slowStartNanos;

  /// @param timeout the time limit of a request; at first, a node may take half of it, but at most
  ///   [#FIRST_MAX]
  StreamTimeouts(Duration timeout) {
    nanos = Math.min(timeout.toNanos() / 2, FIRST_MAX.toNanos());
  }

  /// Restarts the time limit, after an answer of the node or a new request to it.
  void restart(long nowNanos) {
    startNanos = nowNanos;
  }

  /// Restarts the time limit for a new connection.
  void connects(long nowNanos) {
    restart(nowNanos);
    isNew = true;
    slowStartNanos = 0;
  }

  /// Gives a large command more time on a new connection.
  ///
  /// @param setUpNanos how long it took to connect
  void sends(int commandBytes, long setUpNanos) {
    if (isNew) {
      Duration more = CommandSize.slowStart(commandBytes, Duration.ofNanos(setUpNanos));
      slowStartNanos = Math.max(slowStartNanos, more.toNanos());
    }
  }

  /// Resets the time limit after a success.
  void reset() {
    isNew = false;
    slowStartNanos = 0;
    silences = 0;
  }

  /// Whether the node has been silent for too long. If so, the next node gets more time.
  boolean isOver(long nowNanos) {
    boolean over =
        nowNanos - startNanos - slowStartNanos >= nanos << Math.min(silences, DOUBLED_MAX);
    silences += over ? 1 : 0;
    return over;
  }
}
