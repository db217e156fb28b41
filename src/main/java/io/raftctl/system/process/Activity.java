package io.raftctl.system.process;

/// The current activity of a program; see [ProcessTree#activity]. The activity of several threads
/// together is the first one in this order.
public enum Activity {
  /// A thread runs, or is about to run.
  BUSY,
  /// A process with one thread waits for a timer, a file or the like, and will continue by itself.
  SLEEPS,
  /// Each process waits, but not only for input: also for events or other threads.
  WAITS,
  /// Each process waits for standard input, or for a child that does. The program writes nothing
  /// before the next command.
  READS,
  /// The system does not provide this information.
  UNKNOWN
}
