package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.raftctl.proto.etcd.CampaignRequest;
import io.raftctl.proto.etcd.CampaignResponse;
import io.raftctl.proto.etcd.ElectionGrpc;
import io.raftctl.proto.etcd.KeyValue;
import io.raftctl.proto.etcd.LeaderKey;
import io.raftctl.proto.etcd.LeaderRequest;
import io.raftctl.proto.etcd.LeaderResponse;
import io.raftctl.proto.etcd.ProclaimRequest;
import io.raftctl.proto.etcd.ProclaimResponse;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.proto.etcd.ResignRequest;
import io.raftctl.proto.etcd.ResignResponse;
import io.raftctl.proto.etcd.ResponseHeader;
import io.raftctl.proto.etcd.TxnResponse;
import io.raftctl.store.keyspace.KeyChange;
import io.raftctl.store.keyspace.StoreException;

/// Elects a leader among the clients that campaign.
final class ElectionService extends ElectionGrpc.ElectionImplBase {
  private static final String NOT_LEADER = "election: not leader";

  private final LocalClient local;

  ElectionService(LocalClient local) {
    this.local = local;
  }

  @Override
  public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> client) {
    Candidates.answer(
        client,
        () -> {
          Candidates candidates = new Candidates(local, request.getName());
          Candidates.Entry entry = candidates.enter(request.getLease(), request.getValue());
          Candidates.Candidate own = entry.candidate();
          if (!entry.value().equals(request.getValue())) {
            var _ = proclaim(own, request.getValue());
          }
          var _ = candidates.awaitVictory(own, NOT_LEADER);
          client.onNext(
              CampaignResponse.newBuilder()
                  .setHeader(entry.header())
                  .setLeader(
                      LeaderKey.newBuilder()
                          .setName(request.getName())
                          .setKey(own.key())
                          .setRev(own.revision())
                          .setLease(own.lease()))
                  .build());
        });
  }

  private ResponseHeader proclaim(Candidates.Candidate leader, ByteString value)
      throws InterruptedException {
    // The condition for revision 0 would hold for a key that is gone, and create it again.
    TxnResponse reply =
        leader.revision() == 0 ? null : local.txn(Candidates.announcing(leader, value));
    if (reply == null || !reply.getSucceeded()) {
      throw error(NOT_LEADER);
    }
    return reply.getHeader();
  }

  private static StatusRuntimeException error(String text) {
    return Status.UNKNOWN.withDescription(text).asRuntimeException();
  }

  @Override
  public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> client) {
    Candidates.answer(
        client,
        () -> {
          Candidates.Candidate leader = candidate(request.hasLeader(), request.getLeader());
          ResponseHeader header = proclaim(leader, request.getValue());
          client.onNext(ProclaimResponse.newBuilder().setHeader(header).build());
        });
  }

  @Override
  public void resign(ResignRequest request, StreamObserver<ResignResponse> client) {
    Candidates.answer(
        client,
        () -> {
          Candidates.Candidate leader = candidate(request.hasLeader(), request.getLeader());
          TxnResponse reply = local.txn(Candidates.leaving(leader));
          client.onNext(ResignResponse.newBuilder().setHeader(reply.getHeader()).build());
        });
  }

  private static Candidates.Candidate candidate(boolean given, LeaderKey key) {
    if (!given) {
      throw error("\"leader\" field must be provided");
    }
    return new Candidates.Candidate(key.getKey(), key.getRev(), key.getLease());
  }

  @Override
  public void leader(LeaderRequest request, StreamObserver<LeaderResponse> client) {
    Candidates.answer(
        client,
        () -> {
          Candidates candidates = new Candidates(local, request.getName());
          RangeResponse oldest = local.range(candidates.oldestFirst().build());
          if (oldest.getKvsCount() == 0) {
            throw error("election: no leader");
          }
          client.onNext(leader(oldest.getHeader(), oldest.getKvs(0)));
        });
  }

  private static LeaderResponse leader(ResponseHeader header, KeyValue key) {
    return LeaderResponse.newBuilder().setHeader(header).setKv(key).build();
  }

  @Override
  public void observe(LeaderRequest request, StreamObserver<LeaderResponse> client) {
    Candidates candidates = new Candidates(local, request.getName());
    PacedReplies<LeaderResponse> replies = new PacedReplies<>(client);
    Candidates.answer(
        client,
        () -> {
          while (true) {
            RangeResponse oldest = local.range(candidates.oldestFirst().build());
            ResponseHeader header = oldest.getHeader();
            if (oldest.getKvsCount() == 0) {
              awaitCandidate(candidates, header.getRevision() + 1);
            } else {
              replies.send(leader(header, oldest.getKvs(0)));
              reportValues(oldest.getKvs(0).getKey(), header, replies);
            }
          }
        });
  }

  private void awaitCandidate(Candidates candidates, long from) throws InterruptedException {
    try (KeyEventReader events = local.events(candidates.prefix(), candidates.prefixEnd(), from)) {
      var _ = events.next();
    } catch (StoreException compacted) {
      // The caller looks again.
    }
  }

  /// Reports the values of a leader until its key is deleted.
  private void reportValues(
      ByteString leader, ResponseHeader header, PacedReplies<LeaderResponse> replies)
      throws InterruptedException {
    long from = header.getRevision() + 1;
    try (KeyEventReader events = local.events(leader, ByteString.EMPTY, from)) {
      while (true) {
        for (KeyChange event : events.next()) {
          if (event.pair().isDeletion()) {
            return;
          }
          ResponseHeader then = header.toBuilder().setRevision(event.revision()).build();
          replies.send(leader(then, StoreReplies.keyValue(event.pair())));
        }
      }
    } catch (StoreException compacted) {
      // The caller looks again.
    }
  }
}
