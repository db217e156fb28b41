package io.raftctl.lab.linearizability.search;

import io.raftctl.lab.linearizability.Model;
import io.raftctl.lab.linearizability.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An order of some operations that explains their answers, with the candidates that have been
/// tried at each place.
///
/// @param <S> the states of the object
final class Order<S> {
  /// One place in the order. The first place has no operation.
  private final class Part {
    final int taken;
    final S state;

    /// The state without the latest operation of unknown outcome. Null if there is no such
    /// operation, or if an answer since then depends on it.
    final @Nullable S otherwise;

    /// Whether [Order#takeReads] added this operation. Backtracking tries no alternative to it.
    final boolean forced;

    /// The answered operation with the highest number in the order so far.
    final int last;

    final OverwrittenWrites.Stage stage;

    /// The candidates for the next place, in the order in which they are tried; null until they are
    /// needed.
    int @Nullable [] candidates;

    int tried;

    /// The state after the next possible candidate; null until it is needed.
    @Nullable S next;

    Part(
        int taken,
        S state,
        @Nullable S otherwise,
        boolean forced,
        int last,
        OverwrittenWrites.Stage stage) {
      this.taken = taken;
      this.state = state;
      this.otherwise = otherwise;
      this.forced = forced;
      this.last = last;
      this.stage = stage;
    }
  }

  private static final int NONE = -1;

  private final Model<S> model;
  private final OperationTimeline timeline;
  private final OverwrittenWrites unseen;
  private final List<Part> parts = new ArrayList<>();

  /// One bit for each operation in the order.
  private final long[] taken;

  /// The first answered operation that is not in the order.
  private int firstMissing;

  private long[] words = new long[16];

  Order(Model<S> model, OperationTimeline timeline) {
    this.model = model;
    this.timeline = timeline;
    this.unseen = new OverwrittenWrites(model, timeline);
    this.taken = new long[(timeline.size() + 63) / 64];

    parts.add(new Part(NONE, model.initial(), null, false, NONE, OverwrittenWrites.Stage.BEGIN));
  }

  /// Whether all answered operations are in the order.
  boolean isComplete() {
    return firstMissing == timeline.answered();
  }

  S state() {
    return parts.getLast().state;
  }

  /// The last operation that [#tryNext] added; negative if there is none.
  int lastTaken() {
    int part = parts.size() - 1;
    while (parts.get(part).forced) {
      part--;
    }
    return parts.get(part).taken;
  }

  /// The operations in their order, by the timeline's numbers.
  List<Integer> numbers() {
    Set<Integer> seen = parts.stream().map(part -> part.taken).collect(Collectors.toSet());
    Set<Integer> listed = new HashSet<>();
    List<Integer> numbers = new ArrayList<>();
    for (int i = parts.size() - 1; i > 0; i--) {
      Part part = parts.get(i);
      numbers.add(part.taken);
      for (int j = part.stage.moved().length - 1; j >= 0; j--) {
        int moved = part.stage.moved()[j];
        if (!seen.contains(moved) && listed.add(moved) && holds(moved)) {
          numbers.add(moved);
        }
      }
    }
    return numbers.reversed();
  }

  /// The overwritten writes in the order that may still be moved to a later place.
  int[] unseen() {
    return parts.getLast().stage.unseen();
  }

  /// The first answered operation that is not in the order.
  int firstMissing() {
    return firstMissing;
  }

  /// The first answered operation from this number on that is not in the order; the number of all
  /// answered operations if there is none.
  int missingFrom(int number) {
    for (int word = number / 64; 64 * word < timeline.answered(); word++) {
      long absent = ~taken[word] & (word == number / 64 ? -1L << number : -1);
      if (absent != 0) {
        return Math.min(64 * word + Long.numberOfTrailingZeros(absent), timeline.answered());
      }
    }
    return timeline.answered();
  }

  /// The first return of an operation that is not in the order.
  int nextReturn() {
    int next = OperationTimeline.NEVER;
    for (int i = firstMissing;
        i < timeline.answered() && timeline.call(i) < next;
        i = missingFrom(i + 1)) {
      next = Math.min(next, timeline.end(i));
    }
    return next;
  }

  /// Adds all reads that the state explains.
  void takeReads() {
    int next = nextReturnOfAll();
    for (int i = firstMissing;
        i < timeline.answered() && timeline.call(i) < next;
        i = missingFrom(i + 1)) {
      Operation operation = timeline.operation(i);
      if (model.isRead(operation) && model.step(state(), operation) != null) {
        take(i, state(), true);
        next = timeline.end(i) == next ? nextReturnOfAll() : next;
      }
    }
  }

  /// The first return of an operation that is not in the order or that may still be moved. An
  /// operation that was called after this return would fix the place of the overwritten write.
  private int nextReturnOfAll() {
    return Math.min(nextReturn(), unseen.firstReturn(unseen()));
  }

  /// Adds the next candidate that the state allows.
  boolean tryNext() {
    S after = next();
    if (after == null) {
      return false;
    }
    Part last = parts.getLast();
    last.next = null;
    take(Objects.requireNonNull(last.candidates)[last.tried++], after, false);
    return true;
  }

