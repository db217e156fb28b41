package io.raftctl.lab.linearizability.search;

import io.raftctl.lab.linearizability.Model;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Value;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;

/// Writes that may have been overwritten before any read. Of ten concurrent puts, only the last one
/// and those that a read has seen need a place of their own.
///
/// If an order adds a put, all other puts that may stand right before it are added as *unseen*. A
/// read may still need an unseen put at a later place. The put can be moved there until the order
/// contains an operation that was called after the put returned. So the search need not try the
/// orders of puts that no read has seen.
///
/// Only puts with a unique value are treated so. With repeated values there are few different
/// states, and unseen puts would add configurations.
final class OverwrittenWrites {
  /// The unseen operations at one place of an order.
  ///
  /// @param unseen the numbers of all unseen operations, sorted
  /// @param moved the operations that were added as unseen at this place, or removed from the order
  /// @param bound the earliest return among the operations that were missing just before the one at
  ///   this place was added, if that one is a write that may be unseen; otherwise 0
  record Stage(int[] unseen, int[] moved, int bound) {
    static final Stage BEGIN = new Stage(NOTHING, NOTHING, 0);
  }

  private static final int[] NOTHING = {};

  private final OperationTimeline timeline;

  /// The answered writes with a unique value.
  private final BitSet overwriting = new BitSet();

  OverwrittenWrites(Model<?> model, OperationTimeline timeline) {
    this.timeline = timeline;
    Set<Value> written = new HashSet<>();
    Set<Value> repeated = new HashSet<>();
    for (int i = 0; i < timeline.size(); i++) {
      Operation operation = timeline.operation(i);
      if (model.overwrites(operation) && !written.add(operation.in())) {
        repeated.add(operation.in());
      }
    }
    for (int i = 0; i < timeline.answered(); i++) {
      Operation operation = timeline.operation(i);
      overwriting.set(i, model.overwrites(operation) && !repeated.contains(operation.in()));
    }
  }

  /// Whether this is an answered write with a unique value. Only such writes can be unseen.
  boolean isOverwriting(int number) {
    return overwriting.get(number);
  }

  /// Whether this write could have been added instead of the last one. The search tries that order
  /// separately, so it skips the write here.
  boolean isLate(int number, Stage last) {
    return overwriting.get(number) && timeline.call(number) < last.bound;
  }

  /// The operations that become unseen when the operation `number` is added, and those that leave
  /// the order. If `number` was unseen before, it is seen now. Then the unseen operations that were
  /// called after its return leave the order, because they cannot stand before it.
  int[] movedBy(int number, int[] unseen, Order<?> order) {
    int[] moved = unseen.length > 0 ? leaving(number, unseen) : NOTHING;
    if (!overwriting.get(number)) {
      return moved;
    }
    int size = moved.length;
    int next = timeline.end(number);
    for (int i = order.firstMissing();
        i < timeline.answered() && timeline.call(i) < next;
        i = order.missingFrom(i + 1)) {
      if (overwriting.get(i)) {
        moved = size == moved.length ? Arrays.copyOf(moved, 2 * size + 4) : moved;
        moved[size++] = i;
      } else {
        next = Math.min(next, timeline.end(i));
      }
    }
    return size == moved.length ? moved : Arrays.copyOf(moved, size);
  }

  private int[] leaving(int number, int[] unseen) {
    if (Arrays.binarySearch(unseen, number) < 0) {
      return NOTHING;
    }
    int end = timeline.end(number);
    return Arrays.stream(unseen).filter(i -> timeline.call(i) > end).toArray();
  }

  /// The operations that are unseen after an operation has been added, and may still be moved.
  int[] after(int number, int[] unseen, int[] moved, Order<?> order) {
    if (unseen.length == 0 && moved.length == 0) {
      return NOTHING;
    }
    int call = timeline.call(number);
    int[] left = new int[unseen.length + moved.length];
    int size = 0;
    for (int[] some : new int[][] {unseen, moved}) {
      for (int i : some) {
        if (i != number && order.holds(i) && timeline.end(i) > call) {
          left[size++] = i;
        }
      }
    }
    int[] sorted = size == 0 ? NOTHING : Arrays.copyOf(left, size);
    Arrays.sort(sorted);
    return sorted;
  }

  int firstReturn(int[] unseen) {
    int first = OperationTimeline.NEVER;
    for (int i : unseen) {
      first = Math.min(first, timeline.end(i));
    }
    return first;
  }

  /// The number of words for the unseen operations.
  int wordsFor(int[] unseen) {
    return overwriting.isEmpty() ? 0 : (unseen.length + 1) / 2 + 1;
  }

  /// Appends the unseen operations to other words. The last word is their count, so that no two
  /// configurations have the same words.
  ///
  /// @return the new number of words
  int describe(int[] unseen, long[] words, int length) {
    int to = length + wordsFor(unseen);
    if (to > length) {
      Arrays.fill(words, length, to, 0);
      for (int i = 0; i < unseen.length; i++) {
        words[length + i / 2] |= (long) unseen[i] << (32 * (i % 2));
      }
      words[to - 1] = unseen.length;
    }
    return to;
  }
}
