package io.raftctl.lab.linearizability.model;

import io.raftctl.lab.linearizability.Model;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Operation.Result;
import io.raftctl.lab.linearizability.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A first-in, first-out queue with `enqueue`, and `dequeue`, which answers nil if the queue is
/// empty. A queue never contains nil.
final class Queue implements Model<List<Value>> {
  @Override
  public List<Value> initial() {
    return List.of();
  }

  @Override
  public @Nullable List<Value> step(List<Value> state, Operation operation) {
    return switch (operation.function()) {
      case ENQUEUE -> {
        List<Value> longer = new ArrayList<>(state);
        longer.add(operation.in());
        yield List.copyOf(longer);
      }
      case DEQUEUE -> {
        Value first = state.isEmpty() ? Value.NIL : state.getFirst();
        boolean explained = operation.out().isAbsent() || operation.out().equals(first);
        yield explained ? state.isEmpty() ? state : state.subList(1, state.size()) : null;
      }
      case GET, PUT, CAS, APPEND, INCR, LOCK, UNLOCK -> null;
    };
  }

  @Override
  public boolean isRead(Operation operation) {
    return operation.function() == Function.DEQUEUE && operation.out().isNil();
  }

  @Override
  public boolean needsState(Operation operation) {
    return operation.function() == Function.DEQUEUE && !operation.out().isAbsent();
  }

  /// All values before the wanted one must be removed first. If the queue does not contain the
  /// wanted one, it must be added.
  @Override
  public List<Predicate<Operation>> needs(List<Value> state, Operation later) {
    Value wanted = later.out();
    int place = state.indexOf(wanted);
    List<Predicate<Operation>> needs = new ArrayList<>();
    for (Value before : place < 0 ? state : state.subList(0, place)) {
      needs.add(it -> takes(it, before));
    }
    if (place < 0 && !wanted.isNil()) {
      needs.add(it -> it.function() == Function.ENQUEUE && it.in().equals(wanted));
    }
    return needs;
  }

  private static boolean takes(Operation operation, Value value) {
    return operation.function() == Function.DEQUEUE
        && (operation.out().isAbsent() || operation.out().equals(value));
  }

  /// Finds a value that leaves the queue more often than it was added, or after a value that was
  /// added later (Henzinger, Sezgin and Vafeiadis 2013). A search would have to try all orders of
  /// concurrent enqueues to find it.
  @Override
  public @Nullable Operation findImpossible(List<Operation> operations) {
    Map<Value, List<Operation>> enqueued =
        operations.stream()
            .filter(it -> it.function() == Function.ENQUEUE)
            .collect(Collectors.groupingBy(Operation::in));
    List<Operation> dequeues =
        operations.stream()
            .filter(it -> it.function() == Function.DEQUEUE && it.result() == Result.DONE)
            .filter(it -> !it.out().isAbsent() && !it.out().isNil())
            .sorted(Comparator.comparingLong(Operation::end))
            .toList();
    Map<Value, Integer> taken = new HashMap<>();
    // Maps the end of a dequeue to the latest call of an enqueue whose value was removed by then.
    NavigableMap<Long, Long> latest = new TreeMap<>();
    for (Operation dequeue : dequeues) {
      List<Operation> sources = enqueued.getOrDefault(dequeue.out(), List.of());
      int times = taken.merge(dequeue.out(), 1, Integer::sum);
      if (sources.stream().filter(it -> it.call() <= dequeue.end()).count() < times) {
        return dequeue;
      }
      if (sources.size() == 1) {
        Operation source = sources.getFirst();
        Map.Entry<Long, Long> before = latest.lowerEntry(dequeue.call());
        if (before != null && before.getValue() > source.end()) {
          return dequeue;
        }
        long last = latest.isEmpty() ? Long.MIN_VALUE : latest.lastEntry().getValue();
        latest.put(dequeue.end(), Math.max(last, source.call()));
      }
    }
    return null;
  }

  @Override
  public Value item(Operation operation) {
    return operation.function() == Function.ENQUEUE ? operation.in() : operation.out();
  }

  /// Each `enqueue` makes a new list of references.
  @Override
  public long bytes(List<Value> state) {
    return 4L * state.size();
  }
}
