package io.raftctl.client.store.logic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.util.Arrays;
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
public record LockClaim(Bytes name, long lease, long fence, LeaseTimer timer) {
  /// The place of a candidate among the others.
  public sealed interface Standing {}

  public record Won() implements Standing {}

  /// Watch this older key until it is deleted, and then read all keys again.
  public record Behind(Bytes key) implements Standing {}

  /// The key was deleted, or the lease may have ended.
  public record Lost() implements Standing {}

  /// The range with the keys of all candidates. It may also have other keys.
  public static KeyRange all(Bytes name) {
    return KeyRange.prefix(name.with('/'));
  }

  public static Bytes key(Bytes name, long lease) {
    return name.with(Bytes.of("/" + Long.toHexString(lease)));
  }

  /// The name of the lock or the election that a key belongs to; null for any other key.
  ///
  /// The key of a candidate is named after its lease. A negative id has a minus sign in keys of
  /// etcd's clients, and none in those of raftctl.
  public static @Nullable Bytes nameOf(Bytes key, long lease) {
    if (lease == 0) {
      return null;
    }
    String bytes = new String(key.shared(), ISO_8859_1);
    return bytes.endsWith("/" + Long.toHexString(lease))
            || bytes.endsWith("/" + Long.toString(lease, 16))
        ? Bytes.wrap(Arrays.copyOf(key.shared(), bytes.lastIndexOf('/')))
        : null;
  }

  public Bytes key() {
    return key(name, lease);
  }

  /// The key of the winner, which is the oldest key of a candidate.
  ///
  /// @param keys the keys in [#all]
  public static @Nullable KeyValue winner(Bytes name, List<KeyValue> keys) {
    return candidates(name, keys)
        .min(Comparator.comparingLong(KeyValue::createRevision))
        .orElse(null);
  }

  private static Stream<KeyValue> candidates(Bytes name, List<KeyValue> keys) {
    return keys.stream().filter(it -> name.equals(nameOf(it.key(), it.lease())));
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
