package io.raftctl.request;

/// The sizes of commands.
///
/// Nodes refuse larger commands, and clients do not send them. Requests share a stream and are sent
/// in batches. A batch above the message limit would end the stream for all of them.
public final class CommandSize {
  /// The largest command, in bytes.
  public static final int BYTES_MAX = 1 << 20;

  /// A command above this size is large. TCP starts slowly: a new connection carries this much in
  /// two round trips, but needs seven for the largest command, and so does the way from the leader
  /// to its followers. Clients wait longer for a large command, because another try would begin
  /// with a new connection again.
  public static final int SMALL_BYTES_MAX = 32 << 10;

  private CommandSize() {}
}
