package io.raftctl.lab.linearizability.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.Named;
import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.History.FaultPeriod;
import io.raftctl.lab.linearizability.Operation;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryFormatTest {
  @Test
  void raftctlLinesAreRead() throws Exception {
    History history =
        HistoryFormat.RAFTCTL.read(
            """
            {"client":2,"f":"get","key":"x","out":1,"call":15,"return":30}

            {"client":1,"f":"put","key":"x","in":1,"call":10,"return":20,"ok":true}
            {"client":1,"f":"cas","key":"x","in":[1,2],"call":40,"return":null}
            {"client":3,"f":"cas","key":"x","in":[7,8],"out":"1","call":41,"return":42,"ok":false}
            {"client":3,"f":"cas","key":"x","in":[7,8],"out":null,"call":43,"return":44,"ok":false}
            {"client":3,"f":"cas","key":"x","in":[7,8],"call":44,"return":45,"ok":false}
            {"client":4,"f":"incr","key":"n","out":5,"call":45,"return":46}
            {"client":4,"f":"get","key":"l","out":[1,"2"],"call":47,"return":48}
            {"client":4,"f":"get","key":"none","out":null,"call":49,"return":50}
            {"fault":"kill 1","begin":12,"end":18}
            """);
    assertThat(history.operations().stream().map(Operation::toString))
        .containsExactly(
            "put x 1",
            "get x -> 1",
            "cas x [1, 2] -> ?",
            "cas x [7, 8] -> refused, found 1",
            "cas x [7, 8] -> refused, found nil",
            "cas x [7, 8] -> nothing done",
            "incr n -> 5",
            "get l -> [1, 2]",
            "get none -> nil");
    assertThat(history.operations().get(2).end()).isEqualTo(Operation.OPEN);
    assertThat(history.faults()).containsExactly(new FaultPeriod("kill 1", 12, 18));
  }

  @Test
  void jepsenMapsAreRead() throws Exception {
    String maps =
        """
        {:process 0, :type :invoke, :f :write, :value 3}
        {:process 1, :type :invoke, :f :read, :value nil}
        {:process :nemesis, :type :info, :f :start-partition, :value nil}
        {:process 0, :type :info, :f :write, :value 3, :error :timeout}
        {:process 1, :type :ok, :f :read, :value 3}
        {:process :nemesis, :type :info, :f :stop-partition, :value nil}
        {:process 2, :type :invoke, :f :cas, :value [3 4]}
        {:process 2, :type :fail, :f :cas, :value [3 4]}
        {:process 3, :type :invoke, :f :read, :value nil}
        """;
    for (HistoryFormat format : List.of(HistoryFormat.JEPSEN_EDN, HistoryFormat.KNOSSOS)) {
      String text = format == HistoryFormat.KNOSSOS ? "[" + maps + "]" : maps;
      assertThat(HistoryFormat.of(text)).isEqualTo(format);
      History history = format.read(text);
      assertThat(history.operations().stream().map(it -> it.client() + ": " + it))
          .containsExactly(
              "0: put 3 -> ?", "1: get -> 3", "2: cas [3, 4] -> nothing done", "3: get -> ?");
      assertThat(history.faults()).containsExactly(new FaultPeriod("start-partition", 3, 6));
    }
  }

  @Test
  void keysAreReadFromMapsAndValues() throws Exception {
    History own =
        HistoryFormat.JEPSEN_EDN.read(
            """
            {:process 0, :type :invoke, :f :append, :key "a", :value "x"}
            {:process 0, :type :ok, :f :append, :key "a", :value "x"}
            """);
    assertThat(own.operations().getFirst()).hasToString("append a x");
    History independent =
        HistoryFormat.JEPSEN_EDN.read(
            """
            {:process 0, :type :invoke, :f :read, :value [9 nil]}
            {:process 0, :type :ok, :f :read, :value [9 1]}
            {:process 0, :type :invoke, :f :cas, :value [9 [1 2]]}
            {:process 0, :type :ok, :f :cas, :value [9 [1 2]]}
            """);
    assertThat(independent.operations().stream().map(Operation::toString))
        .containsExactly("get 9 -> 1", "cas 9 [1, 2]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "raftctl        | {'f':'put'                        | line 1: not a JSON object",
        "raftctl        | {                                 | a JSON object spans several",
        "raftctl        | [ {'f':'get','call':1}]           | write one object per line",
        "raftctl        | {'f':'jump','call':1}         | unknown f 'jump'; the",
        "raftctl        | {'f':'get'}                       | call is missing; give it",
        "raftctl        | {'f':'get','call':'x'}    | call must be a whole number of",
        "raftctl        | {'f':'get','call':9,'return':8} | return 8 is before call 9",
        "raftctl        | {'f':'cas','call':1,'in':[1]}   | the in of a cas must be [",
        "raftctl        | {'f':'enqueue','call':1,'in':null} | line 1: an enqueue of null",
        "raftctl        | {'f':'enqueue','call':1}          | write a string, such as",
        "jepsen-edn     | {:process 1, :type :invoke, :f :enqueue, :value nil} | line 1: an"
            + " enqueue of null",
        "jepsen-edn     | {:process 1 :type                         | not EDN",
        "jepsen-edn     | {:process 1, :type :ok, :f :read}         | completes an operation"
            + " that",
        "jepsen-edn     | {:process 1, :type :go, :f :read}         | unknown :type :go; it"
            + " must be :invoke",
        "jepsen-edn     | {:process 1, :type :invoke, :f :cas, :value 3} | the :value of a cas",
        "knossos        | [1 2]                                     | an operation must be a"
            + " map",
      })
  void errorNamesItsCause(String format, String text, String complaint) {
    String unescaped = text.replace("\'", "\"");
    HistoryFormat named = Named.find(HistoryFormat.values(), format).orElse(null);
    assertThat(named).isNotNull();
    assertThatThrownBy(() -> named.read(unescaped))
        .isInstanceOf(HistoryException.class)
        .hasMessageContaining(complaint.replace("\'", "\""));
  }

  /// A recursive reader would exhaust the stack.
  @ParameterizedTest
  @ValueSource(ints = {101, 1_000, 2_000, 100_000})
  void deepNestingIsRefused(int depth) {
    String nested = "[".repeat(depth) + "1" + "]".repeat(depth);
    String ours = "{\"client\":1,\"f\":\"put\",\"call\":1,\"in\":" + nested + "}";
    String maps = "{:process 1, :type :invoke, :f :write, :value " + nested + "}";
    String log = "INFO  jepsen.util - 1 :invoke :write " + nested;
    assertRefusedAsDeep(HistoryFormat.RAFTCTL, ours);
    assertRefusedAsDeep(HistoryFormat.JEPSEN_EDN, maps);
    assertRefusedAsDeep(HistoryFormat.PORCUPINE_ETCD, log);
  }

  private static void assertRefusedAsDeep(HistoryFormat format, String text) {
    assertThatThrownBy(() -> format.read(text))
        .isInstanceOf(HistoryException.class)
        .hasMessageStartingWith("line 1: values are nested more than 100 deep");
  }

  @Test
  void jsonArrayDiffersFromEdnVector() throws Exception {
    assertThat(HistoryFormat.of("[\n  {\n  \"f\": \"get\"")).isEqualTo(HistoryFormat.RAFTCTL);
    assertThat(HistoryFormat.of("[{:f :get}]")).isEqualTo(HistoryFormat.KNOSSOS);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'client':1}                      | RAFTCTL",
        "{                                 | RAFTCTL",
        "{client: 1}                       | RAFTCTL",
        "{ :process 0                      | JEPSEN_EDN",
        "{; The first one, :process 0      | JEPSEN_EDN",
        "#jepsen.history.Op {:process 0    | JEPSEN_EDN",
        "#:jepsen{:process 0               | JEPSEN_EDN",
        "^{:line 1} {:process 0            | JEPSEN_EDN",
        "#_{:process 0} {:process 1        | JEPSEN_EDN",
        "[                                 | KNOSSOS",
        "[]                                | KNOSSOS",
        "( #_7 {:process 0                 | KNOSSOS",
        "[main] INFO jepsen.util: 0 :invoke :read nil | PORCUPINE_ETCD",
        "# The first run, :: 0 :invoke :read nil | PORCUPINE_ETCD",
      })
  void formatIsRecognized(String begin, HistoryFormat format) throws Exception {
    String text = "\n  " + begin.replace('\'', '"').replace(", :", "\n:");
    assertThat(HistoryFormat.of(text)).isEqualTo(format);
  }

  @Test
  void unknownFormatIsRefused() {
    assertThatThrownBy(() -> HistoryFormat.of("hello\n")).isInstanceOf(HistoryException.class);
    assertThatThrownBy(() -> HistoryFormat.of("")).isInstanceOf(HistoryException.class);
  }
}
