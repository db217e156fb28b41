package io.raftctl.lab.linearizability.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.History.FaultPeriod;
import io.raftctl.lab.linearizability.History.TimeUnit;
import io.raftctl.lab.linearizability.Operation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Histories in EDN with tags, comments and line breaks in any place.
class JepsenMapsTest {
  private static final String TAGGED =
      """
      #jepsen.history.Op{:index 0, :time 1, :type :invoke, :process 0, :f :write, :value 1}
      #jepsen.history.Op {:index 1, :time 2, :type :ok, :process 0, :f :write, :value 1}
      """;
  private static final String COMMENTED =
      """
      ; What the nodes did
      ;; on a Tuesday.

      {:process 1, :type :invoke, :f :write, :value 1}
      {:process :nemesis, :type :info, :f :start, :value nil}
      {:process 1, :type :ok, ; It took a while.
       :f :write, :value 1}
      #_{:process 1, :type :invoke,
         :f :write, :value 5}
      {:process 1, :type :invoke, :f :read, :value nil}, {:process 2, :type :go, :f :read}
      """;

  @Test
  void taggedMapIsRead() throws Exception {
    assertThat(HistoryFormat.of(TAGGED)).isEqualTo(HistoryFormat.JEPSEN_EDN);
    assertThat(HistoryFormat.JEPSEN_EDN.read(TAGGED).operations())
        .singleElement()
        .hasToString("put 1");
    assertThat(HistoryFormat.KNOSSOS.read("[" + TAGGED + "]").operations())
        .singleElement()
        .hasToString("put 1");
  }

  @Test
  void commentsMayComeFirst() throws Exception {
    assertThat(HistoryFormat.of(COMMENTED)).isEqualTo(HistoryFormat.JEPSEN_EDN);
    assertThat(HistoryFormat.of("; Ours\n\n  [" + TAGGED + "]")).isEqualTo(HistoryFormat.KNOSSOS);
    assertThat(HistoryFormat.of("; Ours\n" + TAGGED)).isEqualTo(HistoryFormat.JEPSEN_EDN);
    assertThatThrownBy(() -> HistoryFormat.of("; Nothing else"))
        .isInstanceOf(HistoryException.class);
  }

  @Test
  void timesAreTheFirstLinesOfMaps() throws Exception {
    String text = COMMENTED.substring(0, COMMENTED.lastIndexOf(", {"));
    History history = HistoryFormat.JEPSEN_EDN.read(text);
    assertThat(history.timeUnit()).isEqualTo(TimeUnit.LINES);
    assertThat(history.operations()).extracting(Operation::call).containsExactly(4L, 10L);
    assertThat(history.operations().getFirst().end()).isEqualTo(6);
    assertThat(history.faults()).containsExactly(new FaultPeriod("start", 5, Operation.OPEN));
  }

  /// Line numbers would not tell the order of these maps.
  @Test
  void timesAreNumbersOfMapsThatShareALine() throws Exception {
    History history = HistoryFormat.KNOSSOS.read("\n[" + TAGGED.replace('\n', ' ') + "]");
    assertThat(history.timeUnit()).isEqualTo(TimeUnit.MAPS);
    assertThat(history.operations().getFirst().call()).isEqualTo(1);
    assertThat(history.operations().getFirst().end()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{:process 2, :type :go, :f :read}                | line 10: unknown :type :go",
        "{:process 2, :type :invoke, :f :read             | line 10: not EDN",
        "{:process 2, :type :invoke, :f :cas, :value 1}   | line 10: the :value of a cas",
        "7                                                | line 10: an operation must be",
        "#some/tag 7                                      | line 10: an operation must be",
        "#some/tag [{:process 2, :type :invoke, :f :read}]| line 10: an operation must be",
        "]                                                | line 10: not EDN",
        "[                                                | line 10: not EDN",
        "[(]                                              | line 10: not EDN",
      })
  void errorNamesItsLine(String last, String complaint) {
    String text = COMMENTED.substring(0, COMMENTED.lastIndexOf("{:process 2")) + last;
    assertThatThrownBy(() -> HistoryFormat.JEPSEN_EDN.read(text))
        .isInstanceOf(HistoryException.class)
        .hasMessageStartingWith(complaint);
  }