  /// Whether there is another candidate that the state allows.
  boolean hasNext() {
    return next() != null;
  }

  private @Nullable S next() {
    Part last = parts.getLast();
    int[] candidates = last.candidates;
    if (candidates == null) {
      candidates = candidates();
      last.candidates = candidates;
    }
    while (last.next == null && last.tried < candidates.length) {
      int candidate = candidates[last.tried];
      S after = model.step(last.state, timeline.operation(candidate));
      if (after != null
          && !isRedundant(candidate, after)
          && !unseen.isLate(candidate, last.stage)) {
        last.next = after;
      } else {
        last.tried++;
      }
    }
    return last.next;
  }

  /// Whether the last operation is a write that may be unseen, and another operation has the
  /// earliest return among those that were missing when the write was added. Most candidates are
  /// then skipped.
  boolean isIdle() {
    Part last = parts.getLast();
    return last.stage.bound() > 0 && timeline.end(last.taken) != last.stage.bound();
  }

  /// Removes operations back to the last choice.
  ///
  /// @return false if there is no choice left
  boolean backtrack() {
    while (parts.size() > 1) {
      Part last = parts.removeLast();
      release(last);
      if (!last.forced) {
        return true;
      }
    }
    return false;
  }

  private int[] candidates() {
    int next = nextReturn();
    int[] within = unseen();
    int sure = unseen.firstReturn(within);
    List<Integer> found = new ArrayList<>();
    List<Integer> late = new ArrayList<>();
    for (int i = firstMissing;
        i < timeline.answered() && timeline.call(i) < next;
        i = missingFrom(i + 1)) {
      (timeline.call(i) < sure ? found : late).add(i);
    }
    found.sort((one, other) -> Integer.compare(timeline.end(one), timeline.end(other)));
    for (int i = timeline.answered(); i < timeline.size() && timeline.call(i) < next; i++) {
      if (!holds(i)) {
        found.add(i);
      }
    }
    return IntStream.concat(
            Stream.concat(found.stream(), late.stream()).mapToInt(Integer::intValue),
            Arrays.stream(within))
        .toArray();
  }

  /// Whether the same state follows without the latest operation of unknown outcome, or without
  /// this one if its outcome is unknown.
  private boolean isRedundant(int number, S after) {
    return after.equals(otherwise(number))
        || (number >= timeline.answered() && after.equals(state()));
  }

  /// The state after this operation if the latest operation of unknown outcome is left out; null if
  /// there is no such operation, or if an answer depends on it.
  private @Nullable S otherwise(int number) {
    S otherwise = parts.getLast().otherwise;
    return otherwise == null ? null : model.step(otherwise, timeline.operation(number));
  }

  private void take(int number, S after, boolean forced) {
    Part before = parts.getLast();
    S otherwise = number >= timeline.answered() ? state() : otherwise(number);
    int bound = unseen.isOverwriting(number) ? nextReturn() : 0;
    if (!holds(number)) {
      move(number);
    }
    int[] moved = unseen.movedBy(number, before.stage.unseen(), this);
    int last = before.last;
    if (number < timeline.answered()) {
      last = Math.max(last, number);
    }
    for (int i : moved) {
      move(i);
      last = Math.max(last, i);
    }
    int[] left = unseen.after(number, before.stage.unseen(), moved, this);
    var stage = new OverwrittenWrites.Stage(left, moved, bound);
    parts.add(new Part(number, after, otherwise, forced, last, stage));
  }

  private void release(Part part) {
    for (int i : part.stage.moved()) {
      move(i);
    }
    if (Arrays.binarySearch(unseen(), part.taken) < 0) {
      move(part.taken);
    }
  }

  /// Adds an operation to the set, or removes it.
  private void move(int number) {
    taken[number / 64] ^= 1L << number;
    if (number < timeline.answered()) {

      firstMissing = missingFrom(Math.min(firstMissing, number));
    }
  }

  /// Writes the configuration into [#words]. It determines which operations may follow.
  ///
  /// @param state the number of the current state
  /// @return the number of words
  int describe(int state) {
    int from = firstMissing / 64;
    int last = parts.getLast().last;
    int to = last == NONE ? from : Math.max(from, last / 64 + 1);
    int open = timeline.answered() / 64; // Operations of unknown outcome begin in this word.
    int openWords = timeline.answered() == timeline.size() ? 0 : taken.length - open;
    int length = 1 + to - from + openWords;
    int lengthMax = length + unseen.wordsFor(unseen());
    if (words.length < lengthMax) {
      words = new long[2 * lengthMax];
    }
    words[0] = (long) firstMissing << 32 | state;
    System.arraycopy(taken, from, words, 1, to - from);
    System.arraycopy(taken, open, words, 1 + to - from, openWords);
    return unseen.describe(unseen(), words, length);
  }

  /// The words of [#describe]; valid until its next call.
  long[] words() {
    return words;
  }

  /// Whether this operation is in the order.
  boolean holds(int number) {
    return (taken[number / 64] & 1L << number) != 0;
  }
}
