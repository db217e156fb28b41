package io.raftctl.client.store;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.store.StoreClient.Pairs;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Reads any number of keys: all at once if they fit into one reply, or else in parts.
///
/// A node refuses a reply that is too large for its memory. Smaller parts are then read, all at the
/// revision of the first part. Many writes may compact this revision before the last part is read.
final class LongRead {
  /// The most keys in the first part. No more fit into one reply, in which each key takes at least
  /// 70 characters of 16 Mi. A node would otherwise read all keys before it refuses the request.
  private static final int FIRST_PART_KEYS_MAX = 240_000;

  /// The most keys in a part, after a reply with more keys was refused.
  private static final int PART_KEYS_MAX = 10_000;

  private final Request.Range range;
  private final Function<Request.Range, Pairs> parts;
  private final List<KeyValue> pairs = new ArrayList<>();

  /// The revision of the first part; 0 before it is read.
  private long revision;

  private long partKeysMax = FIRST_PART_KEYS_MAX;

  /// @param range its keys are returned in their order
  /// @param parts reads one part, or fails with [ErrorCode#TOO_LARGE] if it needs fewer keys
  LongRead(Request.Range range, Function<Request.Range, Pairs> parts) {
    this.range = range;
    this.parts = parts;
  }

  Pairs run() {
    boolean more = true;
    while (more && (range.limit() == 0 || pairs.size() < range.limit())) {
      Pairs part = nextPart();
      revision = revision == 0 ? part.revision() : revision;
      pairs.addAll(part.pairs());
      more = part.more();
    }
    return new Pairs(revision, pairs, more);
  }

  private Pairs nextPart() {
    while (true) {
      long wanted = range.limit() == 0 ? Long.MAX_VALUE : range.limit() - pairs.size();
      long count = Math.min(partKeysMax, wanted);
      try {
        return parts.apply(part(count));
      } catch (ClusterException e) {
        if (e.is(ErrorCode.TOO_LARGE) && count > 1) {
          partKeysMax = Math.min(PART_KEYS_MAX, count / 2);
        } else {
          throw explained(e);
        }
      }
    }
  }

  /// After the first part, the cluster is known to work, so its nodes need no check.
  private ClusterException explained(ClusterException e) {
    if (isCompacted(e)) {
      return ClusterException.unavailable(
          "the keys have changed too often while they were read",
          "try again, or read fewer keys, with --limit");
    }
    return revision > 0 && e.is(ErrorCode.UNAVAILABLE)
        ? ClusterException.unavailable(
            "only the first %d keys were read: %s".formatted(pairs.size(), e.problem().message()),
            "give it more time with --timeout")
        : e;
  }

  /// @param count the most keys
  private Request.Range part(long count) {
    KeyRange rest =
        pairs.isEmpty()
            ? range.keys()
            : new KeyRange(pairs.getLast().key().with(0), range.keys().end());
    return new Request.Range(
        rest,
        range.revision() == 0 ? revision : range.revision(),
        count,
        range.sort(),
        range.keysOnly(),
        false,
        Request.Bounds.NONE,
        Request.Bounds.NONE);
  }

  /// Whether the revision of the first part can no longer be read.
  private boolean isCompacted(ClusterException e) {
    return e.is(ErrorCode.NEGATIVE) && revision > 0 && range.revision() == 0;
  }
}
