package io.raftctl.service;

import java.time.Duration;

/// The clock of a node, and its threads besides the one of the loop. No action runs after the node
/// has ended.
public interface Background {
  /// The time of a clock that never goes back.
  long nanos();

  /// Runs an action that may take long, after a delay.
  void after(Duration delay, Runnable action);

  /// Runs an action that may take long, without a delay.
  default void soon(Runnable action) {
    after(Duration.ZERO, action);
  }

  /// Runs an action that takes constant time and never waits, after a delay. It needs no thread of
  /// its own.
  default void brieflyAfter(Duration delay, Runnable action) {
    after(delay, action);
  }

  /// Runs an action like [#brieflyAfter], repeatedly. The first run is after one interval.
  default void every(Duration interval, Runnable action) {
    brieflyAfter(
        interval,
        () -> {
          action.run();
          every(interval, action);
        });
  }
}
