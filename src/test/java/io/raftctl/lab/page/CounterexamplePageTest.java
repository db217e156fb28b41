package io.raftctl.lab.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParserException;
import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.History.FaultPeriod;
import io.raftctl.lab.linearizability.History.TimeUnit;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Operation.Result;
import io.raftctl.lab.linearizability.Value;
import io.raftctl.lab.linearizability.Verdict.Attempt;
import io.raftctl.lab.linearizability.Verdict.Illegal;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class CounterexamplePageTest {
  @Test
  void pageHasTheOperationsAndFaultsOfTheHistory() throws JsonParserException {
    Operation read =
        new Operation(
            "</script><b>",
            Function.GET,
            "k",
            Value.ABSENT,
            Value.of("9"),
            1,
            Operation.OPEN - 1,
            Result.DONE);
    History history =
        new History(List.of(read), List.of(new FaultPeriod("kill 2", 0, 3)), TimeUnit.NANOS);
    Illegal illegal = new Illegal("k", List.of(read), 0, List.of(new Attempt(List.of(), "nil")));
    String page = CounterexamplePage.of("some.jsonl", history, illegal, "no value");

    JsonObject data = DataPageTest.data(page);
    assertThat(data.getArray("operations").getObject(0))
        .containsEntry("client", "</script><b>")
        .containsEntry("text", "get k -> 9");
    assertThat(data.getArray("faults").getObject(0)).containsEntry("what", "kill 2");
    assertThat(data.getString("reason")).isEqualTo("no value");
    for (TimeUnit unit : TimeUnit.values()) {
      assertThat(page).contains(unit.name().toLowerCase(Locale.ROOT) + ": value => ");
    }
  }
}