  /// Reads a history of one client.
  private static History read(String... maps) throws Exception {
    StringBuilder text = new StringBuilder();
    for (String map : maps) {
      text.append("{:process 0, ").append(map).append("}\n");
    }
    return HistoryFormat.JEPSEN_EDN.read(text.toString());
  }

  /// Knossos does the same: `complete` copies the value of the `:ok` into the invocation.
  @Test
  void valueOfTheOkCounts() throws Exception {
    assertThat(
            read(
                    ":type :invoke, :f :write, :value nil",
                    ":type :ok, :f :write, :value 5",
                    ":type :invoke, :f :write, :value 6",
                    ":type :ok, :f :write, :value 7",
                    ":type :invoke, :f :cas, :value nil",
                    ":type :ok, :f :cas, :value [7 8]",
                    ":type :invoke, :f :read, :value 1",
                    ":type :ok, :f :read, :value 8",
                    ":type :invoke, :f :write, :value 9",
                    ":type :info, :f :write, :value nil")
                .operations())
        .extracting(Operation::toString)
        .containsExactly("put 5", "put 7", "cas [7, 8]", "get -> 8", "put 9 -> ?");
  }

  @Test
  void otherKeysAreIgnored() throws Exception {
    String more =
        """
        :index 0, :time 12.5, :error #object[java.net.ConnectException 0x5c1 "refused"],
        :exception #error {:cause "x" :via [{:type a.B}]}, :node "n1", jepsen.history/x ##NaN,
        """;
    assertThat(read(more + ":type :invoke, :f :read", more + ":type :ok, :f :read, :value 3M"))
        .extracting(it -> it.operations().getFirst().toString())
        .isEqualTo("get -> 3M");
  }

  @Test
  void pairOfKeyAndValueDiffersFromList() throws Exception {
    assertThat(
            read(
                    ":type :invoke, :f :write, :value [1 2]",
                    ":type :ok, :f :write, :value [1 2]",
                    ":type :invoke, :f :read, :value nil",
                    ":type :ok, :f :read, :value [1 2]")
                .operations())
        .extracting(Operation::toString)
        .containsExactly("put [1, 2]", "get -> [1, 2]");
    assertThat(
            read(
                    ":type :invoke, :f :write, :value [1 2]",
                    ":type :fail, :f :write, :value :timeout",
                    ":type :invoke, :f :cas, :value [1 [nil 3]]",
                    ":type :ok, :f :cas, :value [1 [nil 3]]",
                    ":type :invoke, :f :read, :value [1 nil]",
                    ":type :ok, :f :read, :value [1 3]")
                .operations())
        .extracting(Operation::toString)
        .containsExactly("put 1 2 -> nothing done", "cas 1 [nil, 3]", "get 1 -> 3");
  }

