package io.raftctl.store.keyspace;

import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Selects, sorts and limits the keys of a range.
final class RangeReader {
  private RangeReader() {}

  /// The number of keys that a request reads one by one.
  ///
  /// @param found the number of keys in its range
  static long keysRead(Request.Range range, long found) {
    if (range.countOnly()) {
      return 1;
    }
    return isLimitedFirst(range) ? Math.min(range.limit(), found - 1) + 1 : found;
  }

  /// The number of keys that a request has in memory at once.
  static long keysHeld(Request.Range range, long found) {
    if (range.countOnly()) {
      return 0;
    }
    boolean isStreamed = range.limit() > 0 && range.sort().equals(Request.Sort.BY_KEY);
    return isStreamed ? Math.min(range.limit(), found) : keysRead(range, found);
  }

  /// Whether the limit applies before the sort.
  private static boolean isLimitedFirst(Request.Range range) {
    return range.limit() > 0
        && range.sort().direction() == Request.Direction.NONE
        && !isBounded(range);
  }

  private static boolean isBounded(Request.Range range) {
    return !range.modRevisions().isNone() || !range.createRevisions().isNone();
  }

  /// @param revision the revision for the header
  /// @param found all keys of the range
  static Result.Range read(Request.Range range, long revision, Collection<KeyValue> found) {
    long count = found.size();
    if (range.countOnly()) {
      return new Result.Range(revision, List.of(), count, false);
    }
    Request.Sort sort = range.sort();
    long limit = range.limit() > 0 ? range.limit() : Long.MAX_VALUE;
    Stream<KeyValue> pairs = found.stream();
    if (isBounded(range)) {
      pairs =
          pairs.filter(pair ->
              range.modRevisions().contains(pair.modRevision())
                  && range.createRevisions().contains(pair.createRevision()));
    } else if (isLimitedFirst(range) && limit < Long.MAX_VALUE) {
      pairs = pairs.limit(limit + 1); // One more shows that the limit leaves out keys.
    }
    if (!sort.equals(Request.Sort.BY_KEY)) {
      pairs = pairs.sorted(order(sort));
    }
    List<KeyValue> selected = new ArrayList<>();
    pairs.limit(limit == Long.MAX_VALUE ? limit : limit + 1).forEach(selected::add);
    boolean more = selected.size() > limit;
    if (more) {
      selected.removeLast();
    }
    if (range.keysOnly()) {
      selected.replaceAll(KeyValue::withoutValue);
    }
    return new Result.Range(revision, selected, count, more);
  }

  private static Comparator<KeyValue> order(Request.Sort sort) {
    Comparator<KeyValue> order =
        switch (sort.target()) {
          case KEY -> Comparator.comparing(KeyValue::key);
          case VERSION -> Comparator.comparingLong(KeyValue::version);
          case CREATE_REVISION -> Comparator.comparingLong(KeyValue::createRevision);
          case MOD_REVISION -> Comparator.comparingLong(KeyValue::modRevision);
          case VALUE -> Comparator.comparing(KeyValue::value);
          case LEASE -> throw new AssertionError("keys are not sorted by lease");
        };
    return sort.direction() == Request.Direction.DESCENDING ? order.reversed() : order;
  }
}
