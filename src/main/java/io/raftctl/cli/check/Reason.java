package io.raftctl.cli.check;

import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.History.TimeUnit;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Value;
import io.raftctl.lab.linearizability.Verdict.Illegal;
import io.raftctl.lab.linearizability.model.Models;
import java.util.List;
import java.util.regex.Pattern;

/// Finds a likely cause of an answer that no order explains. Often the history lacks a fact that
/// the user knows, such as a register's first value.
final class Reason {
  private static final Pattern PLAIN = Pattern.compile("[\\w.:/+][\\w.:/+-]*");

  private Reason() {}

  /// @return empty if no cause is known
  static String of(History history, Models model, Illegal illegal) {
    Operation operation = illegal.unexplained();
    Value seen = operation.shownValue();
    boolean byJepsen = history.timeUnit() != TimeUnit.NANOS;
    if (byJepsen && operation.function() == Function.UNLOCK) {
      return "only the client that holds a lock may release it; Knossos lets any process do so";
    }
    if (seen.isAbsent()) {
      return "";
    }
    if (seen.isNil()) {
      return byJepsen
          ? "a read of nil means that there was no value; if the answer is unknown, give the read"
              + " the type :info"
          : "";
    }
    List<Operation> others =
        history.operations().stream().filter(it -> it.key().equals(operation.key())).toList();
    if (others.stream().anyMatch(it -> mayWrite(it, seen))) {
      return "";
    }
    boolean mayBeInitial = model.hasInitialValue() && !seen.isList();
    return "no operation writes "
        + seen
        + (mayBeInitial ? "; if the register held it before the history, " + advice(seen) : "");
  }

  /// Says how to give a register its first value.
  private static String advice(Value first) {
    return CheckCommand.meansNoValue(first.toString())
        ? "begin the history with a write of this text"
        : "add --initial" + (isPlain(first) ? " " : "=") + word(first);
  }

  private static boolean mayWrite(Operation operation, Value value) {
    return switch (operation.function()) {
      case PUT -> operation.in().equals(value);
      case CAS ->
          operation.in().items().size() == 2 && operation.in().items().getLast().equals(value);
      case APPEND, INCR -> true;
      case GET, LOCK, UNLOCK, ENQUEUE, DEQUEUE -> false;
    };
  }

  private static boolean isPlain(Value value) {
    return PLAIN.matcher(value.toString()).matches();
  }

  /// The value as a word of a shell.
  private static String word(Value value) {
    return isPlain(value) ? value.toString() : "'" + value.toString().replace("'", "'\\''") + "'";
  }
}
