package io.raftctl.lab.linearizability.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.History.FaultPeriod;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Operation.Result;
import io.raftctl.lab.linearizability.Value;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Histories are read back as they were written.
class HistoryLinesTest {
  private static final Value ONE = Value.of("1");

  private static Operation operation(
      Function function, Value in, Value out, long call, long end, Result result) {
    return new Operation("7", function, "a \"key\"", in, out, call, end, result);
  }

  @Test
  void everyOperationIsReadBack() throws Exception {
    Value pair = Value.of(List.of(ONE, Value.NIL));
    List<Operation> operations =
        List.of(
            operation(Function.PUT, ONE, Value.ABSENT, 1, 2, Result.DONE),
            operation(
                Function.PUT, Value.of("2\n"), Value.ABSENT, 2, Operation.OPEN, Result.UNKNOWN),
            operation(Function.GET, Value.ABSENT, Value.NIL, 3, 4, Result.DONE),
            new Operation(
                "7", Function.GET, "list", Value.ABSENT, Value.of(List.of(ONE)), 4, 5, Result.DONE),
            operation(Function.GET, Value.ABSENT, Value.ABSENT, 5, 6, Result.FAILED),
            operation(Function.CAS, pair, Value.of("9"), 6, 7, Result.REFUSED),
            operation(Function.CAS, pair, Value.NIL, 6, 7, Result.REFUSED),
            operation(Function.CAS, pair, Value.ABSENT, 7, 8, Result.DONE),
            operation(Function.APPEND, ONE, Value.ABSENT, 8, 9, Result.DONE),
            operation(Function.INCR, ONE, Value.of("3"), 9, 10, Result.DONE),
            operation(Function.LOCK, Value.ABSENT, Value.ABSENT, 10, 11, Result.FAILED),
            operation(Function.LOCK, Value.ABSENT, Value.of("3"), 11, 12, Result.REFUSED),
            operation(Function.UNLOCK, Value.ABSENT, Value.of(""), 12, 13, Result.REFUSED),
            operation(Function.UNLOCK, Value.ABSENT, Value.ABSENT, 13, 14, Result.DONE));
    List<FaultPeriod> faults =
        List.of(new FaultPeriod("kill 1", 3, 9), new FaultPeriod("cut", 5, Operation.OPEN));
    String text =
        Stream.concat(
                operations.stream().map(HistoryLines::line),
                faults.stream().map(HistoryLines::line))
            .collect(Collectors.joining("\n"));
    History read = HistoryFormat.RAFTCTL.read(text);
    assertThat(read.operations()).isEqualTo(operations);
    assertThat(read.faults()).isEqualTo(faults);
    assertThat(HistoryFormat.of(text)).isEqualTo(HistoryFormat.RAFTCTL);
  }

  @Test
  void lineHasTheDocumentedFields() {
    assertThat(HistoryLines.line(operation(Function.PUT, ONE, Value.ABSENT, 1, 2, Result.DONE)))
        .isEqualTo(
            "{\"client\":7,\"f\":\"put\",\"key\":\"a \\\"key\\\"\",\"in\":\"1\",\"call\":1,"
                + "\"return\":2}");
    assertThat(
            HistoryLines.line(
                operation(Function.LOCK, Value.ABSENT, Value.ABSENT, 1, 2, Result.FAILED)))
        .endsWith("\"return\":2,\"ok\":false}");
  }
}
