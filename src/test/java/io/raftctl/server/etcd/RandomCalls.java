package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.raftctl.proto.etcd.CompactionRequest;
import io.raftctl.proto.etcd.Compare;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseLeasesRequest;
import io.raftctl.proto.etcd.LeaseRevokeRequest;
import io.raftctl.proto.etcd.LeaseTimeToLiveRequest;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RequestOp;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.proto.etcd.WatchCreateRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Draws requests for a few keys and leases, so that many requests concern the same ones. Some
/// requests are invalid.
final class RandomCalls {
  private static final ByteString FROM_KEY = ByteString.copyFrom(new byte[1]);

  private static final int DEPTH_MAX = 2;

  /// Texts, and bytes at both ends of the order. For more than twelve keys, the order of equal
  /// values in sorted replies is arbitrary in etcd. The test of watches adds the twelfth.
  private static final List<ByteString> KEYS =
      Stream.of("a", "aa", "ab", "b", "b\0", "b\u00ff", "c", "ca", "\0", "\u00ff", "\u00ffa")
          .map(key -> ByteString.copyFrom(key, StandardCharsets.ISO_8859_1))
          .toList();

  private final RandomGenerator random;

  /// An estimate of the newest revision. It grows by one with each request, even if the request
  /// changes nothing. Requests name revisions up to the one after it, so some are in the future.
  private long revisions = 1;

  /// Whether puts may keep values and leases. Etcd 3.4 crashes if such a put follows a delete of
  /// all greater keys in the same transaction, so a transaction has only one of the two.
  private boolean keeping = true;

  RandomCalls(RandomGenerator random) {
    this.random = random;
  }

  Message next() {
    revisions++;
    keeping = random.nextBoolean();
    return switch (random.nextInt(24)) {
      case 0, 1, 2, 3, 4, 5 -> put();
      case 6, 7, 8, 9, 10, 11 -> range();
      case 12, 13 -> delete();
      case 14 -> random.nextInt(5) == 0 ? compaction() : range();
      case 15, 16, 17, 18, 19 -> txn(DEPTH_MAX);
      case 20 -> LeaseGrantRequest.newBuilder().setID(lease()).setTTL(ttl()).build();
      case 21 -> LeaseRevokeRequest.newBuilder().setID(lease()).build();
      case 22 -> LeaseTimeToLiveRequest.newBuilder().setID(lease()).setKeys(rarely()).build();
      default -> LeaseLeasesRequest.getDefaultInstance();
    };
  }

  /// A watch that begins up to two revisions after the newest one, or is invalid.
  WatchCreateRequest watch(long newest) {
    WatchCreateRequest.Builder watch =
        WatchCreateRequest.newBuilder()
            .setKey(key())
            .setRangeEnd(end())
            .setStartRevision(
                rarely() ? -5 : random.nextBoolean() ? 0 : random.nextLong(newest + 3))
            .setPrevKv(random.nextBoolean())
            .setWatchId(random.nextInt(4) == 0 ? random.nextInt(5) : 0);
    if (rarely()) {
      watch.addFiltersValue(random.nextInt(2));
    }
    return watch.build();
  }

  private boolean rarely() {
    return random.nextInt(12) == 0;
  }

  ByteString key() {
    return random.nextInt(60) == 0 ? ByteString.EMPTY : KEYS.get(random.nextInt(KEYS.size()));
  }

  ByteString end() {
    return switch (random.nextInt(4)) {
      case 0 -> ByteString.EMPTY;
      case 1 -> FROM_KEY;
      default -> key();
    };
  }

  private ByteString value() {
    return ByteString.copyFromUtf8(random.nextInt(4) == 0 ? "" : "v" + random.nextInt(5));
  }

  private long revision() {
    return random.nextLong(revisions + 2);
  }

  private long bound() {
    return random.nextInt(8) == 0 ? revision() : 0;
  }

  private long lease() {
    return 1L + random.nextInt(5);
  }

  /// Long enough to outlast the test, or too long.
  private long ttl() {
    return rarely() ? 9_000_000_001L : 5000 + random.nextInt(5);
  }

  private RangeRequest range() {
    return RangeRequest.newBuilder()
        .setKey(key())
        .setRangeEnd(end())
        .setLimit(random.nextInt(3) == 0 ? random.nextInt(5) : 0)
        .setRevision(random.nextInt(4) == 0 ? revision() : 0)
        .setSortOrderValue(random.nextInt(3))
        .setSortTargetValue(random.nextInt(5))
        .setKeysOnly(rarely())
        .setCountOnly(rarely())
        .setMinModRevision(bound())
        .setMaxModRevision(bound())
        .setMinCreateRevision(bound())
        .setMaxCreateRevision(bound())
        .build();
  }

  private PutRequest put() {
    boolean ignoreValue = keeping && rarely();
    return PutRequest.newBuilder()
        .setKey(key())
        .setValue(ignoreValue && !rarely() ? ByteString.EMPTY : value())
        .setLease(random.nextInt(4) == 0 ? lease() : 0)
        .setPrevKv(random.nextBoolean())
        .setIgnoreValue(ignoreValue)
        .setIgnoreLease(keeping && rarely())
        .build();
  }

  private DeleteRangeRequest delete() {
    ByteString end = random.nextBoolean() ? ByteString.EMPTY : end();
    return DeleteRangeRequest.newBuilder()
        .setKey(key())
        .setRangeEnd(keeping && end.equals(FROM_KEY) ? ByteString.EMPTY : end)
        .setPrevKv(random.nextBoolean())
        .build();
  }

  private CompactionRequest compaction() {
    return CompactionRequest.newBuilder()
        .setRevision(random.nextInt(4) == 0 ? revision() : revisions / 2)
        .setPhysical(random.nextBoolean())
        .build();
  }

  private TxnRequest txn(int depth) {
    if (depth == DEPTH_MAX && random.nextInt(30) == 0) {
      // An empty operation is refused by both servers. It is the only mistake here, because the
      // servers may report different ones of several mistakes.
      return TxnRequest.newBuilder().addSuccess(RequestOp.getDefaultInstance()).build();
    }
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = random.nextInt(3); i > 0; i--) {
      txn.addCompare(compare());
    }
    for (int i = random.nextInt(4); i > 0; i--) {
      txn.addSuccess(operation(depth));
    }
    for (int i = random.nextInt(4); i > 0; i--) {
      txn.addFailure(operation(depth));
    }
    return txn.build();
  }

  private RequestOp operation(int depth) {
    RequestOp.Builder operation = RequestOp.newBuilder();
    return switch (random.nextInt(depth > 0 ? 9 : 8)) {
      case 0, 1, 2, 3 -> operation.setRequestPut(put()).build();
      case 4, 5, 6 -> operation.setRequestRange(range()).build();
      case 7 -> operation.setRequestDeleteRange(delete()).build();
      default -> operation.setRequestTxn(txn(depth - 1)).build();
    };
  }

  private Compare compare() {
    Compare.Builder compare =
        Compare.newBuilder()
            .setKey(key())
            .setRangeEnd(random.nextInt(3) == 0 ? end() : ByteString.EMPTY)
            .setResultValue(random.nextInt(4))
            .setTargetValue(random.nextInt(5));
    return switch (rarely() ? random.nextInt(5) : compare.getTargetValue()) {
      case 0 -> compare.setVersion(random.nextInt(3)).build();
      case 1 -> compare.setCreateRevision(revision()).build();
      case 2 -> compare.setModRevision(revision()).build();
      case 3 -> compare.setValue(value()).build();
      default -> compare.setLease(random.nextInt(3)).build();
    };
  }
}
