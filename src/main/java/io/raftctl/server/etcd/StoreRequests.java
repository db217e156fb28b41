package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.raftctl.proto.etcd.Compare;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.KeyValue;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RequestOp;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.store.keyspace.Bytes;
import io.raftctl.store.keyspace.KeyRange;
import io.raftctl.store.keyspace.Request;
import java.util.ArrayList;
import java.util.List;

/// Converts messages of etcd to requests of the store. Throws [io.grpc.StatusRuntimeException] for
/// parts that the store does not know.
final class StoreRequests {
  private StoreRequests() {}

  static Request.Range range(RangeRequest range) {
    return new Request.Range(
        keys(range.getKey(), range.getRangeEnd()),
        range.getRevision(),
        range.getLimit(),
        new Request.Sort(target(range), direction(range)),
        range.getKeysOnly(),
        range.getCountOnly(),
        new Request.Bounds(range.getMinModRevision(), range.getMaxModRevision()),
        new Request.Bounds(range.getMinCreateRevision(), range.getMaxCreateRevision()));
  }

  private static Request.Target target(RangeRequest range) {
    return switch (range.getSortTarget()) {
      case KEY -> Request.Target.KEY;
      case VERSION -> Request.Target.VERSION;
      case CREATE -> Request.Target.CREATE_REVISION;
      case MOD -> Request.Target.MOD_REVISION;
      case VALUE -> Request.Target.VALUE;
      case UNRECOGNIZED -> throw EtcdError.INVALID_SORT_OPTION.toException();
    };
  }

  private static Request.Direction direction(RangeRequest range) {
    return switch (range.getSortOrder()) {
      case NONE -> Request.Direction.NONE;
      case ASCEND -> Request.Direction.ASCENDING;
      case DESCEND -> Request.Direction.DESCENDING;
      case UNRECOGNIZED -> throw EtcdError.INVALID_SORT_OPTION.toException();
    };
  }

  static Request.Put put(PutRequest put) {
    return new Request.Put(
        bytes(put.getKey()),
        bytes(put.getValue()),
        put.getLease(),
        put.getPrevKv(),
        put.getIgnoreValue(),
        put.getIgnoreLease());
  }

  static Request.DeleteRange delete(DeleteRangeRequest delete) {
    return new Request.DeleteRange(keys(delete.getKey(), delete.getRangeEnd()), delete.getPrevKv());
  }

  static Request.Txn txn(TxnRequest txn) {
    return new Request.Txn(
        txn.getCompareList().stream().map(StoreRequests::compare).toList(),
        operations(txn.getSuccessList()),
        operations(txn.getFailureList()));
  }

  private static List<Request.Operation> operations(List<RequestOp> operations) {
    List<Request.Operation> converted = new ArrayList<>(operations.size());
    for (RequestOp operation : operations) {
      converted.add(
          switch (operation.getRequestCase()) {
            case REQUEST_RANGE -> range(operation.getRequestRange());
            case REQUEST_PUT -> put(operation.getRequestPut());
            case REQUEST_DELETE_RANGE -> delete(operation.getRequestDeleteRange());
            case REQUEST_TXN -> txn(operation.getRequestTxn());
            case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.toException();
          });
    }
    return converted;
  }

  private static Request.Compare compare(Compare compare) {
    Request.Target target =
        switch (compare.getTarget()) {
          case VERSION -> Request.Target.VERSION;
          case CREATE -> Request.Target.CREATE_REVISION;
          case MOD -> Request.Target.MOD_REVISION;
          case VALUE -> Request.Target.VALUE;
          case LEASE -> Request.Target.LEASE;
          case UNRECOGNIZED -> throw EtcdError.UNKNOWN_COMPARISON.toException();
        };
    Request.Relation relation =
        switch (compare.getResult()) {
          case EQUAL -> Request.Relation.EQUAL;
          case GREATER -> Request.Relation.GREATER;
          case LESS -> Request.Relation.LESS;
          case NOT_EQUAL -> Request.Relation.NOT_EQUAL;
          case UNRECOGNIZED -> throw EtcdError.UNKNOWN_COMPARISON.toException();
        };
    return new Request.Compare(
        keys(compare.getKey(), compare.getRangeEnd()),
        target,
        relation,
        number(compare),
        bytes(compare.getValue()));
  }

  /// The number to compare with. It is 0 if the message has the value for another target.
  private static long number(Compare compare) {
    return switch (compare.getTarget()) {
      case VERSION -> compare.getVersion();
      case CREATE -> compare.getCreateRevision();
      case MOD -> compare.getModRevision();
      case LEASE -> compare.getLease();
      case VALUE, UNRECOGNIZED -> 0;
    };
  }

  static io.raftctl.store.keyspace.KeyValue pair(KeyValue pair) {
    return io.raftctl.store.keyspace.KeyValue.of(
        bytes(pair.getKey()),
        bytes(pair.getValue()),
        pair.getCreateRevision(),
        pair.getModRevision(),
        pair.getVersion(),
        pair.getLease());
  }

  static KeyRange keys(ByteString key, ByteString end) {
    return new KeyRange(bytes(key), bytes(end));
  }

  static Bytes bytes(ByteString bytes) {
    return Bytes.wrap(bytes.toByteArray());
  }
}
