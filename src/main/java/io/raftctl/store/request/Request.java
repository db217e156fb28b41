package io.raftctl.store.request;

import java.util.List;
import java.util.stream.Stream;

/// A request to the key space, with the meaning that it has in etcd 3.4.
public sealed interface Request {
  /// Whether the request changes nothing, whatever the keys are.
  default boolean isReadOnly() {
    return this instanceof Range;
  }

  /// A request that may be part of a transaction.
  sealed interface Operation extends Request {}

  /// Whether the request reads and writes only these keys. A compaction concerns all keys, and so
  /// does the end of a lease, because any key may be attached to it.
  default boolean usesOnly(KeySet readable, KeySet writable) {
    return switch (this) {
      case Range range -> readable.covers(range.keys());
      case Put put -> {
        KeyRange key = KeyRange.key(put.key());
        yield writable.covers(key) && (!put.previous() || readable.covers(key));
      }
      case DeleteRange(KeyRange keys, boolean previous) ->
          writable.covers(keys) && (!previous || readable.covers(keys));
      case Txn txn ->
          txn.compares().stream().allMatch(compare -> readable.covers(compare.keys()))
              && txn.success().stream().allMatch(it -> it.usesOnly(readable, writable))
              && txn.failure().stream().allMatch(it -> it.usesOnly(readable, writable));
      case LeaseGrant _ -> true;
      case Compact _, LeaseRevoke _, LeaseTimes _, Settings _, Alarm _ -> writable.isAll();
    };
  }

  /// The leases to which the request may attach keys.
  default List<Long> attachedLeases() {
    return switch (this) {
      case Put put -> put.lease() == 0 ? List.of() : List.of(put.lease());
      case Txn txn ->
          Stream.concat(txn.success().stream(), txn.failure().stream())
              .flatMap(operation -> operation.attachedLeases().stream())
              .toList();
      case Range _,
          DeleteRange _,
          Compact _,
          LeaseGrant _,
          LeaseRevoke _,
          LeaseTimes _,
          Settings _,
          Alarm _ ->
          List.of();
    };
  }

  /// Reads keys.
  ///
  /// @param revision the revision to read at; 0 or below for the newest
  /// @param limit the most keys to return; 0 for no limit
  /// @param keysOnly returns the keys without their values
  /// @param countOnly returns only the number of keys
  /// @param modRevisions the keys to return, by the revision of their last change
  /// @param createRevisions the keys to return, by the revision of their creation
  record Range(
      KeyRange keys,
      long revision,
      long limit,
      Sort sort,
      boolean keysOnly,
      boolean countOnly,
      Bounds modRevisions,
      Bounds createRevisions)
      implements Operation {
    /// Reads all of the keys at the newest revision.
    public static Range of(KeyRange keys) {
      return new Range(keys, 0, 0, Sort.BY_KEY, false, false, Bounds.NONE, Bounds.NONE);
    }

    /// Reads the first keys at the newest revision, without their values.
    public static Range ofKeys(KeyRange keys, long limit) {
      return new Range(keys, 0, limit, Sort.BY_KEY, true, false, Bounds.NONE, Bounds.NONE);
    }

    /// Reads the first key at the newest revision.
    public static Range first(KeyRange keys) {
      return new Range(keys, 0, 1, Sort.BY_KEY, false, false, Bounds.NONE, Bounds.NONE);
    }

    /// Reads only the number of the keys.
    public static Range count(KeyRange keys) {
      return new Range(keys, 0, 0, Sort.BY_KEY, false, true, Bounds.NONE, Bounds.NONE);
    }

    public Range at(long revision) {
      return new Range(
          keys, revision, limit, sort, keysOnly, countOnly, modRevisions, createRevisions);
    }
  }

  /// The lowest and the highest revision, both included; 0 for no bound.
  record Bounds(long min, long max) {
    public static final Bounds NONE = new Bounds(0, 0);

    public boolean isNone() {
      return min == 0 && max == 0;
    }

    public boolean contains(long revision) {
      return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }
  }

