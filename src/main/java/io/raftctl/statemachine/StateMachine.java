package io.raftctl.statemachine;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Consumer;

/// The replicated application. [StoreMachine] adds the needs of the built-in store, and
/// [ExternalMachine] those of a program of the user.
///
/// It must be deterministic: the same commands in the same order give the same replies and the same
/// state on every node, independent of clock, locale and hash seed. One thread calls it, except for
/// the methods that any thread may call.
public interface StateMachine {

  /// Runs one committed command. An invalid command gets a negative reply, never an exception.
  ///
  /// @param index the command's place in the log
  Reply apply(long index, byte[] command);

  /// Answers a command that only reads. If the answer grows with the state, its text is created
  /// later ([Reply#madeLater]).
  Reply query(byte[] command);

  /// The current state. The result never changes, so a snapshot of it can be written while commands
  /// run. The call takes constant time, except in an [ExternalMachine].
  State state();

  /// Reads a written [State], on any thread, without changing this machine.
  ///
  /// @throws IOException if the bytes have an unknown version or are incomplete
  State read(InputStream written) throws IOException;

  /// Replaces the current state with one from [#read] or [#state].
  void restore(State state);

  /// An immutable state. Any thread may write it, repeatedly.
  interface State {
    /// Writes the state for [#read]. Equal states write equal bytes, because nodes compare
    /// snapshots by them.
    void write(OutputStream target) throws IOException;

    /// Passes on the values that [#write] gives to a [StateOutput].
    default void forEachLargeValue(Consumer<LargeValue> action) {}
  }
}
