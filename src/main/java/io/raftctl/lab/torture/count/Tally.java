package io.raftctl.lab.torture.count;

/// Numbers of commands by outcome.
///
/// @param acknowledged the client got a reply
/// @param refused the client got the answer that the command was not applied
/// @param unknown the client got no answer, and asked for the outcome later
public record Tally(long acknowledged, long refused, long unknown) {
  public static final Tally NONE = new Tally(0, 0, 0);

  public Tally plus(Tally other) {
    return new Tally(
        acknowledged + other.acknowledged, refused + other.refused, unknown + other.unknown);
  }
}
