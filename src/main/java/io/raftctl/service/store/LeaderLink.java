package io.raftctl.service.store;

import io.raftctl.node.values.LostValue;
import io.raftctl.service.LeaderForwarder;
import io.raftctl.service.store.lease.LeaseLink;
import io.raftctl.store.history.BlockCopy;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Carries a request to the [StoreService] of the leader, where it arrives through
/// [io.raftctl.service.ClientApi#FORWARDED]. Each method is a
/// [io.raftctl.service.LeaderForwarder.Remote], and must not wait.
public interface LeaderLink extends LeaseLink {
  CompletableFuture<? extends Result> execute(LeaderForwarder.Forwarding to, Request request);

  /// Asks any node for values, whether it leads or not.
  CompletableFuture<ValueSearch.Found> findValues(
      LeaderForwarder.Forwarding to, List<LostValue> wanted);

  /// Asks any node for old events.
  CompletableFuture<EventSearch.Found> findEvents(
      LeaderForwarder.Forwarding to, BlockCopy.Wanted wanted);
}
