package io.raftctl.store.history;

import io.raftctl.store.request.KeyValue;

/// The flags of an event in a snapshot ([io.raftctl.store.keyspace.KeySpaceFormat]).
public final class EventFormat {
  public static final int DELETION = 1;

  /// The first event of its revision.
  public static final int FIRST = 2;

  public static final int LEASED = 4;

  private EventFormat() {}

  /// @param before the revision of the previous event
  public static int flags(KeyValue pair, long before) {
    return (pair.isDeletion() ? DELETION : 0)
        | (pair.modRevision() > before ? FIRST : 0)
        | (pair.lease() != 0 ? LEASED : 0);
  }
}
