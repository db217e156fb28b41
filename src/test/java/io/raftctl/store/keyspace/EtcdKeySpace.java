package io.raftctl.store.keyspace;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.raftctl.proto.etcd.CompactionRequest;
import io.raftctl.proto.etcd.Compare;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.DeleteRangeResponse;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseGrantResponse;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseRevokeRequest;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.PutResponse;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.proto.etcd.RequestOp;
import io.raftctl.proto.etcd.ResponseOp;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.proto.etcd.TxnResponse;
import io.raftctl.proto.etcd.WatchCreateRequest;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.proto.etcd.WatchRequest;
import io.raftctl.proto.etcd.WatchResponse;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import io.raftctl.store.request.StoreException.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The key space of a real etcd, which takes the same requests and gives the same results.
final class EtcdKeySpace implements AutoCloseable {
  private static final Map<String, Code> CODES =
      Map.ofEntries(
          Map.entry("key is not provided", Code.EMPTY_KEY),
          Map.entry("value is provided", Code.VALUE_PROVIDED),
          Map.entry("lease is provided", Code.LEASE_PROVIDED),
          Map.entry("too many operations in txn request", Code.TOO_MANY_OPERATIONS),
          Map.entry("duplicate key given in txn request", Code.DUPLICATE_KEY),
          Map.entry("key not found", Code.KEY_NOT_FOUND),
          Map.entry("mvcc: required revision has been compacted", Code.COMPACTED),
          Map.entry("mvcc: required revision is a future revision", Code.FUTURE_REVISION),
          Map.entry("requested lease not found", Code.LEASE_NOT_FOUND),
          Map.entry("lease already exists", Code.LEASE_EXISTS),
          Map.entry("too large lease TTL", Code.LEASE_TTL_TOO_LARGE));

  private final ManagedChannel channel;
  private final KVGrpc.KVBlockingStub kv;
  private final LeaseGrpc.LeaseBlockingStub leases;

  EtcdKeySpace(String endpoint) {
    channel = ManagedChannelBuilder.forTarget(endpoint).usePlaintext().build();
    kv = KVGrpc.newBlockingStub(channel);
    leases = LeaseGrpc.newBlockingStub(channel);
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  Result run(Request request) throws StoreException {
    try {
      return switch (request) {
        case Request.Range range -> result(kv.range(proto(range)));
        case Request.Put put -> result(kv.put(proto(put)));
        case Request.DeleteRange delete -> result(kv.deleteRange(proto(delete)));
        case Request.Txn txn -> result(kv.txn(proto(txn)));
        case Request.Compact(long revision) ->
            new Result.Compact(
                kv.compact(CompactionRequest.newBuilder().setRevision(revision).build())
                    .getHeader()
                    .getRevision());
        case Request.LeaseTimes _, Request.Settings _, Request.Alarm _ ->
            throw new AssertionError("no client sends it");
        case Request.LeaseGrant(long id, long ttl) -> {
          LeaseGrantResponse reply =
              leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
          yield new Result.LeaseGrant(
              reply.getHeader().getRevision(), reply.getID(), reply.getTTL());
        }
        case Request.LeaseRevoke(long id) ->
            new Result.LeaseRevoke(
                leases
                    .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build())
                    .getHeader()
                    .getRevision());
      };
    } catch (StatusRuntimeException e) {
      String text = String.valueOf(e.getStatus().getDescription()).replace("etcdserver: ", "");
      Code code = CODES.get(text);
      if (code == null) {
        throw e;
      }
      throw new StoreException(code);
    }
  }

