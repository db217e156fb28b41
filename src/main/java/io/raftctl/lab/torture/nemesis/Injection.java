package io.raftctl.lab.torture.nemesis;

/// A fault that was injected and healed.
///
/// @param words the fault and its nodes, in a few words
/// @param effects how often the fault had an effect
public record Injection(String words, long effects) {}
