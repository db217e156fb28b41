package io.raftctl.server.etcd;

import static io.raftctl.server.etcd.StoreReplies.bytes;

import io.raftctl.proto.etcd.Compare;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.DeleteRangeResponse;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.PutResponse;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.proto.etcd.RequestOp;
import io.raftctl.proto.etcd.ResponseOp;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.proto.etcd.TxnResponse;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.util.List;

/// The reverse of [StoreRequests] and [StoreReplies]: makes the messages that a node sends to the
/// leader, and reads the results from the leader's replies.
final class ForwardedMessages {
  private ForwardedMessages() {}

  static RangeRequest range(Request.Range range) {
    return RangeRequest.newBuilder()
        .setKey(bytes(range.keys().start()))
        .setRangeEnd(bytes(range.keys().end()))
        .setRevision(range.revision())
        .setLimit(range.limit())
        .setSortTargetValue(StoreRequests.SORT_TARGETS.indexOf(range.sort().target()))
        .setSortOrderValue(StoreRequests.DIRECTIONS.indexOf(range.sort().direction()))
        .setKeysOnly(range.keysOnly())
        .setCountOnly(range.countOnly())
        .setMinModRevision(range.modRevisions().min())
        .setMaxModRevision(range.modRevisions().max())
        .setMinCreateRevision(range.createRevisions().min())
        .setMaxCreateRevision(range.createRevisions().max())
        .build();
  }

  static PutRequest put(Request.Put put) {
    return PutRequest.newBuilder()
        .setKey(bytes(put.key()))
        .setValue(bytes(put.value()))
        .setLease(put.lease())
        .setPrevKv(put.previous())
        .setIgnoreValue(put.ignoreValue())
        .setIgnoreLease(put.ignoreLease())
        .build();
  }

  static DeleteRangeRequest delete(Request.DeleteRange delete) {
    return DeleteRangeRequest.newBuilder()
        .setKey(bytes(delete.keys().start()))
        .setRangeEnd(bytes(delete.keys().end()))
        .setPrevKv(delete.previous())
        .build();
  }

  static TxnRequest txn(Request.Txn txn) {
    TxnRequest.Builder message = TxnRequest.newBuilder();
    txn.compares().forEach(compare -> message.addCompare(compare(compare)));
    txn.success().forEach(operation -> message.addSuccess(operation(operation)));
    txn.failure().forEach(operation -> message.addFailure(operation(operation)));
    return message.build();
  }

  private static RequestOp.Builder operation(Request.Operation operation) {
    RequestOp.Builder message = RequestOp.newBuilder();
    return switch (operation) {
      case Request.Range range -> message.setRequestRange(range(range));
      case Request.Put put -> message.setRequestPut(put(put));
      case Request.DeleteRange delete -> message.setRequestDeleteRange(delete(delete));
      case Request.Txn txn -> message.setRequestTxn(txn(txn));
    };
  }

  private static Compare.Builder compare(Request.Compare compare) {
    Compare.Builder message =
        Compare.newBuilder()
            .setKey(bytes(compare.keys().start()))
            .setRangeEnd(bytes(compare.keys().end()))
            .setTargetValue(StoreRequests.COMPARE_TARGETS.indexOf(compare.target()))
            .setResultValue(StoreRequests.RELATIONS.indexOf(compare.relation()));
    return switch (compare.target()) {
      case VERSION -> message.setVersion(compare.number());
      case CREATE_REVISION -> message.setCreateRevision(compare.number());
      case MOD_REVISION -> message.setModRevision(compare.number());
      case LEASE -> message.setLease(compare.number());
      case VALUE, KEY -> message.setValue(bytes(compare.value()));
    };
  }

  static Result.Range result(RangeResponse reply) {
    return new Result.Range(
        reply.getHeader().getRevision(),
        pairs(reply.getKvsList()),
        reply.getCount(),
        reply.getMore());
  }

  static Result.Put result(PutResponse reply) {
    return new Result.Put(
        reply.getHeader().getRevision(), reply.hasPrevKv() ? pair(reply.getPrevKv()) : null);
  }

  static Result.DeleteRange result(DeleteRangeResponse reply) {
    return new Result.DeleteRange(
        reply.getHeader().getRevision(), reply.getDeleted(), pairs(reply.getPrevKvsList()));
  }

  static Result.Txn result(TxnResponse reply) {
    return new Result.Txn(
        reply.getHeader().getRevision(),
        reply.getSucceeded(),
        reply.getResponsesList().stream().map(ForwardedMessages::result).toList());
  }

  private static Result result(ResponseOp reply) {
    return switch (reply.getResponseCase()) {
      case RESPONSE_RANGE -> result(reply.getResponseRange());
      case RESPONSE_PUT -> result(reply.getResponsePut());
      case RESPONSE_DELETE_RANGE -> result(reply.getResponseDeleteRange());
      case RESPONSE_TXN, RESPONSE_NOT_SET -> result(reply.getResponseTxn());
    };
  }

  private static List<KeyValue> pairs(List<io.raftctl.proto.etcd.KeyValue> pairs) {
    return pairs.stream().map(ForwardedMessages::pair).toList();
  }

  private static KeyValue pair(io.raftctl.proto.etcd.KeyValue pair) {
    return KeyValue.of(
        StoreRequests.bytes(pair.getKey()),
        StoreRequests.bytes(pair.getValue()),
        pair.getCreateRevision(),
        pair.getModRevision(),
        pair.getVersion(),
        pair.getLease());
  }
}