  /// All events from one revision to another, both included.
  List<KeyChange> events(long from, long to) throws InterruptedException, StatusException {
    List<KeyChange> events = new ArrayList<>();
    var call = WatchGrpc.newBlockingV2Stub(channel).watch();
    call.write(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(ByteString.copyFrom(new byte[1]))
                    .setRangeEnd(ByteString.copyFrom(new byte[1]))
                    .setStartRevision(from)
                    .setPrevKv(true))
            .build());
    while (events.isEmpty() || events.getLast().revision() < to) {
      WatchResponse reply = call.read();
      if (reply.getCanceled()) {
        throw new AssertionError("the watch was cancelled: " + reply);
      }
      for (io.raftctl.proto.etcd.Event event : reply.getEventsList()) {
        events.add(
            new KeyChange(pair(event.getKv()), event.hasPrevKv() ? pair(event.getPrevKv()) : null));
      }
    }
    call.cancel("all events are here", null);
    return events;
  }

  private static ByteString proto(Bytes bytes) {
    return ByteString.copyFrom(bytes.buffer());
  }

  /// The constants of both sides have the same order.
  private static <E> int position(E constant, E[] all) {
    return List.of(all).indexOf(constant);
  }

  private static RangeRequest proto(Request.Range range) {
    return RangeRequest.newBuilder()
        .setKey(proto(range.keys().start()))
        .setRangeEnd(proto(range.keys().end()))
        .setRevision(range.revision())
        .setLimit(range.limit())
        .setSortTargetValue(position(range.sort().target(), Request.Target.values()))
        .setSortOrderValue(position(range.sort().direction(), Request.Direction.values()))
        .setKeysOnly(range.keysOnly())
        .setCountOnly(range.countOnly())
        .setMinModRevision(range.modRevisions().min())
        .setMaxModRevision(range.modRevisions().max())
        .setMinCreateRevision(range.createRevisions().min())
        .setMaxCreateRevision(range.createRevisions().max())
        .build();
  }

  private static PutRequest proto(Request.Put put) {
    return PutRequest.newBuilder()
        .setKey(proto(put.key()))
        .setValue(proto(put.value()))
        .setLease(put.lease())
        .setPrevKv(put.previous())
        .setIgnoreValue(put.ignoreValue())
        .setIgnoreLease(put.ignoreLease())
        .build();
  }

  private static DeleteRangeRequest proto(Request.DeleteRange delete) {
    return DeleteRangeRequest.newBuilder()
        .setKey(proto(delete.keys().start()))
        .setRangeEnd(proto(delete.keys().end()))
        .setPrevKv(delete.previous())
        .build();
  }

  private static TxnRequest proto(Request.Txn txn) {
    TxnRequest.Builder proto = TxnRequest.newBuilder();
    txn.compares().forEach(compare -> proto.addCompare(proto(compare)));
    txn.success().forEach(operation -> proto.addSuccess(proto(operation)));
    txn.failure().forEach(operation -> proto.addFailure(proto(operation)));
    return proto.build();
  }

  private static Compare proto(Request.Compare compare) {
    Compare.Builder proto =
        Compare.newBuilder()
            .setKey(proto(compare.keys().start()))
            .setRangeEnd(proto(compare.keys().end()))
            .setResultValue(position(compare.relation(), Request.Relation.values()));
    long number = compare.number();
    return switch (compare.target()) {
      case VERSION -> proto.setTarget(Compare.CompareTarget.VERSION).setVersion(number).build();
      case CREATE_REVISION ->
          proto.setTarget(Compare.CompareTarget.CREATE).setCreateRevision(number).build();
      case MOD_REVISION ->
          proto.setTarget(Compare.CompareTarget.MOD).setModRevision(number).build();
      case LEASE -> proto.setTarget(Compare.CompareTarget.LEASE).setLease(number).build();
      case VALUE ->
          proto.setTarget(Compare.CompareTarget.VALUE).setValue(proto(compare.value())).build();
      case KEY -> throw new AssertionError("keys are not compared");
    };
  }

  private static RequestOp proto(Request.Operation operation) {
    RequestOp.Builder proto = RequestOp.newBuilder();
    return switch (operation) {
      case Request.Range range -> proto.setRequestRange(proto(range)).build();
      case Request.Put put -> proto.setRequestPut(proto(put)).build();
      case Request.DeleteRange delete -> proto.setRequestDeleteRange(proto(delete)).build();
      case Request.Txn txn -> proto.setRequestTxn(proto(txn)).build();
    };
  }

  private static Result result(RangeResponse reply) {
    return new Result.Range(
        reply.getHeader().getRevision(),
        pairs(reply.getKvsList()),
        reply.getCount(),
        reply.getMore());
  }

  private static Result result(PutResponse reply) {
    return new Result.Put(
        reply.getHeader().getRevision(), reply.hasPrevKv() ? pair(reply.getPrevKv()) : null);
  }

  private static Result result(DeleteRangeResponse reply) {
    return new Result.DeleteRange(
        reply.getHeader().getRevision(), reply.getDeleted(), pairs(reply.getPrevKvsList()));
  }

  private static Result result(TxnResponse reply) {
    return new Result.Txn(
        reply.getHeader().getRevision(),
        reply.getSucceeded(),
        reply.getResponsesList().stream().map(EtcdKeySpace::result).toList());
  }

  private static Result result(ResponseOp reply) {
    return switch (reply.getResponseCase()) {
      case RESPONSE_RANGE -> result(reply.getResponseRange());
      case RESPONSE_PUT -> result(reply.getResponsePut());
      case RESPONSE_DELETE_RANGE -> result(reply.getResponseDeleteRange());
      case RESPONSE_TXN -> result(reply.getResponseTxn());
      case RESPONSE_NOT_SET -> throw new AssertionError("an operation has no reply");
    };
  }

  private static List<KeyValue> pairs(List<io.raftctl.proto.etcd.KeyValue> pairs) {
    return pairs.stream().map(EtcdKeySpace::pair).toList();
  }

  private static KeyValue pair(io.raftctl.proto.etcd.KeyValue pair) {
    return KeyValue.of(
        Bytes.wrap(pair.getKey().toByteArray()),
        Bytes.wrap(pair.getValue().toByteArray()),
        pair.getCreateRevision(),
        pair.getModRevision(),
        pair.getVersion(),
        pair.getLease());
  }
}
