package io.raftctl.statemachine;

/// A [LargeValue] is corrupt on this node's disk, or was compacted after the read began. A retry
/// may succeed, because the node repairs a corrupt value.
public final class UnreadableValueException extends RuntimeException {
  public UnreadableValueException(String message) {
    super(message, null, false, false); // No stack trace: it answers a client.
  }
}
