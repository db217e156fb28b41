package io.raftctl.statemachine;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The replicated application.
///
/// It must be deterministic: the same commands in the same order give the same replies and the same
/// state on every node, independent of clock, locale and hash seed. One thread calls it, except for
/// the methods that any thread may call.
public interface StateMachine {
  /// Runs one committed command. An invalid command gets a negative reply, never an exception.
  ///
  /// @param index the command's place in the log
  Reply apply(long index, byte[] command);

  /// Does a part of the work of the next command, if the command takes so long that it would delay
  /// heartbeats. The state does not change. If [#mayBlock] is true, this always returns true,
  /// because the machine has a thread of its own.
  ///
  /// @return whether [#apply] of this command takes a short time now; otherwise call this again
  default boolean prepare(byte[] command) {
    return true;
  }

  /// Answers a command that only reads. If the answer grows with the state, its text is created
  /// later ([Reply#madeLater]).
  Reply query(byte[] command);

  /// The reason why a command should not enter the log now, or null. For example, it may read so
  /// many keys that it would delay the heartbeats of every node. Any thread may call this. It
  /// changes nothing, and a command that is in the log runs anyway.
  default @Nullable String reasonToRefuse(byte[] command) {
    return null;
  }

  /// The current state. The result never changes, so a snapshot of it can be written while commands
  /// run. The call takes constant time, unless [#mayBlock] is true.
  State state();

  /// Reads a written [State], on any thread, without changing this machine.
  ///
  /// @throws IOException if the bytes have an unknown version or are incomplete
  State read(InputStream written) throws IOException;

  /// Replaces the current state with one from [#read] or [#state].
  void restore(State state);

  /// Whether its methods may take long or throw [MachineLostException]. Then they need a thread of
  /// their own, not the thread of the node's loop.
  default boolean mayBlock() {
    return false;
  }

  /// Whether a command does not increase the memory that this process needs. Only such commands are
  /// accepted when memory is short.
  default boolean frees(byte[] command) {
    return false;
  }

  /// The part of its quota that the state takes, in thousandths; 0 without a quota. From 1000 on,
  /// only commands for which [#frees] is true are accepted. Any thread may call it.
  default int quotaPermille() {
    return 0;
  }

  /// Whether [#state] is supported. Without it, only the log holds the state.
  default boolean savable() {
    return true;
  }

  /// Called before the first command of a term.
  default void termBegins(long term) {}

  /// From this place in the log on, all members of the cluster understand states with revisions and
  /// the requests that need them. Called again later, it has no effect.
  default void beginRevisions() {}

  /// Continues the state of a lost cluster, which may have gone on after it had this state.
  ///
  /// @param revision the revision to continue with; 0 to keep the current one
  default void beginRestored(long revision) {}

  /// Prepares for the next command. This time does not count as time of the command.
  default void ready() {}

  /// Called now and then by the applying thread while there is no work.
  ///
  /// @throws MachineLostException if the machine has lost its state
  default void idle() {}

  /// The time without a reply after which all nodes skip a command; zero for no limit.
  default Duration replyTimeout() {
    return Duration.ZERO;
  }

  /// Discards the state. The current method call, or the next one, throws [MachineLostException].
  /// Any thread may call it; it does not wait.
  default void lose() {}

  /// Releases resources outside of this process, and ends the current method call. Any thread may
  /// call it.
  default void close() {}

  /// An immutable state. Any thread may write it, repeatedly.
  interface State {
    /// Writes the state for [#read]. Equal states write equal bytes, because nodes compare
    /// snapshots by them.
    void write(OutputStream target) throws IOException;
  }
}
