package io.raftctl.statemachine;

/// An [ExternalMachine] has given an invalid answer to the request for its state. It keeps that
/// state, and can go on. The message contains no data.
public final class NoStateException extends RuntimeException {
  public NoStateException(String message) {
    super(message, null, false, false); // No stack trace, because this is not a fault.
  }
}
