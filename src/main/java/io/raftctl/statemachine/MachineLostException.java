package io.raftctl.statemachine;

/// The state machine has lost everything since its last restored state, or since its beginning. The
/// same commands must be applied again. Only state machines that run outside of this process can be
/// lost, so this is not a fault of this process. The message contains no data.
public final class MachineLostException extends RuntimeException {
  public MachineLostException(String message) {
    super(message, null, false, false); // No stack trace, because this is not a fault.
  }
}
