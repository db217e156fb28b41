package io.raftctl.lab.linearizability.search;

import io.raftctl.lab.linearizability.Model;
import io.raftctl.lab.linearizability.Verdict.Attempt;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Tries all orders depth first and remembers the visited configurations (Wing and Gong 1993, with
/// the memory of Lowe 2017).
///
/// A *configuration* is the set of operations in the order and the state after them. The next
/// operation may be any that was called before the first return that is still ahead. These rules
/// leave out orders that cannot matter:
/// - A read that the state explains goes next, without an alternative. Every valid order has this
///   read somewhere with the same answer, and remains valid if the read moves here.
/// - An operation with an unknown outcome may be left out of the order. So the search never adds
///   one if the same state follows without it; that is frequent after a put.
/// - A write that is overwritten before any read needs no place of its own ([OverwrittenWrites]).
/// - The search turns back if no later operation can explain one of the next answers ([DeadEnds]).
///
/// @param <S> the states of the object
final class DepthFirstSearch<S> {
  /// The reason why a search has ended.
  enum End {
    /// An order explains all answers.
    FOUND,

    /// No order does.
    NONE,
    OUT_OF_TIME,
    OUT_OF_MEMORY
  }

  /// The result of a search. It does not keep the search's memory.
  ///
  /// @param furthestReturn the latest return that the search has reached: some order has all
  ///   operations that returned before it, but not the operation that returns there
  /// @param steps each one extends the order or backtracks
  record Ended(End end, int furthestReturn, long steps) {}

  private static final int ATTEMPTS_MAX = 5;
  private static final int STEPS_BETWEEN_CHECKS = 1 << 10;

  /// The memory of a state with its number, apart from its content ([Model#bytes]).
  private static final int STATE_BYTES = 128;

  private final Model<S> model;
  private final BooleanSupplier expired;
  private final Order<S> order;
  private final ConfigurationSet visited;
  private final @Nullable DeadEnds<S> deadEnds;
  private final Map<S, Integer> stateNumbers = new HashMap<>();

  /// Orders that reach this return are collected as attempts; -1 collects none.
  private int attemptsAt = -1;

  private final Set<S> attemptStates = new HashSet<>();
  private final List<Attempt> attempts = new ArrayList<>();
  private int furthestReturn = -1;
  private long steps;

  /// @param lookahead whether to turn back at [DeadEnds]
  DepthFirstSearch(
      Model<S> model,
      OperationTimeline timeline,
      boolean lookahead,
      long wordsMax,
      BooleanSupplier expired) {
    this.model = model;
    this.deadEnds = lookahead ? new DeadEnds<>(model, timeline) : null;
    this.expired = expired;
    this.order = new Order<>(model, timeline);
    this.visited = new ConfigurationSet(wordsMax);
  }

  /// Searches to the end, or for at most `stepsMax` steps. Call it once.
  Ended run(long stepsMax) {
    return new Ended(search(stepsMax), furthestReturn, steps);
  }

  private End search(long stepsMax) {
    enter();
    for (; !order.isComplete(); steps++) {
      if (steps == stepsMax || (steps % STEPS_BETWEEN_CHECKS == 0 && expired.getAsBoolean())) {
        return End.OUT_OF_TIME;
      }
      if (visited.isFull()) {
        return End.OUT_OF_MEMORY;
      }
      if (attempts.size() == ATTEMPTS_MAX || (!advance() && !order.backtrack())) {
        return End.NONE;
      }
    }
    return End.FOUND;
  }

  /// Orders up to a return that end in different states. Call it instead of [#run].
  List<Attempt> attemptsAt(int end, long stepsMax) {
    attemptsAt = end;
    run(stepsMax);
    return attempts;
  }

  /// Adds the next candidate that leads to a new configuration.
  private boolean advance() {
    while (order.tryNext()) {
      if (enter()) {
        return true;
      }
      order.backtrack();
    }
    return false;
  }

  /// @return whether the search should continue from this configuration
  private boolean enter() {
    order.takeReads();
    if (order.isComplete()) {
      return true;
    }
    int next = order.nextReturn();
    furthestReturn = Math.max(furthestReturn, next);
    if (next == attemptsAt && attempts.size() < ATTEMPTS_MAX && attemptStates.add(order.state())) {
      attempts.add(new Attempt(order.numbers(), model.describe(order.state())));
    }
    if (order.isIdle() && !order.hasNext()) {
      return false;
    }
    Integer known = stateNumbers.putIfAbsent(order.state(), stateNumbers.size());
    if (known == null) {
      visited.reserve((STATE_BYTES + model.bytes(order.state())) / Long.BYTES);
    }
    int length = order.describe(known == null ? stateNumbers.size() - 1 : known);
    return visited.add(order.words(), length) && (deadEnds == null || !deadEnds.isDeadEnd(order));
  }
}
