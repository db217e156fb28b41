package io.raftctl.node;

import io.raftctl.api.RequestId;

/// The question of a read.
@SuppressWarnings("ArrayRecordComponent") // Never compared.
sealed interface Query {
  /// The state machine's answer to a command that only reads.
  record Command(byte[] command) implements Query {}

  /// Only whether the read is confirmed and its index applied.
  record Confirmation() implements Query {}

  /// The state of a request in the sessions.
  ///
  /// @param since a committed index that the client knew before the session's first request, or 0
  ///   if unknown
  record StateOf(RequestId id, long since) implements Query {}
}
