package io.raftctl.server.etcd;

import static io.raftctl.security.ClientRole.READ;
import static io.raftctl.security.ClientRole.WRITE;
import static io.raftctl.server.etcd.StoreRequests.bytes;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.raftctl.proto.etcd.CampaignRequest;
import io.raftctl.proto.etcd.CampaignResponse;
import io.raftctl.proto.etcd.ElectionGrpc;
import io.raftctl.proto.etcd.LeaderKey;
import io.raftctl.proto.etcd.LeaderRequest;
import io.raftctl.proto.etcd.LeaderResponse;
import io.raftctl.proto.etcd.LockGrpc;
import io.raftctl.proto.etcd.LockRequest;
import io.raftctl.proto.etcd.LockResponse;
import io.raftctl.proto.etcd.ProclaimRequest;
import io.raftctl.proto.etcd.ProclaimResponse;
import io.raftctl.proto.etcd.ResignRequest;
import io.raftctl.proto.etcd.ResignResponse;
import io.raftctl.proto.etcd.UnlockRequest;
import io.raftctl.proto.etcd.UnlockResponse;
import io.raftctl.security.ClientRole;
import io.raftctl.server.grpc.GrpcProblems;
import io.raftctl.server.grpc.RpcMethod;
import io.raftctl.service.Admission;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.Entrance;
import io.raftctl.service.ReplyStream;
import io.raftctl.service.RequestException;
import io.raftctl.service.RequestStream;
import io.raftctl.service.store.StoreService;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/// The methods for locks and elections. A client holds a lock, or leads, until its key is deleted.
public record ElectionMethods(StoreService store, Admission admission, EtcdIds ids) {
  private static final String NOT_LEADER = "election: not leader";

  public List<RpcMethod<?, ?>> all() {
    return List.of(
        method(LockGrpc.getLockMethod(), WRITE, this::lock),
        method(LockGrpc.getUnlockMethod(), WRITE, this::unlock),
        method(ElectionGrpc.getCampaignMethod(), WRITE, this::campaign),
        method(ElectionGrpc.getProclaimMethod(), WRITE, this::proclaim),
        method(ElectionGrpc.getResignMethod(), WRITE, this::resign),
        method(ElectionGrpc.getLeaderMethod(), READ, this::leader),
        new RpcMethod<>(ElectionGrpc.getObserveMethod(), READ, this::observe));
  }

  private static <Q, A> RpcMethod<Q, A> method(
      MethodDescriptor<Q, A> descriptor, ClientRole role, RpcMethod.Steps<Q, A> steps) {
    return RpcMethod.unary(
        descriptor, role, (caller, request) -> start(caller, () -> steps.answer(caller, request)));
  }

  /// As in etcd, the error of a step loses its code.
  private static <A> CompletableFuture<A> start(Caller caller, Callable<A> steps) {
    return Blocking.start(
        () -> {
          try {
            return steps.call();
          } catch (RequestException problem) {
            caller.denials().accept(problem);
            Status status = GrpcProblems.encode(problem, Entrance.ETCD).getStatus();
            throw Candidates.error(status.getDescription());
          }
        });
  }

  private LockResponse lock(Caller caller, LockRequest request) throws InterruptedException {
    Candidates candidates = new Candidates(store, caller, request.getName());
    Candidates.Candidate own = candidates.enter(request.getLease(), Bytes.EMPTY).candidate();
    long revision = candidates.awaitVictory(own, "mutex: session is expired");
    return LockResponse.newBuilder()
        .setHeader(ids.header(revision))
        .setKey(StoreReplies.bytes(own.key()))
        .build();
  }

  private UnlockResponse unlock(Caller caller, UnlockRequest request) throws InterruptedException {
    Request deletion = new Request.DeleteRange(KeyRange.key(bytes(request.getKey())), false);
    Result done = new Candidates(store, caller, ByteString.EMPTY).execute(deletion, Result.class);
    return UnlockResponse.newBuilder().setHeader(ids.header(done.revision())).build();
  }

