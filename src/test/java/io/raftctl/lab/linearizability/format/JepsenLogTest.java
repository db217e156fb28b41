package io.raftctl.lab.linearizability.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.History.FaultPeriod;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Result;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Logs of several Jepsen versions, and the history.txt next to them.
class JepsenLogTest {
  private static final String EVENTS =
      """
      0\t:invoke\t:write\t4
      0\t:ok\t:write\t4
      :nemesis\t:info\t:kill\t:all
      1\t:invoke\t:read\tnil
      1\t:ok\t:read\t4
      2\t:invoke\t:cas\t[1 2]
      2\t:fail\t:cas\t[1 2]
      3\t:invoke\t:write\t"a \\"b\\": c"
      3\t:info\t:write\t"a \\"b\\": c"\tjava.net.SocketTimeoutException: timeout
      :nemesis\t:info\t:start\t{"n1" "started"}
      """;

  /// A dash at the end of the prefix marks an old log, in which a failed `cas` found another value.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "2024-05-01 12:00:00,123{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ",
        "2024-05-01 12:00:00,123{GMT}\tINFO\t[jepsen nemesis] jepsen.generator.interpreter: ",
        "2017-02-20 22:39:01,123 INFO  [jepsen worker 3] jepsen.util: ",
        "INFO\t[jepsen worker 0] jepsen.util: ",
        "INFO  jepsen.util - ",
        "INFO [2016-03-10 12:00:00,123] jepsen worker 2 - jepsen.util - ",
        "12:00:00.123 [clojure-agent-1] INFO  jepsen.util - ",
        "jepsen-control  | INFO [jepsen worker 0] jepsen.util: ",
      })
  void eventsAreReadAfterAnyPrefix(String prefix) throws Exception {
    String chat = prefix + "Setting up: 3 nodes\n" + prefix + "Everything looks good!\n\n";
    String log = chat.repeat(200) + EVENTS.replaceAll("(?m)^", prefix);
    assertThat(HistoryFormat.of(log)).isEqualTo(HistoryFormat.PORCUPINE_ETCD);
    History history = HistoryFormat.PORCUPINE_ETCD.read(log);
    assertThat(history.operations().stream().map(Operation::toString))
        .containsExactly(
            "put 4",
            "get -> 4",
            prefix.endsWith("- ") ? "cas [1, 2] -> refused" : "cas [1, 2] -> nothing done",
            "put a \"b\": c -> ?");
    assertThat(history.faults()).containsExactly(new FaultPeriod("kill", 603, 610));
  }

  @Test
  void failureWithAnErrorDidNotHappen() throws Exception {
    History history =
        HistoryFormat.PORCUPINE_ETCD.read(
            """
            INFO  jepsen.core - started
            INFO  jepsen.util - 0\t:invoke\t:write\t4
            INFO  jepsen.util - 1\t:invoke\t:cas\t[1 2]
            INFO  jepsen.util - 1\t:fail\t:cas\t[1 2]\t:connection-refused
            INFO  jepsen.util - 0\t:info\t:write\t:timed-out
            INFO  jepsen.util - 2\t:invoke\t:read\tnil
            INFO  jepsen.util - 2\t:fail\t:read\t:timed-out
            INFO  jepsen.util - 2\t:invoke\t:cas\t[1 2]
            INFO  jepsen.util - 2\t:fail\t:cas\t:timed-out
            """);
    assertThat(history.operations().stream().map(Operation::toString))
        .containsExactly(
            "put 4 -> ?",
            "cas [1, 2] -> nothing done",
            "get -> nothing done",
            "cas [1, 2] -> nothing done");
    assertThat(history.operations().getFirst().result()).isEqualTo(Result.UNKNOWN);
  }

  @Test
  void textAfterTheValueIsIgnored() throws Exception {
    History history =
        HistoryFormat.PORCUPINE_ETCD.read(
            """
            INFO  jepsen.util - 6 \t:invoke :write \t38 \t:hint 0
            INFO  jepsen.util - 6 \t:ok :write \t38 \t:hint 2
            INFO  jepsen.util - 3 \t:invoke :read \tnil \t:hint 0
            INFO  jepsen.util - 3 \t:ok :read \t38 \t:hint 2
            INFO  jepsen.util - 6\t:invoke\t:cas\t[38 40]\t:hint 0
            INFO  jepsen.util - 6\t:ok\t:cas\t[38 40]\t:hint 3
            INFO  jepsen.util - 3\t:invoke\t:write\t7
            INFO  jepsen.util - 3\t:info\t:write\t7\t:timed-out
            """);
    assertThat(history.operations().stream().map(Operation::toString))
        .containsExactly("put 38", "get -> 38", "cas [38, 40]", "put 7 -> ?");
  }

  @Test
  void valuesMayContainKeys() throws Exception {
    History history =
        HistoryFormat.PORCUPINE_ETCD.read(
            """
            0\t:invoke\t:write\t[9 4]
            0\t:ok\t:write\t[9 4]
            0\t:invoke\t:read\t[9 nil]
            0\t:ok\t:read\t[9 4]
            """);
    assertThat(history.operations().stream().map(Operation::toString))
        .containsExactly("put 9 4", "get 9 -> 4");
  }

  /// An ignored line could change the verdict.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0 :invoke :compare-and-set [1 2] | line 2: unknown :f :compare-and-set",
        "0 :invoke :txn [[:r 1 nil]]      | line 2: :f :txn is a transaction",
        "0 :invoke :write [[:w 1 2]]      | line 2: the :value [[:w 1 2]] is a transaction",
        "0 :invoke :write [nil 2]         | line 2: the :value [nil 2] is [version value]",
        "0 :invoke :write                 | line 2: :value is missing",
        "0 :invoke :write [1              | line 2: not EDN: a bracket is not closed",
        "0 :start :write 3                | line 2: unknown :type :start",
        "0 ok :write 3                    | line 2: process 0 completes an operation",
        "0 :ok write 3                    | line 2: process 0 completes an operation",
        "0 :ok :write 3                   | line 2: process 0 completes an operation",
      })
  void unsupportedEventIsRefused(String event, String complaint) {
    String log =
        "INFO [main] jepsen.core: go\nINFO [main] jepsen.util: " + event.replace(" :", "\t:");
    assertThatThrownBy(() -> HistoryFormat.PORCUPINE_ETCD.read(log))
        .isInstanceOf(HistoryException.class)
        .hasMessageStartingWith(complaint);
  }
}
