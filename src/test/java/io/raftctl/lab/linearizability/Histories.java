package io.raftctl.lab.linearizability;

import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Operation.Result;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Generates histories.
public final class Histories {
  private static final List<String> CLIENTS = List.of("a", "b", "c");

  private Histories() {}

  /// Few operations at random times with random answers. There are few values, so that many
  /// histories are linearizable by chance. Half of the histories have four values instead of two,
  /// so that more writes are unique.
  public static List<Operation> small(RandomGenerator random, List<Function> functions, int size) {
    int values = random.nextBoolean() ? 2 : 4;
    List<Operation> operations = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      Function function = functions.get(random.nextInt(functions.size()));
      long call = random.nextInt(3 * size);
      Result result = result(random, function);
      operations.add(
          new Operation(
              CLIENTS.get(random.nextInt(3)),
              function,
              "",
              in(random, function, values),
              result == Result.DONE ? out(random, function, values) : Value.ABSENT,
              call,
              result == Result.UNKNOWN ? Operation.OPEN : call + 1 + random.nextInt(2 * size),
              result));
    }
    operations.sort(Comparator.comparingLong(Operation::call));
    return operations;
  }

  /// Concurrent writes of unique values to a register, and reads. At most one read has a random
  /// answer; all others are correct.
  static List<Operation> crowded(RandomGenerator random, int size) {
    List<Operation> operations = new ArrayList<>();
    int wrong = random.nextInt(size);
    Value state = Value.NIL;
    for (int i = 0; i < size; i++) {
      boolean writes = random.nextInt(5) < 3;
      state = writes ? Value.of(Integer.toString(i)) : state;
      Value seen = i == wrong ? Value.of(Integer.toString(random.nextInt(size))) : state;
      operations.add(
          new Operation(
              Integer.toString(i),
              writes ? Function.PUT : Function.GET,
              "",
              writes ? state : Value.ABSENT,
              writes ? Value.ABSENT : seen,
              10L * i - random.nextInt(random.nextBoolean() ? 50 : 5),
              10L * i + 1 + random.nextInt(random.nextBoolean() ? 50 : 5),
              Result.DONE));
    }
    operations.sort(Comparator.comparingLong(Operation::call));
    return operations;
  }

  /// The same operations, but each completed read returns a list with up to three elements.
  public static List<Operation> withLists(RandomGenerator random, List<Operation> operations) {
    return operations.stream()
        .map(it ->
            it.function() == Function.GET && it.result() == Result.DONE ? list(random, it) : it)
        .toList();
  }

  private static Operation list(RandomGenerator random, Operation get) {
    Value elements =
        Value.of(Stream.generate(() -> any(random, 2)).limit(random.nextInt(4)).toList());
    return new Operation(
        get.client(),
        get.function(),
        get.key(),
        get.in(),
        elements,
        get.call(),
        get.end(),
        get.result());
  }

  private static Result result(RandomGenerator random, Function function) {
    boolean refuses =
        function == Function.CAS || function == Function.LOCK || function == Function.UNLOCK;
    return switch (random.nextInt(8)) {
      case 0 -> Result.UNKNOWN;
      case 1 -> Result.FAILED;
      case 2, 3 -> refuses ? Result.REFUSED : Result.DONE;
      default -> Result.DONE;
    };
  }

  private static Value in(RandomGenerator random, Function function, int values) {
    return switch (function) {
      case PUT, APPEND, ENQUEUE -> any(random, values);
      case CAS -> Value.of(List.of(any(random, values), any(random, values)));
      case GET, INCR, LOCK, UNLOCK, DEQUEUE -> Value.ABSENT;
    };
  }

  private static Value out(RandomGenerator random, Function function, int values) {
    return switch (function) {
      case GET, DEQUEUE -> random.nextInt(4) == 0 ? Value.NIL : any(random, values);
      case INCR -> Value.of(Integer.toString(1 + random.nextInt(3)));
      case PUT, APPEND, CAS, ENQUEUE, LOCK, UNLOCK -> Value.ABSENT;
    };
  }

  private static Value any(RandomGenerator random, int values) {
    return Value.of(Integer.toString(1 + random.nextInt(values)));
  }

  /// The history of correct registers with random operations, some with unknown outcomes.
  public static List<Operation> correct(RandomGenerator random, int size, int clients) {
    record Use(long at, Operation operation) {}
    long[] free = new long[clients];
    String[] names = new String[clients];
    Arrays.setAll(names, Integer::toString);
    List<Function> used = List.of(Function.GET, Function.PUT, Function.CAS);
    List<Use> uses = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      int client = i % clients;
      long call = free[client] + random.nextInt(100);
      long at = call + random.nextInt(300);
      long end = at + 1 + random.nextInt(300);
      boolean lost = random.nextInt(100) == 0;
      Function function = used.get(random.nextInt(used.size()));
      uses.add(
          new Use(
              at,
              new Operation(
                  names[client],
                  function,
                  "k" + random.nextInt(3),
                  in(random, function, 2),
                  Value.ABSENT,
                  call,
                  lost ? Operation.OPEN : end,
                  lost ? Result.UNKNOWN : Result.DONE)));
      names[client] = lost ? names[client] + "'" : names[client];
      free[client] = end + 1;
    }
    uses.sort(Comparator.comparingLong(Use::at));
    Value[] values = {Value.NIL, Value.NIL, Value.NIL};
    List<Operation> operations = new ArrayList<>();
    for (Use use : uses) {
      Operation it = use.operation;
      int key = it.key().charAt(1) - '0';
      boolean happens = it.result() == Result.DONE || random.nextBoolean();
      boolean fits =
          it.function() != Function.CAS || it.in().items().getFirst().equals(values[key]);
      Result result = it.result() == Result.DONE && !fits ? Result.REFUSED : it.result();
      Value out =
          it.function() == Function.GET && result == Result.DONE ? values[key] : Value.ABSENT;
      if (happens && fits && it.function() != Function.GET) {
        values[key] = it.function() == Function.CAS ? it.in().items().getLast() : it.in();
      }
      operations.add(
          new Operation(
              it.client(), it.function(), it.key(), it.in(), out, it.call(), it.end(), result));
    }
    operations.sort(Comparator.comparingLong(Operation::call));
    return operations;
  }
}