  private CampaignResponse campaign(Caller caller, CampaignRequest request)
      throws InterruptedException {
    Candidates candidates = new Candidates(store, caller, request.getName());
    Bytes value = bytes(request.getValue());
    Candidates.Entry entry = candidates.enter(request.getLease(), value);
    Candidates.Candidate own = entry.candidate();
    if (!entry.value().equals(value)) {
      var _ = candidates.announce(own, value, NOT_LEADER);
    }
    var _ = candidates.awaitVictory(own, NOT_LEADER);
    return CampaignResponse.newBuilder()
        .setHeader(ids.header(entry.revision()))
        .setLeader(
            LeaderKey.newBuilder()
                .setName(request.getName())
                .setKey(StoreReplies.bytes(own.key()))
                .setRev(own.revision())
                .setLease(own.lease()))
        .build();
  }

  private ProclaimResponse proclaim(Caller caller, ProclaimRequest request)
      throws InterruptedException {
    Candidates.Candidate leader = candidate(request.hasLeader(), request.getLeader());
    long revision =
        new Candidates(store, caller, request.getLeader().getName())
            .announce(leader, bytes(request.getValue()), NOT_LEADER);
    return ProclaimResponse.newBuilder().setHeader(ids.header(revision)).build();
  }

  private ResignResponse resign(Caller caller, ResignRequest request) throws InterruptedException {
    Candidates.Candidate leader = candidate(request.hasLeader(), request.getLeader());
    long revision = new Candidates(store, caller, request.getLeader().getName()).leave(leader);
    return ResignResponse.newBuilder().setHeader(ids.header(revision)).build();
  }

  private static Candidates.Candidate candidate(boolean isGiven, LeaderKey key) {
    if (!isGiven) {
      throw Candidates.error("\"leader\" field must be provided");
    }
    return new Candidates.Candidate(bytes(key.getKey()), key.getRev(), key.getLease());
  }

  private LeaderResponse leader(Caller caller, LeaderRequest request) throws InterruptedException {
    Result.Range oldest = new Candidates(store, caller, request.getName()).oldest();
    if (oldest.pairs().isEmpty()) {
      throw Candidates.error("election: no leader");
    }
    return leaderAt(oldest.revision(), oldest.pairs().getFirst());
  }

  private LeaderResponse leaderAt(long revision, KeyValue pair) {
    return LeaderResponse.newBuilder()
        .setHeader(ids.header(revision))
        .setKv(StoreReplies.keyValue(pair))
        .build();
  }

  /// Sends each reply once the client has read the earlier ones.
  private RequestStream<LeaderRequest> observe(Caller caller, ReplyStream<LeaderResponse> client) {
    admission.checkVoter(caller);
    Semaphore ready = new Semaphore(0);
    Replies replies =
        (revision, pair) -> {
          while (!client.isReady()) {
            ready.acquire();
          }
          Admission.checkRead(caller.current(), KeyRange.key(pair.key()));
          client.send(leaderAt(revision, pair));
        };
    return RpcMethod.single(
        client,
        request ->
            start(
                caller,
                () -> reportLeaders(new Candidates(store, caller, request.getName()), replies)),
        ready::release);
  }

  private interface Replies {
    void send(long revision, KeyValue leader) throws InterruptedException;
  }

  /// Ends only by an exception.
  private static LeaderResponse reportLeaders(Candidates candidates, Replies replies)
      throws InterruptedException {
    while (true) {
      Result.Range oldest = candidates.oldest();
      if (oldest.pairs().isEmpty()) {
        candidates.awaitChange(oldest.revision());
      } else {
        KeyValue leader = oldest.pairs().getFirst();
        replies.send(oldest.revision(), leader);
        candidates.reportValues(
            leader.key(), oldest.revision(), pair -> replies.send(pair.modRevision(), pair));
      }
    }
  }
}
