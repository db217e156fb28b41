package io.raftctl.server.etcd;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.node.Cancellation;
import io.raftctl.node.values.LostValue;
import io.raftctl.proto.etcd.AlarmRequest;
import io.raftctl.proto.etcd.AlarmRequest.AlarmAction;
import io.raftctl.proto.etcd.AlarmType;
import io.raftctl.proto.etcd.CompactionRequest;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseKeepAliveRequest;
import io.raftctl.proto.etcd.LeaseKeepAliveResponse;
import io.raftctl.proto.etcd.LeaseLeasesRequest;
import io.raftctl.proto.etcd.LeaseRevokeRequest;
import io.raftctl.proto.etcd.LeaseStatus;
import io.raftctl.proto.etcd.LeaseTimeToLiveRequest;
import io.raftctl.proto.etcd.MaintenanceGrpc;
import io.raftctl.proto.v1.FindEventsRequest;
import io.raftctl.proto.v1.PutBatch;
import io.raftctl.proto.v1.PutBatchReply;
import io.raftctl.proto.v1.RelayGrpc;
import io.raftctl.raft.NodeId;
import io.raftctl.server.grpc.CallHeaders;
import io.raftctl.server.grpc.GrpcProblems;
import io.raftctl.server.grpc.PeerChannels;
import io.raftctl.server.grpc.PeerChannels.Rpc;
import io.raftctl.service.LeaderForwarder.Forwarding;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.store.EventSearch;
import io.raftctl.service.store.LeaderLink;
import io.raftctl.service.store.ValueSearch;
import io.raftctl.service.store.lease.LeaseService;
import io.raftctl.store.history.BlockCopy;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.transport.grpc.IoThread;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Passes requests on to the leader in the protocol of etcd.
public final class EtcdLink implements LeaderLink {
  private final LocalMember served;
  private final PeerChannels channels;
  private final IoThread io;
  private final PutBatches puts;
  private final RenewalBatches renewals;

  public EtcdLink(LocalMember served, PeerChannels channels, IoThread io) {
    this.served = served;
    this.channels = channels;
    this.io = io;
    this.puts = new PutBatches(this::sendPuts, io);
    this.renewals = new RenewalBatches(this::sendRenewals, io);
  }

  @Override
  public CompletableFuture<? extends Result> execute(Forwarding to, Request request) {
    return switch (request) {
      case Request.Put put when PutBatches.takes(to, put) && isConnected(to.leader()) ->
          puts.add(to, ForwardedMessages.put(put));
      case Request.Put put ->
          send(to, KVGrpc.getPutMethod(), ForwardedMessages.put(put))
              .thenApply(ForwardedMessages::result);
      case Request.Range range ->
          send(to, KVGrpc.getRangeMethod(), ForwardedMessages.range(range))
              .thenApply(ForwardedMessages::result);
      case Request.DeleteRange delete ->
          send(to, KVGrpc.getDeleteRangeMethod(), ForwardedMessages.delete(delete))
              .thenApply(ForwardedMessages::result);
      case Request.Txn txn ->
          send(to, KVGrpc.getTxnMethod(), ForwardedMessages.txn(txn))
              .thenApply(ForwardedMessages::result);
      case Request.Compact(long revision) ->
          send(
                  to,
                  KVGrpc.getCompactMethod(),
                  CompactionRequest.newBuilder().setRevision(revision).build())
              .thenApply(reply -> new Result.Compact(reply.getHeader().getRevision()));
      case Request.LeaseGrant(long id, long seconds) ->
          send(
                  to,
                  LeaseGrpc.getLeaseGrantMethod(),
                  LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build())
              .thenApply(it ->
                  new Result.LeaseGrant(it.getHeader().getRevision(), it.getID(), it.getTTL()));
      case Request.LeaseRevoke(long id) ->
          send(
                  to,
                  LeaseGrpc.getLeaseRevokeMethod(),
                  LeaseRevokeRequest.newBuilder().setID(id).build())
              .thenApply(reply -> new Result.LeaseRevoke(reply.getHeader().getRevision()));
      case Request.Alarm(long member, boolean isRaised) -> {
        var alarm = AlarmRequest.newBuilder().setMemberID(member).setAlarm(AlarmType.NOSPACE);
        alarm.setAction(isRaised ? AlarmAction.ACTIVATE : AlarmAction.DEACTIVATE);
        yield send(to, MaintenanceGrpc.getAlarmMethod(), alarm.build())
            .thenApply(reply -> new Result.Settings(reply.getHeader().getRevision()));
      }
      case Request.LeaseTimes _, Request.Settings _ ->
          throw new AssertionError("only a leader writes it");
    };
  }

  @Override
  public CompletableFuture<ValueSearch.Found> findValues(Forwarding to, List<LostValue> wanted) {
    return ValueRequest.send(this, to, wanted);
  }

  @Override
  public CompletableFuture<EventSearch.Found> findEvents(Forwarding to, BlockCopy.Wanted wanted) {
    var request =
        FindEventsRequest.newBuilder()
            .setFirstRevision(wanted.from())
            .setSkippedEvents(wanted.skipped())
            .setLastRevision(wanted.last())
            .setMaxValueLength(wanted.valueBytesMax());
    return send(to, RelayGrpc.getFindEventsMethod(), request.build())
        .thenApply(reply ->
            new EventSearch.Found(StoreRequests.bytes(reply.getEvents()), reply.getHasCompacted()));
  }

