package io.raftctl.lab.simulation.observers;

import io.raftctl.lab.linearizability.History.FaultPeriod;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Operation.Result;
import io.raftctl.lab.linearizability.Value;
import io.raftctl.lab.linearizability.format.HistoryLines;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The requests of one world's clients and their answers, for a checker that knows nothing of this
/// world (docs/test/histories.md).
///
/// A write is one operation from its first attempt on, however often its client repeats it, because
/// its session ensures that it happens once. Reads that may return old data are not included.
public final class ClientHistory {
  /// One operation of a client.
  public static final class Call {
    private final long number;
    private final long client;
    private final String function;
    private final String key;
    private final @Nullable Object in;
    private final long micros;
    private Result result = Result.UNKNOWN;
    private @Nullable Object out;
    private long endMicros;

    private Call(
        long number, long client, String function, String key, @Nullable Object in, long micros) {
      this.number = number;
      this.client = client;
      this.function = function;
      this.key = key;
      this.in = in;
      this.micros = micros;
    }

    /// The name of the client in the trace.
    public String who() {
      return "client " + client;
    }

    /// Identifies the operation in this history.
    public long number() {
      return number;
    }

    /// The operation as a command of the store.
    public String command() {
      return function + " " + key + (in == null ? "" : " " + in);
    }

    /// The operation has happened.
    ///
    /// @param answer null if there was no value
    public void done(@Nullable Object answer, long nowMicros) {
      end(Result.DONE, nowMicros);
      out = answer;
    }

    /// The operation has not happened and never will.
    public void nothing(long nowMicros) {
      end(Result.FAILED, nowMicros);
    }

    private void end(Result how, long nowMicros) {
      if (result != Result.UNKNOWN) {
        throw new AssertionError(this + " ends twice");
      }
      result = how;
      endMicros = nowMicros;
    }

    private Operation operation(String keyPrefix, long startMicros) {
      Value answer = out == null ? Value.NIL : Value.of(String.valueOf(out));
      return new Operation(
          Long.toString(client),
          Function.valueOf(function.toUpperCase(Locale.ROOT)),
          keyPrefix + key,
          in == null ? Value.ABSENT : Value.of(String.valueOf(in)),
          result == Result.DONE ? answer : Value.ABSENT,
          1_000 * (startMicros + micros),
          result == Result.UNKNOWN ? Operation.OPEN : 1_000 * (startMicros + endMicros),
          result);
    }

    @Override
    public String toString() {
      String what = command();
      return switch (result) {
        case UNKNOWN -> "sends " + what;
        case DONE -> "gets the reply to " + what + (out == null ? "" : ": " + out);
        case REFUSED, FAILED -> "gets the answer that " + what + " was not done";
      };
    }
  }

  private final List<Call> calls = new ArrayList<>();
  private final List<FaultPeriod> faults = new ArrayList<>(); // In microseconds.
  private long lastNumber;

  /// Takes a new number for a request, even if this history does not record the request.
  public long nextNumber() {
    return ++lastNumber;
  }

  /// Records a request of a client.
  ///
  /// @param function the name of the operation in histories
  /// @param in the argument, or null
  public Call call(long client, String function, String key, @Nullable Object in, long nowMicros) {
    Call call = new Call(nextNumber(), client, function, key, in, nowMicros);
    calls.add(call);
    return call;
  }

  /// Records the beginning of a fault.
  ///
  /// @return takes the time of its end
  public LongConsumer beginFault(String what, long nowMicros) {
    int place = faults.size();
    faults.add(new FaultPeriod(what, nowMicros, Operation.OPEN));
    return endMicros -> faults.set(place, new FaultPeriod(what, nowMicros, endMicros));
  }

  /// The history: one line for each operation, in the order of their calls, then one for each
  /// fault. A fault that has not ended lasts until the end of the world.
  ///
  /// @param keyPrefix a prefix that distinguishes the keys of this world from those of others
  /// @param startMicros the start of this world by the history's clock
  /// @param endMicros its end by the same clock
  public List<String> lines(String keyPrefix, long startMicros, long endMicros) {
    List<String> lines = new ArrayList<>();
    calls.forEach(call -> lines.add(HistoryLines.line(call.operation(keyPrefix, startMicros))));
    for (FaultPeriod fault : faults) {
      long begin = startMicros + fault.begin();
      long end = fault.end() == Operation.OPEN ? endMicros : startMicros + fault.end();
      lines.add(HistoryLines.line(new FaultPeriod(fault.what(), 1_000 * begin, 1_000 * end)));
    }
    return lines;
  }
}
