package io.raftctl.service.fault;

import io.raftctl.node.time.NodeClock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/// A clock that can jump ahead and run too fast or too slow on request. Like the system's monotonic
/// clock, it never goes back. Any thread may call.
public final class ShiftedClock implements NodeClock {
  private volatile Mapping mapping = new Mapping(0, 0, 1);
  private final LongAdder readWrong = new LongAdder();
  private final LongSupplier systemClock;

  /// The highest time that was read. If the rate is lowered while another thread reads the clock,
  /// that thread may get a time that the new rate reaches a little later. Until then, the clock
  /// stands still.
  private final AtomicLong highest = new AtomicLong(Long.MIN_VALUE);

  public ShiftedClock(LongSupplier systemClock) {
    this.systemClock = systemClock;
  }

  /// From the moment `since` on, the clock shows `at + (system - since) * rate`.
  private record Mapping(long since, long at, double rate) {
    long nanos(long system) {
      return rate == 1 ? at + (system - since) : at + (long) ((system - since) * rate);
    }

    long system(long nanos) {
      return rate == 1 ? since + (nanos - at) : since + (long) ((nanos - at) / rate);
    }
  }

  /// The requested faults, and their effects.
  ///
  /// @param rate seconds of this clock in a real second
  /// @param aheadMillis the lead over the system's clock
  /// @param readWrong how often the clock was read while its rate was wrong, plus the number of
  ///   jumps
  public record State(double rate, long aheadMillis, long readWrong) {}

  @Override
  public long nanos() {
    Mapping now = mapping;
    long system = systemClock.getAsLong();
    if (now.rate != 1) {
      readWrong.increment();
    }
    return highest.accumulateAndGet(now.nanos(system), Math::max);
  }

  @Override
  public long systemNanos(long nanos) {
    return mapping.system(nanos);
  }

  public State state() {
    long system = systemClock.getAsLong();
    Mapping now = mapping;
    return new State(
        now.rate, Duration.ofNanos(now.nanos(system) - system).toMillis(), readWrong.sum());
  }

  /// Makes the clock jump ahead.
  public synchronized void jump(Duration by) {
    long system = systemClock.getAsLong();
    mapping = new Mapping(system, mapping.nanos(system) + by.toNanos(), mapping.rate);
    readWrong.increment();
  }

  /// Changes the speed of the clock.
  ///
  /// @param rate seconds of this clock in a real second; 1 is correct
  public synchronized void rate(double rate) {
    long system = systemClock.getAsLong();
    mapping = new Mapping(system, mapping.nanos(system), rate);
  }
}
