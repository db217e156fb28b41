package io.raftctl.client.store.logic;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The claim of one candidate to a lock or in an election. Any thread may call.
///
/// Each candidate has a key `NAME/LEASE`, which is deleted when its lease ends. The oldest key
/// wins. Clients of etcd use the same keys, so `etcdctl lock` and `etcdctl elect` compete with
/// these claims. They also wait for older keys below `NAME/` that belong to no candidate. So a
/// client of etcd may wait longer, but two never win at once.
///
/// The winner watches its key, which reports a deletion at once. It also reads the key in each
/// [LeaseTimer#interval], because the node of the watch may be cut off from the others. The claim
/// is lost as soon as its timer is.
///
/// @param fence the revision that created the key; it is higher than that of each earlier winner
public record LockClaim(String name, long lease, long fence, LeaseTimer timer) {
  /// The place of a candidate among the others.
  public sealed interface Standing {}

  public record Won() implements Standing {}

  /// Watch this older key until it is deleted, and then read all keys again.
  public record Behind(Bytes key) implements Standing {}

  /// The key was deleted, or the lease may have ended.
  public record Lost() implements Standing {}

  /// The range with the keys of all candidates. It may also have other keys.
  public static KeyRange all(String name) {
    return KeyRange.prefix(Bytes.of(name + "/"));
  }

  public static Bytes key(String name, long lease) {
    return Bytes.of(name + "/" + Long.toHexString(lease));
  }

  public Bytes key() {
    return key(name, lease);
  }

  /// The key of the winner, which is the oldest key of a candidate.
  ///
  /// @param keys the keys in [#all]
  public static @Nullable KeyValue winner(String name, List<KeyValue> keys) {
    return candidates(name, keys)
        .min(Comparator.comparingLong(KeyValue::createRevision))
        .orElse(null);
  }

  /// The keys that are named after their leases. A negative id has a minus sign in keys of etcd's
  /// clients, and none in those of some releases of raftctl.
  private static Stream<KeyValue> candidates(String name, List<KeyValue> keys) {
    return keys.stream()
        .filter(it -> it.lease() != 0)
        .filter(
            it ->
                it.key().equals(key(name, it.lease()))
                    || it.key().equals(Bytes.of(name + "/" + Long.toString(it.lease(), 16))));
  }

  /// @param keys the result of a linearizable read of [#all]
  public Standing standing(List<KeyValue> keys, long nowNanos) {
    if (timer.isLost(nowNanos) || keys.stream().noneMatch(this::isOwn)) {
      return new Lost();
    }
    return candidates(name, keys)
        .filter(it -> it.createRevision() < fence)
        .max(Comparator.comparingLong(KeyValue::createRevision))
        .<Standing>map(older -> new Behind(older.key()))
        .orElse(new Won());
  }

  /// Takes the result of a linearizable read of the winner's key.
  public void keyRead(List<KeyValue> found) {
    if (found.stream().noneMatch(this::isOwn)) {
      timer.lose();
    }
  }

  /// Takes the events of the watch of the winner's key.
  public void keyChanged(List<KeyValue> events) {
    if (!events.stream().allMatch(this::isOwn)) {
      timer.lose();
    }
  }

  /// Whether a key is this candidate's. It is not after its deletion, or after a put that gives it
  /// another lease.
  private boolean isOwn(KeyValue pair) {
    return pair.key().equals(key()) && pair.createRevision() == fence && pair.lease() == lease;
  }
}
