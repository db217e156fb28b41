package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.raftctl.proto.etcd.DeleteRangeResponse;
import io.raftctl.proto.etcd.Event.EventType;
import io.raftctl.proto.etcd.KeyValue;
import io.raftctl.proto.etcd.PutResponse;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.proto.etcd.RangeStreamResponse;
import io.raftctl.proto.etcd.ResponseHeader;
import io.raftctl.proto.etcd.ResponseOp;
import io.raftctl.proto.etcd.TxnResponse;
import io.raftctl.server.connection.MessageView;
import io.raftctl.statemachine.LargeValue;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.Result;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Converts results of the store to messages of etcd.
///
/// Replies within a transaction have a header with the revision only. The header of an inner
/// transaction is empty, as in etcd. A reply with many keys, or with values that are still on the
/// disk, is a [MessageView].
final class StoreReplies {
  private StoreReplies() {}

  static Object range(ResponseHeader header, Result.Range result) {
    return range(withoutKeys(header, result), result.pairs());
  }

  static RangeResponse withoutKeys(ResponseHeader header, Result.Range result) {
    return RangeResponse.newBuilder()
        .setHeader(header)
        .setCount(result.count())
        .setMore(result.more())
        .build();
  }

  private static Object range(RangeResponse rest, List<io.raftctl.store.request.KeyValue> pairs) {
    if (isLong(pairs)) {
      return MessageView.of(
          rest, RangeResponse.KVS_FIELD_NUMBER, pairs, StoreReplies::keyValueOrView);
    }
    RangeResponse.Builder reply = rest.toBuilder();
    pairs.forEach(pair -> reply.addKvs(keyValue(pair)));
    return reply.build();
  }

  /// One reply of `RangeStream`.
  static Object chunk(RangeResponse rest, List<io.raftctl.store.request.KeyValue> pairs) {
    Object range = range(rest, pairs);
    return range instanceof RangeResponse whole
        ? RangeStreamResponse.newBuilder().setRangeResponse(whole).build()
        : new MessageView(
            RangeStreamResponse.getDefaultInstance(),
            RangeStreamResponse.RANGE_RESPONSE_FIELD_NUMBER,
            List.of(range));
  }

  static PutResponse put(ResponseHeader header, Result.Put result) {
    PutResponse.Builder reply = PutResponse.newBuilder().setHeader(header);
    if (result.previous() != null) {
      reply.setPrevKv(keyValue(result.previous()));
    }
    return reply.build();
  }

  static Object delete(ResponseHeader header, Result.DeleteRange result) {
    DeleteRangeResponse.Builder reply =
        DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(result.deleted());
    if (isLong(result.previous())) {
      return MessageView.of(
          reply.build(),
          DeleteRangeResponse.PREV_KVS_FIELD_NUMBER,
          result.previous(),
          StoreReplies::keyValueOrView);
    }
    result.previous().forEach(pair -> reply.addPrevKvs(keyValue(pair)));
    return reply.build();
  }

  static Object txn(ResponseHeader header, Result.Txn result) {
    TxnResponse.Builder reply =
        TxnResponse.newBuilder().setHeader(header).setSucceeded(result.succeeded());
    if (keyCount(result) > MessageView.SHORT_LIST_MAX || result.largeBytes() > 0) {
      return MessageView.of(
          reply.build(),
          TxnResponse.RESPONSES_FIELD_NUMBER,
          result.results(),
          StoreReplies::operation);
    }
    result.results().forEach(inner -> reply.addResponses((ResponseOp) operation(inner)));
    return reply.build();
  }

  private static boolean isLong(List<io.raftctl.store.request.KeyValue> pairs) {
    boolean isLong = pairs.size() > MessageView.SHORT_LIST_MAX;
    for (int at = 0; at < pairs.size() && !isLong; at++) {
      isLong = pairs.get(at).isLarge();
    }
    return isLong;
  }

  private static long keyCount(Result result) {
    return switch (result) {
      case Result.Range range -> range.pairs().size();
      case Result.DeleteRange delete -> delete.previous().size();
      case Result.Txn txn -> txn.results().stream().mapToLong(StoreReplies::keyCount).sum();
      default -> 0;
    };
  }

  private static Object operation(int field, Object reply) {
    return reply instanceof Message message
        ? ResponseOp.newBuilder()
            .setField(ResponseOp.getDescriptor().findFieldByNumber(field), message)
            .build()
        : new MessageView(ResponseOp.getDefaultInstance(), field, List.of(reply));
  }

  private static Object operation(Result result) {
    ResponseHeader header = ResponseHeader.newBuilder().setRevision(result.revision()).build();
    return switch (result) {
      case Result.Range range ->
          operation(ResponseOp.RESPONSE_RANGE_FIELD_NUMBER, range(header, range));
      case Result.Put put -> ResponseOp.newBuilder().setResponsePut(put(header, put)).build();
      case Result.DeleteRange delete ->
          operation(ResponseOp.RESPONSE_DELETE_RANGE_FIELD_NUMBER, delete(header, delete));
      case Result.Txn txn ->
          operation(
              ResponseOp.RESPONSE_TXN_FIELD_NUMBER, txn(ResponseHeader.getDefaultInstance(), txn));
      case Result.Compact _,
          Result.LeaseGrant _,
          Result.LeaseRevoke _,
          Result.LeaseTimes _,
          Result.Settings _ ->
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

  /// The same without a read from the disk.
  static Object eventOrView(KeyChange event) {
    if (ShortPair.fits(event.pair()) && ShortPair.fits(event.previous())) {
      return new ShortEvent(event);
    }
    if (!event.hasLargeValue()) {
      return event(event);
    }
    SortedMap<Integer, List<?>> pairs = new TreeMap<>();
    pairs.put(io.raftctl.proto.etcd.Event.KV_FIELD_NUMBER, List.of(keyValueOrView(event.pair())));
    if (event.previous() != null) {
      pairs.put(
          io.raftctl.proto.etcd.Event.PREV_KV_FIELD_NUMBER,
          List.of(keyValueOrView(event.previous())));
    }
    EventType type = event.pair().isDeletion() ? EventType.DELETE : EventType.PUT;
    return new MessageView(io.raftctl.proto.etcd.Event.newBuilder().setType(type).build(), pairs);
  }

  private static Object keyValueOrView(io.raftctl.store.request.KeyValue pair) {
    if (ShortPair.fits(pair)) {
      return new ShortPair(pair);
    }
    LargeValue value = pair.largeValue();
    return value != null
        ? new MessageView(
            keyValue(pair.withoutValue()), KeyValue.VALUE_FIELD_NUMBER, List.of(value))
        : keyValue(pair);
  }

  static KeyValue keyValue(io.raftctl.store.request.KeyValue pair) {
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
