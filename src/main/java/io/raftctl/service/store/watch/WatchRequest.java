package io.raftctl.service.store.watch;

import io.raftctl.store.request.KeyRange;

/// A request on a stream of watches.
public sealed interface WatchRequest {
  /// @param id 0 if the node is to choose one
  /// @param from the first revision to report; 0 for the changes after this request
  record Create(long id, KeyRange keys, long from, WatchOptions options) implements WatchRequest {}

  record Cancel(long id) implements WatchRequest {}

  /// Asks for a [WatchReply.Progress] for all watches.
  record Progress() implements WatchRequest {}

  /// A request of an unknown kind. As in etcd, it has no effect.
  record Unknown() implements WatchRequest {}
}
