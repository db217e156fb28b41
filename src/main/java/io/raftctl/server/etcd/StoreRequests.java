package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.raftctl.api.EtcdError;
import io.raftctl.proto.etcd.Compare;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RequestOp;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.service.RequestException;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Request.Direction;
import io.raftctl.store.request.Request.Relation;
import io.raftctl.store.request.Request.Target;
import java.util.ArrayList;
import java.util.List;

/// Converts messages of etcd to requests of the store. Throws [RequestException] for parts that the
/// store does not know.
final class StoreRequests {
  // The position in each list is the number of the value in etcd's protocol.
  static final List<Target> SORT_TARGETS =
      List.of(
          Target.KEY, Target.VERSION, Target.CREATE_REVISION, Target.MOD_REVISION, Target.VALUE);
  static final List<Direction> DIRECTIONS =
      List.of(Direction.NONE, Direction.ASCENDING, Direction.DESCENDING);
  static final List<Target> COMPARE_TARGETS =
      List.of(
          Target.VERSION, Target.CREATE_REVISION, Target.MOD_REVISION, Target.VALUE, Target.LEASE);
  static final List<Relation> RELATIONS =
      List.of(Relation.EQUAL, Relation.GREATER, Relation.LESS, Relation.NOT_EQUAL);

  private StoreRequests() {}

  private static <T> T known(List<T> values, int number, EtcdError unknown) {
    if (number < 0 || number >= values.size()) {
      throw new RequestException(unknown);
    }
    return values.get(number);
  }

  static Request.Range range(RangeRequest range) {
    return new Request.Range(
        keys(range.getKey(), range.getRangeEnd()),
        range.getRevision(),
        range.getLimit(),
        new Request.Sort(
            known(SORT_TARGETS, range.getSortTargetValue(), EtcdError.INVALID_SORT_OPTION),
            known(DIRECTIONS, range.getSortOrderValue(), EtcdError.INVALID_SORT_OPTION)),
        range.getKeysOnly(),
        range.getCountOnly(),
        new Request.Bounds(range.getMinModRevision(), range.getMaxModRevision()),
        new Request.Bounds(range.getMinCreateRevision(), range.getMaxCreateRevision()));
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
            case REQUEST_NOT_SET -> throw new RequestException(EtcdError.KEY_NOT_FOUND);
          });
    }
    return converted;
  }

  private static Request.Compare compare(Compare compare) {
    return new Request.Compare(
        keys(compare.getKey(), compare.getRangeEnd()),
        known(COMPARE_TARGETS, compare.getTargetValue(), EtcdError.UNKNOWN_COMPARISON),
        known(RELATIONS, compare.getResultValue(), EtcdError.UNKNOWN_COMPARISON),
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

  static KeyRange keys(ByteString key, ByteString end) {
    return new KeyRange(bytes(key), bytes(end));
  }

  static Bytes bytes(ByteString bytes) {
    return Bytes.wrap(bytes.toByteArray());
  }
}
