package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.RequestId;
import io.raftctl.node.store.LeaseRenewal;
import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseGrantResponse;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseGrpc.LeaseBlockingV2Stub;
import io.raftctl.proto.etcd.LeaseKeepAliveRequest;
import io.raftctl.proto.etcd.LeaseKeepAliveResponse;
import io.raftctl.proto.etcd.LeaseLeasesRequest;
import io.raftctl.proto.etcd.LeaseLeasesResponse;
import io.raftctl.proto.etcd.LeaseRevokeRequest;
import io.raftctl.proto.etcd.LeaseRevokeResponse;
import io.raftctl.proto.etcd.LeaseStatus;
import io.raftctl.proto.etcd.LeaseTimeToLiveRequest;
import io.raftctl.proto.etcd.LeaseTimeToLiveResponse;
import io.raftctl.security.Permissions;
import io.raftctl.server.grpc.CallAccess;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.Lease;
import io.raftctl.store.keyspace.Request;
import io.raftctl.store.keyspace.RequestFormat;
import io.raftctl.store.keyspace.Result;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/// Grants, renews, lists and ends leases. The leader answers all calls, because it counts the time.
final class LeaseService extends LeaseGrpc.LeaseImplBase {
  private final ReplicatedStore store;
  private final LeaseRenewal renewal;
  private final LeaderCalls leader;

  LeaseService(ReplicatedStore store, LeaseRenewal renewal, LeaderCalls leader) {
    this.store = store;
    this.renewal = renewal;
    this.leader = leader;
  }

