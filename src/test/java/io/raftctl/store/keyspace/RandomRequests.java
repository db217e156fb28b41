package io.raftctl.store.keyspace;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/// Requests on few keys, so that many requests use the same key. Some requests are invalid.
public final class RandomRequests {
  private static final List<Bytes> KEYS =
      List.of(
          Bytes.of("a"),
          Bytes.of("aa"),
          Bytes.of("ab"),
          Bytes.of("b"),
          Bytes.of("ü"),
          Bytes.wrap(new byte[] {0}),
          Bytes.wrap(new byte[] {0, 0}),
          Bytes.wrap(new byte[] {(byte) 0xff}),
          Bytes.wrap(new byte[] {(byte) 0xff, (byte) 0xff}));

  private static final int LEASES = 3;

  private final SplittableRandom random;

  /// Whether puts may keep the old value or lease. If so, no deletion has a range without an end:
  /// etcd crashes if a transaction deletes such a range and then keeps the value of a deleted key.
  private boolean keeps;

  public RandomRequests(long seed) {
    this.random = new SplittableRandom(seed);
  }

  private boolean rarely() {
    return random.nextInt(12) == 0;
  }

  private <T> T one(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private Bytes key() {
    return random.nextInt(200) == 0 ? Bytes.EMPTY : one(KEYS);
  }

  public KeyRange keys() {
    return switch (random.nextInt(6)) {
      case 0, 1 -> new KeyRange(key(), one(KEYS));
      case 2 -> KeyRange.from(key());
      case 3 -> KeyRange.prefix(one(KEYS));
      default -> KeyRange.key(key());
    };
  }

  private Bytes value() {
    return Bytes.of(String.valueOf(random.nextInt(4)));
  }

  private long revision(long newest) {
    return switch (random.nextInt(6)) {
      case 0 -> random.nextLong(newest + 1);
      case 1 -> newest - random.nextLong(4);
      case 2 -> newest + random.nextLong(3);
      default -> 0;
    };
  }

  private Request.Bounds bounds(long newest) {
    return rarely() ? new Request.Bounds(revision(newest), revision(newest)) : Request.Bounds.NONE;
  }

  Request.Range range(long newest) {
    Request.Target target = one(List.of(Request.Target.values()).subList(0, 5));
    Request.Sort sort = new Request.Sort(target, one(List.of(Request.Direction.values())));
    return new Request.Range(
        keys(),
        revision(newest),
        random.nextInt(3) == 0 ? random.nextInt(5) : 0,
        random.nextBoolean() ? sort : Request.Sort.BY_KEY,
        rarely(),
        rarely(),
        bounds(newest),
        bounds(newest));
  }

  private Request.Put put() {
    boolean ignoreValue = keeps && rarely();
    boolean ignoreLease = keeps && rarely();
    return new Request.Put(
        key(),
        ignoreValue && !rarely() ? Bytes.EMPTY : value(),
        random.nextInt(5) == 0 && (!ignoreLease || rarely()) ? lease() : 0,
        random.nextBoolean(),
        ignoreValue,
        ignoreLease);
  }

  private Request.DeleteRange delete() {
    KeyRange keys = keys();
    return new Request.DeleteRange(
        keeps && keys.isUnbounded() ? KeyRange.key(keys.start()) : keys, random.nextBoolean());
  }

  private long lease() {
    return 1L + random.nextInt(LEASES);
  }

  private Request.Compare compare(long newest) {
    Request.Target target = one(List.of(Request.Target.values()).subList(1, 6));
    long number =
        switch (target) {
          case VERSION -> random.nextInt(3);
          case LEASE -> random.nextInt(LEASES + 1);
          default -> revision(newest);
        };
    return new Request.Compare(
        keys(),
        target,
        one(List.of(Request.Relation.values())),
        target == Request.Target.VALUE ? 0 : number,
        target == Request.Target.VALUE ? value() : Bytes.EMPTY);
  }

  private <T> List<T> list(int countMax, Supplier<T> each) {
    List<T> list = new ArrayList<>();
    for (int left = random.nextInt(countMax + 1); left > 0; left--) {
      list.add(each.get());
    }
    return list;
  }

  private Request.Txn txn(long newest, int depth) {
    Supplier<Request.Operation> operation =
        () ->
            switch (random.nextInt(depth == 0 ? 7 : 9)) {
              case 0, 1, 2 -> put();
              case 3 -> delete();
              case 4, 5, 6 -> range(newest);
              default -> txn(newest, depth - 1);
            };
    return new Request.Txn(list(2, () -> compare(newest)), list(3, operation), list(3, operation));
  }

  /// @param newest the revision before the request
  public Request next(long newest) {
    keeps = random.nextBoolean();
    return switch (random.nextInt(40)) {
      case 0 -> new Request.Compact(newest - random.nextLong(20));
      case 1, 2 -> new Request.LeaseGrant(lease(), 10_000);
      case 3 -> new Request.LeaseRevoke(lease());
      case 4, 5, 6, 7, 8 -> delete();
      case 9, 10, 11, 12, 13, 14, 15, 16, 17, 18 -> range(newest);
      case 19, 20, 21, 22, 23, 24, 25, 26, 27, 28 -> txn(newest, 2);
      default -> put();
    };
  }
}
