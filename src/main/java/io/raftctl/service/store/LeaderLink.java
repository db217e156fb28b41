package io.raftctl.service.store;

import io.raftctl.service.LeaderForwarder;
import io.raftctl.service.store.lease.LeaseService;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.util.concurrent.CompletableFuture;

/// Carries a request to the [StoreService] of the leader, where it arrives through
/// [io.raftctl.service.Entrance#PASSED_ON]. Each method is a
/// [io.raftctl.service.LeaderForwarder.Remote], and must not wait.
public interface LeaderLink {
  CompletableFuture<? extends Result> execute(LeaderForwarder.Forwarding to, Request request);

  CompletableFuture<LeaseService.State> renew(LeaderForwarder.Forwarding to, long lease);

  CompletableFuture<LeaseService.State> timeToLive(
      LeaderForwarder.Forwarding to, long lease, boolean withKeys);

  CompletableFuture<LeaseService.Listing> leases(LeaderForwarder.Forwarding to);
}