  @Override
  public void leaseGrant(LeaseGrantRequest message, StreamObserver<LeaseGrantResponse> client) {
    long id =
        message.getID() == 0
            ? ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE)
            : message.getID();
    LeaseGrantRequest named = message.toBuilder().setID(id).build();
    leader.answer(
        new LeaderCalls.Request<>(
            false,
            true,
            write(
                new Request.LeaseGrant(id, message.getTTL()),
                Result.LeaseGrant.class,
                id,
                result ->
                    LeaseGrantResponse.newBuilder()
                        .setHeader(store.header(result.revision()))
                        .setID(result.id())
                        .setTTL(result.ttlSeconds())
                        .build()),
            LeaseGrpc::newBlockingStub,
            there -> there.leaseGrant(named)),
        client);
  }

  @Override
  public void leaseRevoke(LeaseRevokeRequest message, StreamObserver<LeaseRevokeResponse> client) {
    leader.answer(
        new LeaderCalls.Request<>(
            false,
            true,
            KeyAccess.ifPermitted(
                store,
                List.of(message.getID()),
                write(
                    new Request.LeaseRevoke(message.getID()),
                    Result.LeaseRevoke.class,
                    message.getID(),
                    result ->
                        LeaseRevokeResponse.newBuilder()
                            .setHeader(store.header(result.revision()))
                            .build())),
            LeaseGrpc::newBlockingStub,
            there -> there.leaseRevoke(message)),
        client);
  }

  private <R extends Result, A> LeaderCalls.LocalAnswer<A> write(
      Request request, Class<R> type, long lease, Function<R, A> toReply) {
    byte[] command = RequestFormat.encode(request);
    RequestId id = WriteId.current();
    return (timeout, done, failed) ->
        store.submit(
            id,
            command,
            timeout,
            reply ->
                done.accept(
                    () -> {
                      R result = StoreReplies.result(id, type, reply);
                      renewal.changed(lease);
                      return toReply.apply(result);
                    }),
            failed);
  }

  @Override
  public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
      StreamObserver<LeaseKeepAliveResponse> client) {
    return new KeepAliveStream(this::renew, client);
  }

  private void renew(LeaseKeepAliveRequest message, StreamObserver<LeaseKeepAliveResponse> client) {
    leader.answer(
        new LeaderCalls.Request<>(
            true,
            true,
            KeyAccess.ifPermitted(
                store,
                List.of(message.getID()),
                (timeout, done, failed) ->
                    renewal.renew(
                        message.getID(),
                        timeout,
                        keys -> done.accept(() -> renewed(message, keys)),
                        failed)),
            LeaseGrpc::newBlockingV2Stub,
            there -> renewThere(there, message)),
        client);
  }

  private LeaseKeepAliveResponse renewed(LeaseKeepAliveRequest message, KeySpace keys) {
    Lease lease = keys.leases().get(message.getID());
    return LeaseKeepAliveResponse.newBuilder()
        .setHeader(store.header(keys.revision()))
        .setID(message.getID())
        .setTTL(lease == null ? 0 : lease.ttlSeconds())
        .build();
  }

  /// Sends one request on a stream of its own.
  private static LeaseKeepAliveResponse renewThere(
      LeaseBlockingV2Stub there, LeaseKeepAliveRequest message) {
    try {
      BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream =
          there.leaseKeepAlive();
      stream.write(message);
      stream.halfClose();
      LeaseKeepAliveResponse reply = stream.read();
      if (reply == null) {
        throw Status.UNAVAILABLE.withDescription("the stream ended").asRuntimeException();
      }
      return reply;
    } catch (StatusException e) {
      throw e.getStatus().asRuntimeException(e.getTrailers());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Status.CANCELLED.asRuntimeException();
    }
  }

  @Override
  public void leaseTimeToLive(
      LeaseTimeToLiveRequest message, StreamObserver<LeaseTimeToLiveResponse> client) {
    Permissions permissions = CallAccess.current();
    leader.answer(
        new LeaderCalls.Request<>(
            true,
            !message.getKeys(),
            (timeout, done, failed) ->
                store.read(
                    timeout,
                    keys -> done.accept(() -> permitted(permissions, timeToLive(message, keys))),
                    failed),
            LeaseGrpc::newBlockingStub,
            there -> permitted(permissions, there.leaseTimeToLive(message))),
        client);
  }

  private static LeaseTimeToLiveResponse permitted(
      Permissions client, LeaseTimeToLiveResponse reply) {
    KeyAccess.checkKeys(client, reply.getKeysList().stream().map(StoreRequests::bytes));
    return reply;
  }

  private LeaseTimeToLiveResponse timeToLive(LeaseTimeToLiveRequest message, KeySpace keys) {
    LeaseTimeToLiveResponse.Builder reply =
        LeaseTimeToLiveResponse.newBuilder()
            .setHeader(store.header(keys.revision()))
            .setID(message.getID());
    Lease lease = keys.leases().get(message.getID());
    if (lease == null) {
      return reply.setTTL(-1).build();
    }
    if (message.getKeys()) {
      lease.keys().forEach(key -> reply.addKeys(ByteString.copyFrom(key.buffer())));
    }
    return reply.setTTL(renewal.left(lease).toSeconds()).setGrantedTTL(lease.ttlSeconds()).build();
  }

  @Override
  public void leaseLeases(LeaseLeasesRequest message, StreamObserver<LeaseLeasesResponse> client) {
    Permissions permissions = CallAccess.current();
    leader.answer(
        new LeaderCalls.Request<>(
            true,
            false,
            (timeout, done, failed) ->
                store.read(timeout, keys -> done.accept(() -> leases(keys, permissions)), failed),
            LeaseGrpc::newBlockingStub,
            there -> there.leaseLeases(message)),
        client);
  }

  private LeaseLeasesResponse leases(KeySpace keys, Permissions client) {
    LeaseLeasesResponse.Builder reply =
        LeaseLeasesResponse.newBuilder().setHeader(store.header(keys.revision()));
    keys.leases().values().stream()
        .filter(lease -> KeyAccess.mayList(client, lease))
        .map(lease -> Map.entry(renewal.left(lease), lease.id()))
        .sorted(Map.Entry.comparingByKey()) // As in etcd.
        .forEach(lease -> reply.addLeases(LeaseStatus.newBuilder().setID(lease.getValue())));
    return reply.build();
  }
}