  /// The order of the returned keys.
  record Sort(Target target, Direction direction) {
    public static final Sort BY_KEY = new Sort(Target.KEY, Direction.NONE);
  }

  /// `NONE` sorts upwards, like `ASCENDING`, but a limit then applies before the sort, unless the
  /// request has bounds.
  enum Direction {
    NONE,
    ASCENDING,
    DESCENDING
  }

  /// The part of a key that a sort or a comparison uses. Requests in the log store the position of
  /// a constant, so the order must not change.
  enum Target {
    KEY,
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    VALUE,
    LEASE
  }

  /// Sets a key.
  ///
  /// @param lease the lease to attach the key to, or 0
  /// @param previous whether to return the previous value
  /// @param ignoreValue keeps the value of the key, which must exist
  /// @param ignoreLease keeps the lease of the key, which must exist
  record Put(
      Bytes key,
      Bytes value,
      long lease,
      boolean previous,
      boolean ignoreValue,
      boolean ignoreLease)
      implements Operation {
    public static Put of(Bytes key, Bytes value) {
      return new Put(key, value, 0, false, false, false);
    }
  }

  /// Deletes keys.
  ///
  /// @param previous whether to return the deleted keys
  record DeleteRange(KeyRange keys, boolean previous) implements Operation {}

  /// Runs `success` if all comparisons hold, otherwise `failure`. Comparisons of inner transactions
  /// are evaluated before the first operation runs.
  record Txn(List<Compare> compares, List<Operation> success, List<Operation> failure)
      implements Operation {
    /// Whether it changes nothing, whichever operations run.
    @Override
    public boolean isReadOnly() {
      return isReadOnly(success) && isReadOnly(failure);
    }

    /// Whether it may set a value.
    boolean puts() {
      return Stream.concat(success.stream(), failure.stream())
          .anyMatch(it -> it instanceof Put || (it instanceof Txn txn && txn.puts()));
    }

    private static boolean isReadOnly(List<Operation> operations) {
      return operations.stream()
          .allMatch(it -> it instanceof Range || (it instanceof Txn txn && txn.isReadOnly()));
    }
  }

  /// A comparison, which must hold for all keys of the range. If no key exists in the range, a
  /// comparison of values fails, and the other targets count as 0.
  ///
  /// @param target never `KEY`
  /// @param number what to compare with, unless the target is `VALUE`
  /// @param value what to compare with if the target is `VALUE`
  record Compare(KeyRange keys, Target target, Relation relation, long number, Bytes value) {}

  /// The relation of the key's part to the given number or value.
  enum Relation {
    EQUAL,
    GREATER,
    LESS,
    NOT_EQUAL
  }

  /// Deletes the history before a revision. The revision itself can still be read.
  record Compact(long revision) implements Request {}

  /// Creates a lease. The server that takes the request chooses the id if the client has not. A
  /// short time to live is raised to [Lease#TTL_SECONDS_MIN].
  record LeaseGrant(long id, long ttlSeconds) implements Request {}

  /// Ends a lease and deletes all keys that are attached to it.
  record LeaseRevoke(long id) implements Request {}

  /// Records the remaining times of leases, for the next leader. Leases that have ended are
  /// ignored.
  record LeaseTimes(List<RemainingTime> leases) implements Request {}

  /// Replaces the settings of the store. Only a leader writes this.
  ///
  /// @param historyBytes the size beyond which the store drops its oldest history; 0 for the limits
  ///   of [io.raftctl.store.keyspace.KeyHistory]
  /// @param isAtQuota whether the alarm of the quota is raised
  record Settings(long historyBytes, boolean isAtQuota) implements Request {
    public static final Settings DEFAULT = new Settings(0, false);
  }

  /// Raises or disarms an operator's alarm NOSPACE.
  ///
  /// @param member etcd's id of the member that the alarm names
  record Alarm(long member, boolean isRaised) implements Request {}

  /// @param seconds the time until the lease ends, unless it is renewed
  record RemainingTime(long lease, long seconds) {}
}
