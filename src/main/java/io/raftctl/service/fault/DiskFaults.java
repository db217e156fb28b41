package io.raftctl.service.fault;

import io.raftctl.storage.NoRoomException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/// The requested faults of a disk, and how often each took effect. Any thread may call.
public final class DiskFaults {
  /// The number of the sync that fails: 1 is the next one, 0 is none.
  private final AtomicLong failing = new AtomicLong();

  private volatile long slowNanos;
  private volatile boolean full;
  private final LongAdder failed = new LongAdder();
  private final LongAdder slowed = new LongAdder();
  private final LongAdder refused = new LongAdder();

  /// The requested faults, and their effects since the node started.
  ///
  /// @param failSyncAt the number of the sync that fails: 1 is the next one, 0 is none
  /// @param slowSyncMillis the extra time of each sync
  /// @param full whether no file may grow
  /// @param syncsFailed, syncsSlowed, writesRefused how often each fault took effect
  public record State(
      long failSyncAt,
      long slowSyncMillis,
      boolean full,
      long syncsFailed,
      long syncsSlowed,
      long writesRefused) {}

  public State state() {
    return new State(
        failing.get(),
        Duration.ofNanos(slowNanos).toMillis(),
        full,
        failed.sum(),
        slowed.sum(),
        refused.sum());
  }

  /// @param at the number of the sync that fails: 1 is the next one, 0 is none
  public void failSync(long at) {
    failing.set(at);
  }

  public void slowSync(Duration by) {
    slowNanos = by.toNanos();
  }

  public void full(boolean whether) {
    full = whether;
  }

  public void heal() {
    failing.set(0);
    slowNanos = 0;
    full = false;
  }

  /// Called before each sync.
  void sync(Object what) throws IOException {
    long nanos = slowNanos;
    if (nanos > 0) {
      slowed.increment();
      long until = System.nanoTime() + nanos;
      for (long left = nanos; left > 0 && slowNanos > 0; left = until - System.nanoTime()) {
        LockSupport.parkNanos(Math.min(left, 10_000_000));
      }
    }
    if (failing.getAndUpdate(at -> Math.max(0, at - 1)) == 1) {
      failed.increment();
      throw new IOException(what + ": Input/output error (a requested fault)");
    }
  }

  /// Called before each operation that needs more room.
  void grow(Object what) throws NoRoomException {
    if (full) {
      refused.increment();
      throw new NoRoomException(what + ": No space left on device (a requested fault)");
    }
  }

  boolean isFull() {
    return full;
  }
}
