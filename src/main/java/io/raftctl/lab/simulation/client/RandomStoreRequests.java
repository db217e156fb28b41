package io.raftctl.lab.simulation.client;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Draws requests to the store. They write only a few keys, so that many requests affect the same
/// key, and read the keys of all clients.
final class RandomStoreRequests {
  private static final int KEYS = 5;
  private static final int BATCH_KEYS = 24;
  private static final int BATCH_CHANGES = 40;
  private static final List<Request.Target> TARGETS =
      List.of(Request.Target.values()).subList(1, Request.Target.values().length);

  private final RandomGenerator random;
  private final long known;

  /// @param known a revision that the client knows
  RandomStoreRequests(RandomGenerator random, long known) {
    this.random = random;
    this.known = known;
  }

  /// Whether requests of the store's clients, their leases, locks or queue may change this key.
  static boolean mayWrite(String key) {
    return key.startsWith("s")
        || key.startsWith("lease ")
        || key.startsWith("lock")
        || key.startsWith(SimulatedQueue.PREFIX);
  }

  private Bytes key() {
    return Bytes.of("s" + random.nextInt(KEYS));
  }

  /// One key, some keys, or the keys of all clients.
  KeyRange keys() {
    return switch (random.nextInt(3)) {
      case 0 -> KeyRange.key(key());
      case 1 -> KeyRange.prefix(Bytes.of("s"));
      default -> KeyRange.from(Bytes.of("a"));
    };
  }

  /// A revision from 1 to `newest`, often one of the last ten.
  long revision(long newest) {
    long age = random.nextBoolean() ? random.nextLong(10) : random.nextLong(newest);
    return Math.max(1, newest - age);
  }

  /// @param value differs from those of all other requests
  Request.Put put(String value) {
    return new Request.Put(key(), Bytes.of(value), 0, random.nextBoolean(), false, false);
  }

  Request.DeleteRange delete() {
    Bytes first = key();
    KeyRange keys = random.nextBoolean() ? KeyRange.key(first) : new KeyRange(first, key());
    return new Request.DeleteRange(keys, random.nextBoolean());
  }

  /// A transaction with up to two comparisons. If they succeed, it changes one or two keys,
  /// otherwise one.
  Request.Txn txn(String value) {
    List<Request.Compare> compares = new ArrayList<>();
    for (int left = random.nextInt(3); left > 0; left--) {
      compares.add(compare());
    }
    Request.Range read = Request.Range.of(keys());
    Request.Put put = put(value);
    Bytes other = key();
    Request.Operation second =
        other.equals(put.key()) ? read : new Request.DeleteRange(KeyRange.key(other), true);
    return new Request.Txn(compares, List.of(read, put, second, read), List.of(put, read));
  }

  /// A transaction that changes keys of its own. It seldom reaches the last of them.
  Request.Txn batch(String value) {
    List<Request.Operation> changes =
        new ArrayList<>(List.of(Request.Put.of(key(), Bytes.of(value))));
    int drawn = random.nextInt(BATCH_KEYS);
    int first = Math.min(drawn, random.nextInt(BATCH_KEYS));
    for (int number = first; number < first + BATCH_CHANGES; number++) {
      Bytes key = Bytes.of("sb" + number);
      String letter = Character.toString(random.nextInt('a', 'z'));
      changes.add(
          switch (random.nextInt(6)) {
            case 0 -> new Request.DeleteRange(KeyRange.key(key), false);
            case 1 -> Request.Put.of(key, Bytes.of(value));
            default -> Request.Put.of(key, Bytes.of(letter)); // One byte is small in every world.
          });
    }
    return new Request.Txn(List.of(), changes, List.of());
  }

  private Request.Compare compare() {
    Request.Target target = TARGETS.get(random.nextInt(TARGETS.size()));
    Request.Relation[] relations = Request.Relation.values();
    long number =
        switch (target) {
          case VERSION, LEASE -> random.nextInt(3);
          default -> revision(Math.max(1, known));
        };
    return new Request.Compare(
        KeyRange.key(key()),
        target,
        relations[random.nextInt(relations.length)],
        target == Request.Target.VALUE ? 0 : number,
        target == Request.Target.VALUE ? Bytes.of("5") : Bytes.EMPTY);
  }

  Request.Compact compact() {
    return new Request.Compact(revision(Math.max(1, known)));
  }
}
