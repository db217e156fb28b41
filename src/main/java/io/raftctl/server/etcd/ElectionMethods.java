package io.raftctl.server.etcd;

import static io.raftctl.security.ClientRole.READ;
import static io.raftctl.security.ClientRole.WRITE;
import static io.raftctl.server.etcd.StoreRequests.bytes;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.raftctl.node.Node;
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
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.ReplyStream;
import io.raftctl.service.RequestException;
import io.raftctl.service.RequestStream;
import io.raftctl.service.store.Candidates;
import io.raftctl.service.store.ElectionObserver;
import io.raftctl.service.store.StoreService;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Function;

/// The methods for locks and elections. A client holds a lock, or leads, until its key is deleted.
public final class ElectionMethods {
  private static final String NOT_LEADER = "election: not leader";

  private final StoreService store;
  private final Node node;
  private final EtcdIds ids;

  public ElectionMethods(StoreService store, Node node, EtcdIds ids) {
    this.store = store;
    this.node = node;
    this.ids = ids;
  }

  public List<RpcMethod<?, ?>> all() {
    return List.of(
        method(LockGrpc.getLockMethod(), WRITE, LockRequest::getName, this::lock),
        method(LockGrpc.getUnlockMethod(), WRITE, _ -> ByteString.EMPTY, this::unlock),
        method(ElectionGrpc.getCampaignMethod(), WRITE, CampaignRequest::getName, this::campaign),
        method(
            ElectionGrpc.getProclaimMethod(),
            WRITE,
            it -> it.getLeader().getName(),
            this::proclaim),
        method(ElectionGrpc.getResignMethod(), WRITE, it -> it.getLeader().getName(), this::resign),
        method(ElectionGrpc.getLeaderMethod(), READ, LeaderRequest::getName, this::leader),
        new RpcMethod<>(ElectionGrpc.getObserveMethod(), READ, this::observe));
  }

  private <Q, A> RpcMethod<Q, A> method(
      MethodDescriptor<Q, A> descriptor,
      ClientRole role,
      Function<Q, ByteString> name,
      BiFunction<Candidates, Q, CompletableFuture<A>> steps) {
    return RpcMethod.unary(
        descriptor,
        role,
        (caller, request) -> call(caller, name.apply(request), all -> steps.apply(all, request)));
  }

  /// As in etcd, the errors of locks and elections have no code.
  private <A> CompletableFuture<A> call(
      Caller caller, ByteString name, Function<Candidates, CompletableFuture<A>> steps) {
    Candidates candidates = new Candidates(store, caller, bytes(name));
    CompletableFuture<A> running = steps.apply(candidates);
    CompletableFuture<A> reply =
        running.exceptionally(failure -> {
          RequestException problem = RequestException.of(failure);
          caller.log().denied(problem);
          String text = GrpcProblems.encode(problem, ClientApi.ETCD).getStatus().getDescription();
          throw Status.UNKNOWN.withDescription(text).asRuntimeException();
        });
    var _ =
        reply.whenComplete((_, _) -> {
          running.cancel(true);
          candidates.cancel();
        });
    return reply;
  }

  private CompletableFuture<LockResponse> lock(Candidates all, LockRequest request) {
    LockResponse.Builder reply = LockResponse.newBuilder();
    return all.enter(request.getLease(), Bytes.EMPTY)
        .thenCompose(entry -> {
          reply.setKey(StoreReplies.bytes(entry.candidate().key()));
          return all.victory(entry.candidate(), "mutex: session is expired");
        })
        .thenApply(revision -> reply.setHeader(ids.header(revision)).build());
  }

  private CompletableFuture<UnlockResponse> unlock(Candidates all, UnlockRequest request) {
    Request deletion = new Request.DeleteRange(KeyRange.key(bytes(request.getKey())), false);
    return all.execute(deletion, Result.class)
        .thenApply(it -> UnlockResponse.newBuilder().setHeader(ids.header(it.revision())).build());
  }

  private CompletableFuture<CampaignResponse> campaign(Candidates all, CampaignRequest request) {
    Bytes value = bytes(request.getValue());
    return all.enter(request.getLease(), value)
        .thenCompose(entry -> {
          Candidates.Candidate own = entry.candidate();
          LeaderKey.Builder key =
              LeaderKey.newBuilder()
                  .setName(request.getName())
                  .setKey(StoreReplies.bytes(own.key()))
                  .setRev(own.revision())
                  .setLease(own.lease());
          var reply = CampaignResponse.newBuilder().setLeader(key);
          CompletableFuture<Long> announced =
              entry.value().equals(value)
                  ? CompletableFuture.completedFuture(0L)
                  : all.announce(own, value, NOT_LEADER);
          return announced
              .thenCompose(_ -> all.victory(own, NOT_LEADER))
              .thenApply(_ -> reply.setHeader(ids.header(entry.revision())).build());
        });
  }

  private CompletableFuture<ProclaimResponse> proclaim(Candidates all, ProclaimRequest request) {
    Candidates.Candidate leader = candidate(request.hasLeader(), request.getLeader());
    return all.announce(leader, bytes(request.getValue()), NOT_LEADER)
        .thenApply(at -> ProclaimResponse.newBuilder().setHeader(ids.header(at)).build());
  }

  private CompletableFuture<ResignResponse> resign(Candidates all, ResignRequest request) {
    return all.leave(candidate(request.hasLeader(), request.getLeader()))
        .thenApply(it -> ResignResponse.newBuilder().setHeader(ids.header(it.revision())).build());
  }

  private static Candidates.Candidate candidate(boolean isGiven, LeaderKey key) {
    if (!isGiven) {
      throw Status.UNKNOWN
          .withDescription("\"leader\" field must be provided")
          .asRuntimeException();
    }
    return new Candidates.Candidate(bytes(key.getKey()), key.getRev(), key.getLease());
  }

  private CompletableFuture<LeaderResponse> leader(Candidates all, LeaderRequest request) {
    return all.oldest()
        .thenApply(oldest -> {
          if (oldest.pairs().isEmpty()) {
            throw Candidates.error("election: no leader");
          }
          return leaderAt(oldest.revision(), oldest.pairs().getFirst());
        });
  }

  private LeaderResponse leaderAt(long revision, KeyValue pair) {
    return LeaderResponse.newBuilder()
        .setHeader(ids.header(revision))
        .setKv(StoreReplies.keyValue(pair))
        .build();
  }

  /// Sends each reply once the client has read the earlier ones.
  private RequestStream<LeaderRequest> observe(Caller caller, ReplyStream<LeaderResponse> client) {
    Semaphore ready = new Semaphore(0);
    ElectionObserver.Client reports =
        new ElectionObserver.Client() {
          @Override
          public void awaitReady() throws InterruptedException {
            while (!client.isReady()) {
              ready.acquire();
            }
          }

          @Override
          public void send(long revision, KeyValue leader) {
            client.send(leaderAt(revision, leader));
          }
        };
    ElectionObserver observer = new ElectionObserver(store, node.status(), caller, reports);
    return RpcMethod.single(
        client, it -> call(caller, it.getName(), all -> start(observer, all)), ready::release);
  }

  private static CompletableFuture<LeaderResponse> start(
      ElectionObserver observer, Candidates all) {
    return Blocking.start(() -> {
      observer.run(all);
      throw new AssertionError("an observer ends only by an exception");
    });
  }
}
