package io.raftctl.lab.linearizability;

import java.util.List;

/// The operations of some clients, and the faults that were injected meanwhile.
///
/// @param operations ordered by start time
/// @param faults ordered by start time
/// @param timeUnit the unit of all times of operations and faults
public record History(List<Operation> operations, List<FaultPeriod> faults, TimeUnit timeUnit) {
  /// A fault that lasted for a while.
  ///
  /// @param end [Operation#OPEN] if it is unknown
  public record FaultPeriod(String what, long begin, long end) {}

  /// The unit of a history's times.
  public enum TimeUnit {
    NANOS,
    LINES,

    /// Times are the sequence numbers of the EDN maps, because a line can hold several.
    MAPS
  }

  public History {
    operations = List.copyOf(operations);
    faults = List.copyOf(faults);
  }

  /// Whether times in milliseconds, with three decimals, would not show how long an operation took.
  public boolean needsNanos() {
    return timeUnit == TimeUnit.NANOS
        && operations.stream()
            .filter(it -> it.end() != Operation.OPEN && it.end() - it.call() < 1000)
            .anyMatch(it -> it.call() % 1000 != 0 || it.end() % 1000 != 0);
  }
}