  @Override
  public CompletableFuture<LeaseService.State> renew(
      Forwarding to, long lease, boolean mayRenewAll) {
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    // A refusal would end the stream of a whole batch.
    boolean isBatched = mayRenewAll && Batches.takes(to) && isConnected(to.leader());
    return (isBatched
            ? renewals.add(to, request)
            : send(to, LeaseGrpc.getLeaseKeepAliveMethod(), request))
        .thenApply(reply -> {
          long seconds = reply.getTTL();
          long revision = reply.getHeader().getRevision();
          return new LeaseService.State(
              revision, lease, seconds, seconds == 0 ? -1 : seconds, List.of());
        });
  }

  @Override
  public CompletableFuture<LeaseService.State> timeToLive(
      Forwarding to, long lease, boolean withKeys) {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(withKeys).build();
    return send(to, LeaseGrpc.getLeaseTimeToLiveMethod(), request)
        .thenApply(reply ->
            new LeaseService.State(
                reply.getHeader().getRevision(),
                lease,
                reply.getGrantedTTL(),
                reply.getTTL(),
                reply.getKeysList().stream().map(StoreRequests::bytes).toList()));
  }

  @Override
  public CompletableFuture<LeaseService.Listing> leases(Forwarding to) {
    return send(to, LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance())
        .thenApply(reply ->
            new LeaseService.Listing(
                reply.getHeader().getRevision(),
                reply.getLeasesList().stream().map(LeaseStatus::getID).toList()));
  }

  /// Sends a call to the leader at most once, as a [io.raftctl.service.LeaderForwarder.Remote]. If
  /// this node has cut its link to the leader, nothing is sent. The call ends with that of the
  /// client.
  public <Q, A> CompletableFuture<A> send(Forwarding to, MethodDescriptor<Q, A> method, Q request) {
    Address leader = address(to.leader());
    Cancellation client = to.caller().cancellation();
    if (leader == null || client.isCancelled()) {
      return CompletableFuture.failedFuture(unsent());
    }
    // The request waits here and not in gRPC, so that it can look for a cancellation last of all.
    Duration timeout = to.caller().timeout();
    long startNanos = System.nanoTime();
    return channels
        .connect(leader, client.atMost(timeout))
        .thenComposeAsync(
            _ -> {
              client.refresh();
              long queuedNanos = System.nanoTime() - startNanos;
              if (to.isWrite() && channels.isConnected(leader)) {
                client.expireIfTooClose(queuedNanos);
              }
              Duration left = timeout.minusNanos(queuedNanos);
              return sendNow(
                  to,
                  Rpc.of(method, request),
                  client.atMost(left.isPositive() ? left : Duration.ZERO));
            },
            io::execute);
  }

  private CompletableFuture<PutBatchReply> sendPuts(Forwarding to, PutBatch batch) {
    return sendNow(to, Rpc.of(RelayGrpc.getPutsMethod(), batch), to.caller().timeout());
  }

  private CompletableFuture<List<LeaseKeepAliveResponse>> sendRenewals(
      Forwarding to, List<LeaseKeepAliveRequest> batch) {
    return sendNow(
        to, Rpc.ofAll(LeaseGrpc.getLeaseKeepAliveMethod(), batch), to.caller().timeout());
  }

  /// Never waits for a connection, because the client could give up meanwhile.
  private <R> CompletableFuture<R> sendNow(Forwarding to, Rpc<?, ?, R> rpc, Duration timeout) {
    Address leader = address(to.leader());
    Cancellation client = to.caller().cancellation();
    if (leader == null || client.isCancelled() || timeout.isZero()) {
      return CompletableFuture.failedFuture(unsent());
    }
    Metadata headers = CallHeaders.passingOn(served.node(), to.caller());
    CompletableFuture<R> call = channels.callIfConnected(leader, rpc, headers, timeout);
    client.attach(call);
    return withProblems(call);
  }

  private boolean isConnected(NodeId leader) {
    Address address = address(leader);
    return address != null && channels.isConnected(address);
  }

  /// Null if the address is unknown, or the link is cut.
  private @Nullable Address address(NodeId leader) {
    return served.faults().cutsTo(leader) ? null : served.addressOf(leader);
  }

  private static <A> CompletableFuture<A> withProblems(CompletableFuture<A> call) {
    return call.exceptionallyCompose(failure -> CompletableFuture.failedFuture(problem(failure)));
  }

  private static Throwable problem(Throwable failure) {
    return switch (RequestException.unwrap(failure)) {
      case PeerChannels.NoAnswerException silence ->
          silence.sent() ? new RequestException(EtcdError.CONNECTION_LOST) : unsent();
      case StatusRuntimeException refusal -> GrpcProblems.decode(refusal);
      default -> failure;
    };
  }

  private static RequestException unsent() {
    return new RequestException(ErrorCode.UNAVAILABLE, "the leader cannot be reached", "try again");
  }
}
