package io.raftctl.store.keyspace;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;

/// The last write whose events were too many for the history. A watch of other keys continues after
/// it.
///
/// It is not part of the replicated state: a node forgets it when it loads a snapshot.
///
/// @param revision the revision of the write; 0 if there was none
/// @param first the first key that it changed
/// @param last the last key that it changed
record UnrecordedWrite(long revision, Bytes first, Bytes last) {
  static final UnrecordedWrite NONE = new UnrecordedWrite(0, Bytes.EMPTY, Bytes.EMPTY);

  /// Whether the write may have changed keys of a range.
  boolean mayConcern(KeyRange keys) {
    boolean endsBefore =
        keys.isSingleKey()
            ? keys.start().compareTo(first) < 0
            : !keys.isUnbounded() && keys.end().compareTo(first) <= 0;
    return !endsBefore && keys.start().compareTo(last) <= 0;
  }
}
