package io.raftctl.api;

import java.time.Duration;

/// The sizes of commands.
///
/// Nodes refuse larger commands, and clients do not send them. Requests share a stream and are sent
/// in batches. A batch above the message limit would end the stream for all of them.
public final class CommandSize {
  /// The largest command that every node takes, in bytes. It is also the default of etcd.
  public static final int DEFAULT_BYTES_MAX = 3 << 19;

  /// The largest command that `--max-request-bytes` can allow. Etcd recommends no more either.
  public static final int BYTES_MAX = 10 << 20;

  /// A new connection carries this much in two round trips.
  public static final int SMALL_BYTES_MAX = 32 << 10;

  private CommandSize() {}

  /// The largest command of a node with this `--max-request-bytes`. A value below the default
  /// limits only etcd's clients.
  public static int limit(int maxRequestBytes) {
    return Math.max(maxRequestBytes, DEFAULT_BYTES_MAX);
  }

  /// The additional time that a client gives a large command on a new connection. TCP starts
  /// slowly: each doubling of the size takes a round trip to the leader, and another one from there
  /// to a follower. Another try would not help, because it begins with a new connection again.
  ///
  /// @param setUp the time of two round trips
  public static Duration slowStart(int commandBytes, Duration setUp) {
    int doublings = 0;
    for (long bytes = SMALL_BYTES_MAX; bytes < commandBytes; bytes *= 2) {
      doublings++;
    }
    return setUp.multipliedBy(doublings);
  }
}
