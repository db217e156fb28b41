package io.raftctl.server.live;

/// The difference between the clocks of this machine and of another one, which regularly sends its
/// time.
///
/// Clocks that may be equal count as equal. So all readers of a cluster on one machine get the same
/// times for its events, however slow their connections are.
///
/// If the clocks differ, the smallest difference of the last seconds is used, less half a round
/// trip, because each time arrives late.
final class ClockOffset {
  private static final long WINDOW_MICROS = 10_000_000;

  /// The clocks of two processes on one machine differ by less than this ([EventClock]).
  private static final long EQUAL_MICROS_MAX = 5000;

  private final long askedMicros;
  private final long delayMicros;

  /// The local clock is ahead by at least this, because the other machine sent its first time after
  /// it was asked. Later times may be those of old events.
  private long least = Long.MIN_VALUE;

  private long best = Long.MAX_VALUE;
  private long nextBest = Long.MAX_VALUE;
  private long windowEndMicros;

  /// @param askedMicros the local time when the other machine was asked for its time
  /// @param roundTripMicros the time of a message to the other machine and its answer
  ClockOffset(long askedMicros, long roundTripMicros) {
    this.askedMicros = askedMicros;
    this.delayMicros = roundTripMicros / 2;
  }

  /// The other machine has sent its time. The first time is that of its clock; later ones may be
  /// earlier.
  ///
  /// @param localMicros the time of its arrival
  void arrived(long remoteMicros, long localMicros) {
    if (localMicros > windowEndMicros) {
      best = nextBest;
      nextBest = Long.MAX_VALUE;
      windowEndMicros = localMicros + WINDOW_MICROS;
    }
    if (least == Long.MIN_VALUE) {
      least = askedMicros - remoteMicros;
    }
    nextBest = Math.min(nextBest, localMicros - remoteMicros - delayMicros);
    best = Math.min(best, nextBest);
  }

  /// Converts a time of the other machine's clock to the clock of this machine.
  long toLocal(long remoteMicros) {
    return mayBeEqual() ? remoteMicros : remoteMicros + best;
  }

  private boolean mayBeEqual() {
    long most = best + delayMicros;
    return least < EQUAL_MICROS_MAX && most > -EQUAL_MICROS_MAX;
  }
}
