package io.raftctl.node.events;

/// Chooses some of many messages.
///
/// It chooses by the id of a message. Both ends of a link see the same messages, so they choose the
/// same ones without asking each other.
final class Sample {
  private static final long WINDOW_MICROS = 1_000_000;

  /// Multiplying by the golden ratio spreads the choice evenly, even if ids grow in regular steps.
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  /// The end of the current window. Windows begin with whole seconds, so that both ends of a link
  /// count the same messages.
  private long windowEndMicros;

  /// The messages of this window so far, and those of the one before.
  private long seen;

  private long seenBefore;

  /// Whether the next message is chosen.
  ///
  /// @param allMax up to this number of messages in a second, all are chosen. If there are more,
  ///   about an eighth to a quarter of this number is chosen
  boolean takes(long nowMicros, long id, int allMax) {
    if (nowMicros >= windowEndMicros) {
      seenBefore = nowMicros < windowEndMicros + WINDOW_MICROS ? seen : 0;
      seen = 0;
      windowEndMicros = nowMicros - nowMicros % WINDOW_MICROS + WINDOW_MICROS;
    }
    seen++;
    if (!isAbove(allMax)) {
      return true;
    }
    // One of 2^level messages is chosen.
    int level = Long.SIZE - Long.numberOfLeadingZeros(4 * Math.max(seen, seenBefore) / allMax);
    return (id * GOLDEN_RATIO) >>> (Long.SIZE - level) == 0;
  }

  /// Whether there are more messages than this in a second.
  boolean isAbove(int perSecond) {
    return seen > perSecond || seenBefore > perSecond;
  }
}
