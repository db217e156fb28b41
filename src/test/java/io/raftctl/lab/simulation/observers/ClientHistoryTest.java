package io.raftctl.lab.simulation.observers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Operation.Result;
import io.raftctl.lab.linearizability.Value;
import io.raftctl.lab.linearizability.format.HistoryException;
import io.raftctl.lab.linearizability.format.HistoryFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The recorded history of simulated clients.
class ClientHistoryTest {
  private final ClientHistory history = new ClientHistory();

  private List<Operation> read(String keyPrefix, long startMicros) throws HistoryException {
    String text = String.join("\n", history.lines(keyPrefix, startMicros, startMicros + 1_000));
    return HistoryFormat.of(text).read(text).operations();
  }

  @Test
  void eachOperationHasTheResultOfItsClient() throws HistoryException {
    ClientHistory.Call put = history.call(1, "put", "k0", "5/1", 10);
    ClientHistory.Call get = history.call(2, "get", "k0", null, 12);
    ClientHistory.Call incr = history.call(3, "incr", "c3", 1, 13);
    ClientHistory.Call refused = history.call(4, "put", "k1", "x", 14);
    history.call(5, "put", "k1", "y", 15);
    get.done(null, 18);
    put.done("OK", 20);
    incr.done(7L, 21);
    refused.nothing(22);

    assertThat(read("", 0))
        .containsExactly(
            operation("1", Function.PUT, "k0", "5/1", Value.ABSENT, 10_000, 20_000, Result.DONE),
            operation("2", Function.GET, "k0", null, Value.NIL, 12_000, 18_000, Result.DONE),
            operation("3", Function.INCR, "c3", "1", Value.of("7"), 13_000, 21_000, Result.DONE),
            operation("4", Function.PUT, "k1", "x", Value.ABSENT, 14_000, 22_000, Result.FAILED),
            operation(
                "5",
                Function.PUT,
                "k1",
                "y",
                Value.ABSENT,
                15_000,
                Operation.OPEN,
                Result.UNKNOWN));
  }

  private static Operation operation(
      String client,
      Function function,
      String key,
      String in,
      Value out,
      long call,
      long end,
      Result result) {
    return new Operation(
        client, function, key, in == null ? Value.ABSENT : Value.of(in), out, call, end, result);
  }

  @Test
  void worldsAreDistinguishedByKeysAndTimes() throws HistoryException {
    history.call(1, "put", "k0", "a", 10).done("OK", 11);

    Operation only = read("17/", 1_000_000).getFirst();
    assertThat(only.key()).isEqualTo("17/k0");
    assertThat(only.call()).isEqualTo(1_000_010_000);
    assertThat(only.end()).isEqualTo(1_000_011_000);
  }

  @Test
  void faultHasAStartAndAnEnd() throws HistoryException {
    history.beginFault("cut [1] | [2, 3]", 10).accept(20);
    history.beginFault("node 3 is down", 15);

    String text = String.join("\n", history.lines("", 1_000, 1_050));
    assertThat(HistoryFormat.of(text).read(text).faults())
        .containsExactly(
            new History.FaultPeriod("cut [1] | [2, 3]", 1_010_000, 1_020_000),
            new History.FaultPeriod("node 3 is down", 1_015_000, 1_050_000));
  }

  @Test
  void eachOperationEndsOnce() {
    ClientHistory.Call call = history.call(1, "put", "k0", "a", 10);
    call.nothing(11);
    assertThatThrownBy(() -> call.done("OK", 12)).isInstanceOf(AssertionError.class);
  }
}
