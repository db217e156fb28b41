package io.raftctl.statemachine;

import java.time.Duration;

/// A state machine outside of this process. Its methods may take long or throw
/// [MachineLostException], so they run on a thread of their own, not on that of the node's loop.
public interface ExternalMachine extends StateMachine {

  /// Whether [#state] is supported. Without it, only the log holds the state.
  boolean savable();

  /// Called before the first command of a term.
  void termBegins(long term);

  /// Waits until the machine can take the next command. This does not count as time of the command.
  void awaitReady();

  /// Called now and then by the applying thread while there is no work.
  ///
  /// @throws MachineLostException if the machine has lost its state
  void idle();

  /// The time without a reply after which all nodes skip a command; zero for no limit.
  Duration replyTimeout();

  /// Makes the current method call, or the next one, throw [MachineLostException]. Any thread may
  /// call it; it does not wait.
  void discardState();

  /// Releases resources outside of this process, and ends the current method call. Any thread may
  /// call it.
  void close();
}
