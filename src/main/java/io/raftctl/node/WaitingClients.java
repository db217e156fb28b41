package io.raftctl.node;

import io.raftctl.node.NodeRequest.Query;
import io.raftctl.raft.Entry;
import org.jspecify.annotations.Nullable;

/// The requests that wait for entries to be applied.
interface WaitingClients {
  /// The entry is committed and applied. This ends the request that proposed it, and every request
  /// that proposed another entry for the same index, which can never be committed now.
  ///
  /// @param outcome the outcome of the request that proposed the entry
  void applied(Entry entry, Answer outcome);

  /// A snapshot replaced all entries up to this one.
  void skippedTo(long index);

  /// The query of a read; null if the read has an outcome already.
  @Nullable Query query(long ticket);

  void settle(long ticket, Answer outcome);

  /// Whether a client of this node may get the reply of this entry.
  default boolean awaits(Entry entry) {
    return true;
  }
}
