package io.raftctl.node.time;

import java.time.Instant;

/// A node's clock: monotonic, in nanoseconds from an arbitrary start. Injected faults can make it
/// run wrong. Any thread may read it.
public interface NodeClock {
  /// The clock of the machine.
  NodeClock SYSTEM =
      new NodeClock() {
        @Override
        public long nanos() {
          return System.nanoTime();
        }

        @Override
        public long systemNanos(long nanos) {
          return nanos;
        }
      };

  long nanos();

  /// Converts a time of this clock to `System.nanoTime`.
  long systemNanos(long nanos);

  /// The time for measuring durations, which injected faults do not change.
  default long steadyNanos() {
    return System.nanoTime();
  }

  /// The machine's wall clock, in nanoseconds since 1970. Unlike the monotonic clocks, it continues
  /// while the machine is suspended, and it can be set.
  default long wallNanos() {
    Instant now = Instant.now();
    return now.getEpochSecond() * 1_000_000_000 + now.getNano();
  }
}
