package io.raftctl.lab.simulation.config;

/// The properties of links that are not cut.
///
/// @param lossRate the share of lost messages
/// @param duplicateRate the share of messages that arrive twice
/// @param distanceMicros the shortest delay of a message, also after the last fault
/// @param delayMicrosMax the longest additional delay, drawn for each message
/// @param reorders whether messages overtake each other; otherwise small ones arrive in order, and
///   so do large ones, as on the two streams of the real transport
public record LinkConfig(
    double lossRate,
    double duplicateRate,
    long distanceMicros,
    long delayMicrosMax,
    boolean reorders) {
  /// Links as in one rack.
  public static final LinkConfig CALM = new LinkConfig(0, 0, 0, 1_000, false);

  /// The same links without losses and duplicates, and as fast as the distance allows.
  public LinkConfig withoutFaults() {
    long delayMicros = Math.min(delayMicrosMax, CALM.delayMicrosMax);
    return new LinkConfig(0, 0, distanceMicros, delayMicros, reorders);
  }

  /// The longest delay of a message.
  long microsMax() {
    return distanceMicros + delayMicrosMax;
  }

  /// Whether the nodes are far apart and have to measure their distances.
  public boolean areLong() {
    return distanceMicros > 0;
  }
}
