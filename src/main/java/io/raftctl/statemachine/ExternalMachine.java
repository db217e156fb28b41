package io.raftctl.statemachine;

import java.time.Duration;

/// A state machine outside of this process. Its methods may take long or throw
/// [MachineLostException], so they run on a thread of their own, not on that of the node's loop.
public interface ExternalMachine extends StateMachine {

  /// Whether [#state] is supported. Without it, only the log holds the state.
  boolean savable();

  /// @throws NoStateException if the machine's answer is invalid
  @Override
  State state();

  /// Called before the first command of a term.
  void termBegins(long term);

  /// Waits until the machine can take the next command. This does not count as time of the command.
  ///
  /// @throws MachineLostException if it has ended, or if one attempt to start it has failed
  void awaitReady();

  /// Called now and then while there is no work, after [#awaitReady].
  void idle();

  /// The time without a reply after which a call fails, or all nodes skip a command; zero for no
  /// limit.
  Duration replyTimeout();

  /// Makes the current method call, or the next one, throw [MachineLostException]. Any thread may
  /// call it; it does not wait.
  void discardState();

  /// Releases resources outside of this process, and ends the current method call. Any thread may
  /// call it.
  void close();
}
