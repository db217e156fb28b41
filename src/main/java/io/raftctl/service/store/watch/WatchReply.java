package io.raftctl.service.store.watch;

import io.raftctl.api.Problem;
import io.raftctl.store.request.KeyChange;
import java.util.List;

/// A reply on a stream of watches.
public sealed interface WatchReply {
  /// The id of replies that concern all watches, or none.
  long NO_WATCH = -1;

  /// @param revision the newest revision
  record Created(long id, long revision) implements WatchReply {}

  /// A watch was not created.
  record Refused(long revision, Problem reason) implements WatchReply {}

  /// @param revision the client has all events up to it
  /// @param events they have a previous value only if the client is to get it
  /// @param mayBeSplit whether the client takes a large reply in several parts
  record Events(long id, long revision, List<KeyChange> events, boolean mayBeSplit)
      implements WatchReply {}

  /// @param revision the client has all events up to it
  record Progress(long id, long revision) implements WatchReply {}

  /// A watch has ended at its client's request.
  record Cancelled(long id, long revision) implements WatchReply {}

  /// A watch has ended, because its client may no longer read its keys.
  record Revoked(long id, long revision) implements WatchReply {}

  /// A watch has ended, because its next event is no longer in the history.
  ///
  /// @param oldest the first revision from which a new watch can begin
  record Compacted(long id, long oldest) implements WatchReply {}
}
