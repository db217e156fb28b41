package io.raftctl.lab.linearizability.search;

import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Result;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The operations on one object, with their calls and returns numbered in the order of time. If a
/// call and a return have the same time, the call comes first: the operations may have overlapped.
final class OperationTimeline {
  /// The return of an open operation.
  static final int NEVER = Integer.MAX_VALUE;

  private record CallOrReturn(long moment, boolean returns, int operation) {}

  /// The answered operations in the order of their calls, then the open ones in the same order.
  private final List<Operation> operations;

  private final int answered;
  private final int[] calls;
  private final int[] returns;

  /// @param given the operations in the order of their calls
  OperationTimeline(List<Operation> given) {
    List<Operation> done = given.stream().filter(it -> it.result() != Result.UNKNOWN).toList();
    List<Operation> open = given.stream().filter(it -> it.result() == Result.UNKNOWN).toList();
    operations = Stream.concat(done.stream(), open.stream()).toList();
    answered = done.size();
    calls = new int[operations.size()];
    returns = new int[operations.size()];
    List<CallOrReturn> events = new ArrayList<>();
    for (int i = 0; i < operations.size(); i++) {
      returns[i] = NEVER;
      events.add(new CallOrReturn(operations.get(i).call(), false, i));
      if (i < answered) {
        events.add(new CallOrReturn(operations.get(i).end(), true, i));
      }
    }
    events.sort(
        Comparator.comparingLong(CallOrReturn::moment)
            .thenComparing(CallOrReturn::returns)
            .thenComparingInt(CallOrReturn::operation));
    for (int number = 0; number < events.size(); number++) {
      CallOrReturn event = events.get(number);
      (event.returns ? returns : calls)[event.operation] = number;
    }
  }

  int size() {
    return operations.size();
  }

  /// The number of answered operations, which come first.
  int answered() {
    return answered;
  }

  Operation operation(int number) {
    return operations.get(number);
  }

  int call(int number) {
    return calls[number];
  }

  int end(int number) {
    return returns[number];
  }

  /// The return of the last operation that is equal to this one.
  int endOf(Operation operation) {
    return returns[operations.lastIndexOf(operation)];
  }

  /// The operation that returns last.
  int lastReturning() {
    return IntStream.range(0, answered)
        .reduce((a, b) -> returns[a] > returns[b] ? a : b)
        .orElseThrow();
  }

  /// All returns from this one on, in their order.
  int[] returnsFrom(int first) {
    return IntStream.range(0, answered)
        .map(i -> returns[i])
        .filter(it -> it >= first)
        .sorted()
        .toArray();
  }

  /// The prefix that ends with a return: all operations that were called before it. Those that
  /// return later are open.
  OperationTimeline upTo(int event) {
    return new OperationTimeline(
        Arrays.stream(byCall())
            .filter(i -> calls[i] < event)
            .mapToObj(i -> returns[i] <= event ? operations.get(i) : operations.get(i).open())
            .toList());
  }

  /// The numbers of the operations, in the order of their calls.
  int[] byCall() {
    return IntStream.range(0, size())
        .boxed()
        .sorted(Comparator.comparingInt(i -> calls[i]))
        .mapToInt(Integer::intValue)
        .toArray();
  }

  List<Operation> operations(int[] numbers) {
    return Arrays.stream(numbers).mapToObj(operations::get).toList();
  }
}
