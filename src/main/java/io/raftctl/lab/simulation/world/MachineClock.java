package io.raftctl.lab.simulation.world;

import io.raftctl.node.time.NodeClock;

/// The clock of a simulated machine, without its drift. It can jump ahead, and stops while the
/// machine is suspended; the wall clock does neither.
final class MachineClock implements NodeClock {
  private final World world;

  /// The sum of all jumps.
  private long aheadMicros;

  /// The start of the last suspension. The next two fields are its end, and the total length of all
  /// earlier suspensions.
  private long suspendedSinceMicros;

  private long suspendedUntilMicros;
  private long stoodMicros;

  MachineClock(World world) {
    this.world = world;
  }

  long micros() {
    return world.nowMicros() + aheadMicros - stoodMicros();
  }

  private long stoodMicros() {
    long end = Math.min(world.nowMicros(), suspendedUntilMicros);
    return stoodMicros + Math.max(0, end - suspendedSinceMicros);
  }

  void jump(long micros) {
    aheadMicros += micros;
  }

  void suspend(long micros) {
    resume();
    suspendedSinceMicros = world.nowMicros();
    suspendedUntilMicros = suspendedSinceMicros + micros;
  }

  void resume() {
    stoodMicros = stoodMicros();
    suspendedSinceMicros = 0;
    suspendedUntilMicros = 0;
  }

  /// The end of the current suspension, by the world's time.
  long suspendedUntilMicros() {
    return suspendedUntilMicros;
  }

  @Override
  public long nanos() {
    return 1_000 * micros();
  }

  @Override
  public long systemNanos(long nanos) {
    return nanos;
  }

  @Override
  public long wallNanos() {
    return 1_000 * world.nowMicros();
  }

  @Override
  public long steadyNanos() {
    return 1_000 * world.nowMicros();
  }
}