  /// Two events of one client, the second of which may be missing.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        ":type :invoke, :f :txn, :value [[:r 9 nil]] || line 1: :f :txn is a transaction",
        ":type :invoke, :f :write, :value [[\"w\" 9 2]] || line 1: the :value [[\"w\" 9 2]] is a"
            + " tr",
        ":type :invoke, :f :write, :value [[:w 9 2]] || line 1: the :value [[:w 9 2]] is a tr",
        ":type :invoke, :f :read, :value [3 [[:r 9 nil] [:append 9 1]]] || line 1: the :value",
        ":type :invoke, :f :read, :value [:r 9 nil] || line 1: the :value [:r 9 nil] is a tra",
        ":type :invoke, :f :write, :value [nil 3] || line 1: the :value [nil 3] is [version va",
        ":type :invoke, :f :read, :value [nil nil] || line 1: the :value [nil nil] is [versio",
        ":type :invoke, :f :cas, :value [nil [3 4]] || line 1: the :value [nil [3 4]] is [ver",
        ":type :invoke, :f :write, :value [9 [nil 3]] || line 1: the :value [9 [nil 3]] is [v",
        ":type :invoke, :f :write, :value 3 | :type :ok, :f :write, :value [7 3] | line 2: the",
        ":type :invoke, :f :write, :value 3 | :type :ok, :f :write, :value nil"
            + " | line 2: :value is missing, but the invocation in line 1 has 3",
        ":type :invoke, :f :read, :value {:x nil} || line 1: the :value {:x nil} reads several",
        ":type :invoke, :f :write, :val 3 || line 1: :value is missing",
        ":type :invoke, :f :read | :type :ok, :f :read, :val 3 | line 2: :value is missing",
        ":type :invoke, :f :read | :type :ok, :f :write, :value 3 | line 2: the :f differs",
        ":type :invoke, :f :read, :key 1 | :type :ok, :f :read, :key 2, :value 3 | line 2: the key",
        ":type :invoke, :f :read, :key 1 | :type :ok, :f :read, :value 3 | line 2: :key is mis",
        ":type :invoke, :f :read, :value [1 nil] | :type :ok, :f :read, :value 3"
            + " | line 2: the :value has no key, but line 1 has [1 nil]",
        ":type :invoke, :f :read, :value [1 2] | :type :ok, :f :read, :value [1 2]"
            + " | line 1: [1 2] may be a list",
        ":type :invoke, :f :add, :value 3 || line 1: unknown :f :add; it must be",
        ":type :invoke, :f :db/write, :value 3 || line 1: unknown :f :db/write",
        ":type :invoke, :value 3 || line 1: :f is missing",
        ":f :write, :value 3 || line 1: :type is missing; it must be :invoke",
        ":type :invoke, :f :read | :type :invoke, :f :read | line 2: process 0 invokes a second",
        ":type :ok, :f :read, :value 3 || line 1: process 0 completes an",
      })
  void unsupportedEventIsRefused(String first, String second, String complaint) {
    assertThatThrownBy(
            () -> read(second == null ? new String[] {first} : new String[] {first, second}))
        .isInstanceOf(HistoryException.class)
        .hasMessageStartingWith(complaint);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"a\"", ":client-1", "1.5", "nil", "[0]", "n1"})
  void otherProcessesAreRefused(String process) {
    String text = "{:process " + process + ", :type :invoke, :f :write, :value 3}";
    assertThatThrownBy(() -> HistoryFormat.JEPSEN_EDN.read(text))
        .isInstanceOf(HistoryException.class)
        .hasMessage(
            "line 1: unknown :process " + process + "; it must be a whole number or :nemesis");
  }

  @Test
  void writeWithoutAnyValueIsRefused() {
    assertThatThrownBy(() ->
            read(
                ":type :invoke, :f :write, :value nil",
                ":type :info, :f :write, :value nil",
                ":type :invoke, :f :write, :value nil",
                ":type :ok, :f :write, :value 5"))
        .isInstanceOf(HistoryException.class)
        .hasMessageStartingWith("line 1: the written value is unknown");
  }

  /// Such an answer equals no written value, so the history would never be linearizable.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[1 5]           | is [version value]; remove the version",
        "[5]             | is a list, a map or a set, but every write has a plain value",
        "{:version 1}    | is a list, a map or a set, but every write has a plain value",
        "#{5}            | is a list, a map or a set, but every write has a plain value",
        "#etcd.Kv {:v 5} | is a list, a map or a set, but every write has a plain value",
      })
  void answerWithMoreThanTheValueIsRefused(String answer, String complaint) {
    assertThatThrownBy(() ->
            read(
                ":type :invoke, :f :write, :value 5",
                ":type :ok, :f :write, :value 5",
                ":type :invoke, :f :cas, :value [5 5]",
                ":type :ok, :f :cas, :value [5 5]",
                ":type :invoke, :f :read, :value nil",
                ":type :ok, :f :read, :value " + answer))
        .isInstanceOf(HistoryException.class)
        .hasMessageStartingWith("line 6: the :value " + answer + " " + complaint);
  }

  @Test
  void registerMayHoldAMap() throws Exception {
    assertThat(
            read(
                    ":type :invoke, :f :write, :value 5",
                    ":type :ok, :f :write, :value 5",
                    ":type :invoke, :f :cas, :value [5 {:a 1}]",
                    ":type :ok, :f :cas, :value [5 {:a 1}]",
                    ":type :invoke, :f :read, :value nil",
                    ":type :ok, :f :read, :value {:a 1}")
                .operations())
        .hasSize(3);
  }
}
