package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftctl.proto.etcd.DeleteRangeResponse;
import io.raftctl.proto.etcd.Event.EventType;
import io.raftctl.proto.etcd.KeyValue;
import io.raftctl.proto.etcd.PutResponse;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.proto.etcd.ResponseHeader;
import io.raftctl.proto.etcd.ResponseOp;
import io.raftctl.proto.etcd.TxnResponse;
import io.raftctl.store.keyspace.Bytes;
import io.raftctl.store.keyspace.KeyChange;
import io.raftctl.store.keyspace.Result;

/// Converts results of the store to messages of etcd.
///
/// Replies within a transaction have a header with the revision only. The header of an inner
/// transaction is empty, as in etcd.
final class StoreReplies {
  private StoreReplies() {}

  static RangeResponse range(ResponseHeader header, Result.Range result) {
    RangeResponse.Builder reply =
        RangeResponse.newBuilder()
            .setHeader(header)
            .setCount(result.count())
            .setMore(result.more());
    result.pairs().forEach(pair -> reply.addKvs(keyValue(pair)));
    return reply.build();
  }

  static PutResponse put(ResponseHeader header, Result.Put result) {
    PutResponse.Builder reply = PutResponse.newBuilder().setHeader(header);
    if (result.previous() != null) {
      reply.setPrevKv(keyValue(result.previous()));
    }
    return reply.build();
  }

  static DeleteRangeResponse delete(ResponseHeader header, Result.DeleteRange result) {
    DeleteRangeResponse.Builder reply =
        DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(result.deleted());
    result.previous().forEach(pair -> reply.addPrevKvs(keyValue(pair)));
    return reply.build();
  }

  static TxnResponse txn(ResponseHeader header, Result.Txn result) {
    TxnResponse.Builder reply =
        TxnResponse.newBuilder().setHeader(header).setSucceeded(result.succeeded());
    result.results().forEach(inner -> reply.addResponses(operation(inner)));
    return reply.build();
  }

  private static ResponseOp operation(Result result) {
    ResponseHeader header = ResponseHeader.newBuilder().setRevision(result.revision()).build();
    ResponseOp.Builder reply = ResponseOp.newBuilder();
    return switch (result) {
      case Result.Range range -> reply.setResponseRange(range(header, range)).build();
      case Result.Put put -> reply.setResponsePut(put(header, put)).build();
      case Result.DeleteRange delete ->
          reply.setResponseDeleteRange(delete(header, delete)).build();
      case Result.Txn txn ->
          reply.setResponseTxn(txn(ResponseHeader.getDefaultInstance(), txn)).build();
      case Result.Compact _, Result.LeaseGrant _, Result.LeaseRevoke _, Result.LeaseTimes _ ->
          throw new AssertionError("no part of a transaction: " + result);
    };
  }

  static io.raftctl.proto.etcd.Event event(KeyChange event) {
    io.raftctl.proto.etcd.Event.Builder reply =
        io.raftctl.proto.etcd.Event.newBuilder()
            .setType(event.pair().isDeletion() ? EventType.DELETE : EventType.PUT)
            .setKv(keyValue(event.pair()));
    if (event.previous() != null) {
      reply.setPrevKv(keyValue(event.previous()));
    }
    return reply.build();
  }

  static KeyValue keyValue(io.raftctl.store.keyspace.KeyValue pair) {
    return KeyValue.newBuilder()
        .setKey(bytes(pair.key()))
        .setValue(bytes(pair.value()))
        .setCreateRevision(pair.createRevision())
        .setModRevision(pair.modRevision())
        .setVersion(pair.version())
        .setLease(pair.lease())
        .build();
  }

  static ByteString bytes(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.shared());
  }
}
