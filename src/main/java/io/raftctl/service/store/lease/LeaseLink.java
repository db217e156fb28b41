package io.raftctl.service.store.lease;

import io.raftctl.service.LeaderForwarder;
import java.util.concurrent.CompletableFuture;

/// Forwards a lease request to the leader's [LeaseService]. Each method is a
/// [LeaderForwarder.Remote], and must not block.
public interface LeaseLink {
  /// @param mayRenewAll whether the client may renew every lease
  CompletableFuture<LeaseService.State> renew(
      LeaderForwarder.Forwarding to, long lease, boolean mayRenewAll);

  CompletableFuture<LeaseService.State> timeToLive(
      LeaderForwarder.Forwarding to, long lease, boolean withKeys);

  CompletableFuture<LeaseService.Listing> leases(LeaderForwarder.Forwarding to);
}
