package io.raftctl.node;

/// What a node attaches to a write that it forwards, so that it can find the write in its own log.
///
/// @param session the session in the id of the write's entry, drawn at random for each attempt
/// @param term the only term in which a leader may append the write
public record ForwardTag(long session, long term) {}
