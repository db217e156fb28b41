package io.raftctl.lab.simulation.fault;

import io.raftctl.raft.NodeId;

/// The damage that a missing [Rule] has caused.
///
/// @param micros the time at which it became certain
/// @param text the damage in a user's words, as a sentence
/// @param property the broken property with its source, as a sentence
/// @param cause the step that the rule would have prevented
public record Harm(Rule rule, long micros, String text, String property, Cause cause) {
  /// A step that only a node without the rule takes.
  ///
  /// @param text a sentence without a capital and a full stop
  public record Cause(long micros, NodeId node, String text) {}

  /// The cause as a sentence.
  public String prevention() {
    return "The rule would have stopped it at %s, when %s."
        .formatted(seconds(cause.micros), cause.text);
  }

  /// A moment of a run, such as `1.204 s`.
  public static String seconds(long micros) {
    return "%d.%03d s".formatted(micros / 1_000_000, micros / 1_000 % 1_000);
  }
}
