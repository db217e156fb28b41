package io.raftctl.node.values;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/// Reads each value once after a start, slowly. So a corrupt value is repaired even if no client
/// reads it, before its copies on the other nodes are corrupt too.
final class ValueScrubber {
  /// With the default heartbeat interval, these two give 14 MB a second.
  private static final int STEP_TICKS = 10;

  private static final int STEP_BYTES = 2 << 20;

  private final Executor reading;

  /// Only the thread that starts the node adds values. Afterwards, one step at a time takes them.
  private Queue<SingleValue> unread = new ArrayDeque<>();

  private volatile boolean isIdle = true;

  /// Owned by the loop's thread.
  private int ticks;

  ValueScrubber(Executor reading) {
    this.reading = reading;
  }

  void add(SingleValue value) {
    unread.add(value);
  }

  void tick() {
    if (++ticks % STEP_TICKS == 0 && isIdle && !unread.isEmpty()) {
      isIdle = false;
      reading.execute(this::step);
    }
  }

  private void step() {
    for (long bytes = 0; bytes < STEP_BYTES && !unread.isEmpty(); ) {
      SingleValue value = unread.remove();
      bytes += value.length();
      value.check();
    }
    unread = unread.isEmpty() ? new ArrayDeque<>() : unread; // A deque never shrinks.
    isIdle = true;
  }
}
