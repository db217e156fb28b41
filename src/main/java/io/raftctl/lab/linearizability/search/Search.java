package io.raftctl.lab.linearizability.search;

import io.raftctl.lab.linearizability.Model;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Result;
import io.raftctl.lab.linearizability.Verdict;
import io.raftctl.lab.linearizability.Verdict.Attempt;
import io.raftctl.lab.linearizability.Verdict.Illegal;
import io.raftctl.lab.linearizability.Verdict.Linearizable;
import io.raftctl.lab.linearizability.Verdict.Resource;
import io.raftctl.lab.linearizability.Verdict.Unknown;
import io.raftctl.lab.linearizability.search.DepthFirstSearch.End;
import io.raftctl.lab.linearizability.search.DepthFirstSearch.Ended;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Searches for an order of the operations on one object that explains all answers. If there is
/// none, it finds the smallest prefix of the history that has none.
///
/// A prefix ends with a return. Operations that return later are open in it, since their answers
/// are not known yet. The first search finds the furthest return that an order reaches but cannot
/// include. All prefixes that end before it are legal. So the smallest illegal prefix ends at that
/// return or at a later one, and all longer prefixes are illegal too.
///
/// @param <S> the states of the object
public final class Search<S> {
  /// Each search for a smaller prefix takes at most this many times the steps of the first search,
  /// or [#PREFIX_STEPS_MIN] if that is more.
  private static final int PREFIX_EFFORT = 4;

  private static final long PREFIX_STEPS_MIN = 1 << 16;

  /// The step limit of the search for an illegal answer before an impossible one.
  private static final long EARLIER_STEPS_MAX = 1 << 18;

  private final Model<S> model;
  private final List<Operation> operations;
  private final long wordsMax;
  private final BooleanSupplier expired;

  /// @param operations on one object
  /// @param wordsMax the memory for visited states, in words of eight bytes
  /// @param expired whether the time is up; asked now and then
  public Search(
      Model<S> model, List<Operation> operations, long wordsMax, BooleanSupplier expired) {
    this.model = model;
    this.operations = operations;
    this.wordsMax = wordsMax;
    this.expired = expired;
  }

  /// Searches to the end, or gives up after `stepsMax` steps.
  public Verdict run(String key, long stepsMax) {
    Verdict exhausted = new Unknown(key, Resource.MEMORY); // Created while there is memory.
    try {
      return verdict(key, stepsMax);
    } catch (OutOfMemoryError e) {
      return exhausted;
    }
  }

  private Verdict verdict(String key, long stepsMax) {
    List<Operation> effective =
        operations.stream()
            .filter(it -> it.result() != Result.FAILED)
            .sorted(Comparator.comparingLong(Operation::call))
            .toList();
    OperationTimeline whole = new OperationTimeline(effective);
    Operation impossible = model.findImpossible(effective);
    if (impossible != null) {
      return illegal(key, whole.upTo(whole.endOf(impossible)));
    }
    Ended search = ended(whole, true, stepsMax);
    return switch (search.end()) {
      case FOUND -> new Linearizable();
      case NONE -> illegal(key, whole, search.furthestReturn(), search.steps());
      case OUT_OF_TIME -> new Unknown(key, Resource.TIME);
      case OUT_OF_MEMORY -> new Unknown(key, Resource.MEMORY);
    };
  }

  private Ended ended(OperationTimeline timeline, boolean lookahead, long stepsMax) {
    return new DepthFirstSearch<>(model, timeline, lookahead, wordsMax, expired).run(stepsMax);
  }

  /// Handles a prefix whose last answer is impossible. An earlier answer may be illegal too.
  private Illegal illegal(String key, OperationTimeline prefix) {
    int[] ends = prefix.returnsFrom(0);
    if (ends.length > 1) {
      OperationTimeline shorter = prefix.upTo(ends[ends.length - 2]);
      Ended search = ended(shorter, true, EARLIER_STEPS_MAX);
      if (search.end() == End.NONE) {
        return illegal(key, shorter, search.furthestReturn(), search.steps());
      }
    }
    return illegal(key, prefix, ends[ends.length - 1], EARLIER_STEPS_MAX);
  }

  private Illegal illegal(String key, OperationTimeline whole, int furthest, long steps) {
    OperationTimeline prefix = whole;
    try {
      prefix = smallestPrefix(whole, furthest, steps);
      return illegal(key, prefix, attempts(prefix, steps));
    } catch (OutOfMemoryError e) {
      return illegal(key, prefix, List.of()); // The verdict holds without attempts.
    }
  }

  /// The smallest illegal prefix that searches with a limited number of steps can find.
  private OperationTimeline smallestPrefix(OperationTimeline whole, int furthest, long steps) {
    int[] ends = whole.returnsFrom(furthest);
    int first = 0;
    int last = ends.length - 1;
    int stride = 0; // The smallest prefix usually ends at one of the first returns.
    while (first < last) {
      int next = first + Math.min(stride, (last - first) / 2);
      long stepsMax = Math.max(PREFIX_STEPS_MIN, PREFIX_EFFORT * steps);
      End end = ended(whole.upTo(ends[next]), true, stepsMax).end();
      if (end == End.FOUND) {
        first = next + 1;
        stride = Math.min(2 * stride + 1, ends.length);
      } else if (end == End.NONE) {
        last = next;
      } else {
        break;
      }
    }
    return whole.upTo(ends[last]);
  }

  /// Finds the longest orders that explain all their answers. With lookahead, the search would give
  /// up such orders early. The first pass finds the furthest return, and the second one the orders
  /// up to it.
  private List<Attempt> attempts(OperationTimeline prefix, long steps) {
    long stepsMax = Math.max(PREFIX_STEPS_MIN, steps);
    int furthest = ended(prefix, false, stepsMax).furthestReturn();
    return new DepthFirstSearch<>(model, prefix, false, wordsMax, expired)
        .attemptsAt(furthest, stepsMax);
  }

  private static Illegal illegal(String key, OperationTimeline prefix, List<Attempt> attempts) {
    int[] byCall = prefix.byCall();
    int[] places = new int[byCall.length];
    for (int place = 0; place < byCall.length; place++) {
      places[byCall[place]] = place;
    }
    return new Illegal(
        key,
        prefix.operations(byCall),
        places[prefix.lastReturning()],
        attempts.stream()
            .map(it -> new Attempt(it.order().stream().map(i -> places[i]).toList(), it.state()))
            .toList());
  }
}
