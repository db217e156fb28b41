package io.raftctl.node;

/// Identifies a forwarded write, so that the forwarding node can find it in its own log.
///
/// @param session the session in the id of the write's entry, drawn at random for each attempt
/// @param term the only term in which a leader may append the write
public record ForwardTag(long session, long term) {}
