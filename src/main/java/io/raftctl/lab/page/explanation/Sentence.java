package io.raftctl.lab.page.explanation;

import io.raftctl.node.events.MessageSummary.Range;
import org.jspecify.annotations.Nullable;

/// A sentence, or several that belong together.
///
/// @param kind the kind of the event, such as `leader` or `commit`; may be empty
/// @param minor whether it is left out of a list of past events
/// @param rule the rule behind it, with the section of the paper; may be empty
/// @param entries the entries that the event concerns, or null
public record Sentence(
    String kind, boolean minor, String text, String rule, @Nullable Range entries) {
  Sentence about(long first, long last) {
    return new Sentence(kind, minor, text, rule, new Range(first, last));
  }
}
