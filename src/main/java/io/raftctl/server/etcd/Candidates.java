package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.raftctl.proto.etcd.Compare;
import io.raftctl.proto.etcd.Compare.CompareTarget;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.KeyValue;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RangeRequest.SortOrder;
import io.raftctl.proto.etcd.RangeRequest.SortTarget;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.proto.etcd.RequestOp;
import io.raftctl.proto.etcd.ResponseHeader;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.proto.etcd.TxnResponse;
import io.raftctl.store.keyspace.StoreException;

/// The clients that want the same lock, or to win the same election.
///
/// Each has a key `NAME/LEASE`, which is deleted when its lease ends. The oldest key wins. The
/// client libraries of etcd create the same keys, so their clients compete with the clients of
/// these services.
final class Candidates {
  /// The time to live of a lease that is created for a client without one, as in etcd.
  private static final long TTL_SECONDS = 60;

  private final LocalClient local;
  private final ByteString prefix;

  /// @param name the name of the lock or election
  Candidates(LocalClient local, ByteString name) {
    this.local = local;
    this.prefix = name.concat(ByteString.copyFromUtf8("/"));
  }

  /// Answers a call with several steps. As in etcd, an error of a step loses its code.
  static <A> void answer(StreamObserver<A> client, LocalClient.Steps steps) {
    LocalClient.answer(
        client,
        () -> {
          try {
            steps.run();
          } catch (StatusRuntimeException e) {
            String text = e.getStatus().getDescription();
            throw Status.UNKNOWN.withDescription(text).asRuntimeException();
          }
        });
  }

  /// The key of a client.
  ///
  /// @param revision the revision that created the key
  record Candidate(ByteString key, long revision, long lease) {
    /// The condition that the key was created by [#revision]. With revision 0, it is the condition
    /// that the key does not exist.
    private Compare hasRevision() {
      return Compare.newBuilder()
          .setKey(key)
          .setTarget(CompareTarget.CREATE)
          .setCreateRevision(revision)
          .build();
    }
  }

  /// @param header the header of the reply that created or found the key
  /// @param value the value of the key
  record Entry(Candidate candidate, ResponseHeader header, ByteString value) {}

  /// Creates the key of a client, unless it exists.
  ///
  /// @param lease the lease of the client; 0 for a new one, which ends after a minute
  Entry enter(long lease, ByteString value) throws InterruptedException {
    long used = lease == 0 ? local.grantLease(TTL_SECONDS) : lease;
    // As in etcd, a negative id has a minus sign.
    ByteString key = prefix.concat(ByteString.copyFromUtf8(Long.toString(used, 16)));
    TxnResponse reply =
        local.txn(
            TxnRequest.newBuilder()
                .addCompare(new Candidate(key, 0, used).hasRevision())
                .addSuccess(put(key, value, used))
                .addFailure(
                    RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
                .build());
    if (reply.getSucceeded()) {
      long revision = reply.getHeader().getRevision();
      return new Entry(new Candidate(key, revision, used), reply.getHeader(), value);
    }
    KeyValue known = reply.getResponses(0).getResponseRange().getKvs(0);
    return new Entry(
        new Candidate(key, known.getCreateRevision(), used), reply.getHeader(), known.getValue());
  }

  private static RequestOp put(ByteString key, ByteString value, long lease) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
        .build();
  }

  /// Waits until no older key is left. If the wait fails, or if the client has lost its permission
  /// meanwhile, the key of the candidate is deleted.
  ///
  /// @param expired the error if the key of the candidate is gone, as after the end of its lease
  /// @return the header of a revision at which the candidate had the oldest key
  ResponseHeader awaitVictory(Candidate candidate, String expired) throws InterruptedException {
    RangeRequest lastOlder =
        oldestFirst()
            .setSortOrder(SortOrder.DESCEND)
            .setMaxCreateRevision(candidate.revision() - 1)
            .build();
    // One read shows both the older keys and the own one.
    TxnRequest look =
        TxnRequest.newBuilder()
            .addCompare(candidate.hasRevision())
            .addSuccess(RequestOp.newBuilder().setRequestRange(lastOlder))
            .build();
    try {
      while (true) {
        TxnResponse found = local.txn(look);
        if (!found.getSucceeded()) {
          throw Status.UNKNOWN.withDescription(expired).asRuntimeException();
        }
        RangeResponse older = found.getResponses(0).getResponseRange();
        if (older.getKvsCount() == 0) {
          return found.getHeader();
        }
        awaitDeletion(older.getKvs(0).getKey(), found.getHeader().getRevision() + 1);
      }
    } catch (InterruptedException | StatusRuntimeException e) {
      LocalClient.runAfterCall(() -> local.txn(leaving(candidate)));
      throw e;
    }
  }

  private void awaitDeletion(ByteString key, long from) throws InterruptedException {
    try (KeyEventReader events = local.events(key, ByteString.EMPTY, from)) {
      while (events.next().stream().noneMatch(event -> event.pair().isDeletion())) {
        // The key has a new value.
      }
    } catch (StoreException compacted) {
      // The caller looks again.
    }
  }

  /// A request for the oldest key.
  RangeRequest.Builder oldestFirst() {
    return RangeRequest.newBuilder()
        .setKey(prefix)
        .setRangeEnd(prefixEnd())
        .setSortTarget(SortTarget.CREATE)
        .setSortOrder(SortOrder.ASCEND)
        .setLimit(1);
  }

  ByteString prefix() {
    return prefix;
  }

  /// The end of the range of all keys with the prefix. The prefix ends with `/`, and `0` is the
  /// character after it.
  ByteString prefixEnd() {
    return prefix.substring(0, prefix.size() - 1).concat(ByteString.copyFromUtf8("0"));
  }

  /// A transaction that deletes the key of a candidate, if it still exists.
  static TxnRequest leaving(Candidate candidate) {
    return TxnRequest.newBuilder()
        .addCompare(candidate.hasRevision())
        .addSuccess(
            RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(candidate.key())))
        .build();
  }

  /// A transaction that sets the value of a candidate, if its key still exists.
  static TxnRequest announcing(Candidate candidate, ByteString value) {
    return TxnRequest.newBuilder()
        .addCompare(candidate.hasRevision())
        .addSuccess(put(candidate.key(), value, candidate.lease()))
        .build();
  }
}
