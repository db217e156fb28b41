package io.raftctl.server.etcd;

import static io.raftctl.security.ClientRole.READ;
import static io.raftctl.security.ClientRole.WRITE;

import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseGrantResponse;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseKeepAliveRequest;
import io.raftctl.proto.etcd.LeaseKeepAliveResponse;
import io.raftctl.proto.etcd.LeaseLeasesRequest;
import io.raftctl.proto.etcd.LeaseLeasesResponse;
import io.raftctl.proto.etcd.LeaseRevokeRequest;
import io.raftctl.proto.etcd.LeaseRevokeResponse;
import io.raftctl.proto.etcd.LeaseStatus;
import io.raftctl.proto.etcd.LeaseTimeToLiveRequest;
import io.raftctl.proto.etcd.LeaseTimeToLiveResponse;
import io.raftctl.server.grpc.RpcMethod;
import io.raftctl.service.Caller;
import io.raftctl.service.ReplyStream;
import io.raftctl.service.RequestStream;
import io.raftctl.service.store.StoreService;
import io.raftctl.service.store.lease.LeaseService;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The methods that grant, renew, list and end leases.
public final class LeaseMethods {
  private final StoreService store;
  private final EtcdIds ids;

  public LeaseMethods(StoreService store, EtcdIds ids) {
    this.store = store;
    this.ids = ids;
  }

  public List<RpcMethod<?, ?>> all() {
    return List.of(
        RpcMethod.unary(LeaseGrpc.getLeaseGrantMethod(), WRITE, this::grant),
        RpcMethod.unary(LeaseGrpc.getLeaseRevokeMethod(), WRITE, this::revoke),
        new RpcMethod<>(LeaseGrpc.getLeaseKeepAliveMethod(), WRITE, this::keepAlive),
        RpcMethod.unary(LeaseGrpc.getLeaseTimeToLiveMethod(), READ, this::timeToLive),
        RpcMethod.unary(LeaseGrpc.getLeaseLeasesMethod(), READ, this::list));
  }

  private CompletableFuture<LeaseGrantResponse> grant(Caller caller, LeaseGrantRequest message) {
    Request grant = new Request.LeaseGrant(message.getID(), message.getTTL());
    return store
        .execute(caller, grant, Result.LeaseGrant.class)
        .thenApply(lease ->
            LeaseGrantResponse.newBuilder()
                .setHeader(ids.header(lease.revision()))
                .setID(lease.id())
                .setTTL(lease.ttlSeconds())
                .build());
  }

  private CompletableFuture<LeaseRevokeResponse> revoke(Caller caller, LeaseRevokeRequest message) {
    return store
        .execute(caller, new Request.LeaseRevoke(message.getID()), Result.LeaseRevoke.class)
        .thenApply(done ->
            LeaseRevokeResponse.newBuilder().setHeader(ids.header(done.revision())).build());
  }

  private RequestStream<LeaseKeepAliveRequest> keepAlive(
      Caller caller, ReplyStream<LeaseKeepAliveResponse> client) {
    return store
        .leases()
        .keepAlive(caller, client.encoding(lease -> List.of(renewed(lease))))
        .decoding(LeaseKeepAliveRequest::getID);
  }

  private LeaseKeepAliveResponse renewed(LeaseService.State lease) {
    return LeaseKeepAliveResponse.newBuilder()
        .setHeader(ids.header(lease.revision()))
        .setID(lease.id())
        .setTTL(lease.ttlSeconds())
        .build();
  }

  private CompletableFuture<LeaseTimeToLiveResponse> timeToLive(
      Caller caller, LeaseTimeToLiveRequest message) {
    return store
        .leases()
        .timeToLive(caller, message.getID(), message.getKeys())
        .thenApply(lease ->
            LeaseTimeToLiveResponse.newBuilder()
                .setHeader(ids.header(lease.revision()))
                .setID(lease.id())
                .setTTL(lease.leftSeconds())
                .setGrantedTTL(lease.ttlSeconds())
                .addAllKeys(lease.keys().stream().map(StoreReplies::bytes).toList())
                .build());
  }

  private CompletableFuture<LeaseLeasesResponse> list(Caller caller, LeaseLeasesRequest message) {
    return store
        .leases()
        .list(caller)
        .thenApply(leases -> {
          var reply = LeaseLeasesResponse.newBuilder().setHeader(ids.header(leases.revision()));
          leases.ids().forEach(id -> reply.addLeases(LeaseStatus.newBuilder().setID(id)));
          return reply.build();
        });
  }
}
