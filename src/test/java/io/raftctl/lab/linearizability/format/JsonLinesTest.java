package io.raftctl.lab.linearizability.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.linearizability.Checker;
import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Result;
import io.raftctl.lab.linearizability.Value;
import io.raftctl.lab.linearizability.Verdict;
import io.raftctl.lab.linearizability.Verdict.Illegal;
import io.raftctl.lab.linearizability.Verdict.Linearizable;
import io.raftctl.lab.linearizability.model.Models;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The fields of raftctl's own format.
class JsonLinesTest {
  @Test
  void answerOfAnUnknownOutcomeIsIgnored() throws Exception {
    assertThat(
            check(
                Models.REGISTER,
                """
                {"client":1,"f":"incr","key":"x","in":null,"out":null,"call":1,"return":null}
                {"client":2,"f":"get","key":"x","in":null,"out":1,"call":5,"return":6}
                """))
        .isInstanceOf(Linearizable.class);
    assertThat(
            check(
                Models.QUEUE,
                """
                {"client":1,"f":"enqueue","in":"a","call":1,"return":2}
                {"client":1,"f":"enqueue","in":"b","call":3,"return":4}
                {"client":2,"f":"dequeue","out":null,"call":5,"return":null}
                {"client":1,"f":"dequeue","out":"b","call":7,"return":8}
                """))
        .isInstanceOf(Linearizable.class);
  }

  @Test
  void refusedCasShowsTheStateThatItFound() throws Exception {
    String cas =
        """
        {"client":1,"f":"cas","key":"x","in":[7,8],"out":null,"call":3,"return":4,"ok":false}
        """;
    String put =
        """
        {"client":1,"f":"put","key":"x","in":1,"call":1,"return":2}
        """;
    assertThat(check(Models.REGISTER, cas)).isInstanceOf(Linearizable.class);
    assertThat(check(Models.REGISTER, put + cas)).isInstanceOf(Illegal.class);
    assertThat(check(Models.REGISTER, put + cas.replace("\"out\":null,", "")))
        .isInstanceOf(Linearizable.class);
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      value = {
        "1.50, \"1.50\", true",
        "1.50, 1.50, true",
        "-0.0, \"-0.0\", true",
        "12345678901234567890123, \"12345678901234567890123\", true",
        "0.10000000000000001, 0.1, false",
        "1e400, 1e500, false",
        "1.50, 1.5, false",
      })
  void numberEqualsItsText(String in, String out, boolean same) throws Exception {
    String text =
        """
        {"client":1,"f":"put","key":"x","in":%s,"call":1,"return":2}
        {"client":1,"f":"get","key":"x","out":%s,"call":3,"return":4}
        """
            .formatted(in, out);
    assertThat(check(Models.REGISTER, text) instanceof Linearizable).isEqualTo(same);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "9223372036854775807",
        "18446744073709551617",
        "-18446744073709551617",
        "1e300",
        "1e99999999999"
      })
  void tooLargeTimeIsRefused(String time) {
    List<String> lines =
        List.of(
            "{'f':'get','call':TIME}",
            "{'f':'get','call':1,'return':TIME}",
            "{'fault':'kill 1','begin':TIME}",
            "{'fault':'kill 1','begin':1,'end':TIME}");
    for (String line : lines) {
      String text = "\n" + line.replace('\'', '"').replace("TIME", time);
      assertThatThrownBy(() -> HistoryFormat.RAFTCTL.read(text))
          .isInstanceOf(HistoryException.class)
          .hasMessageStartingWith("line 2: ")
          .hasMessageContaining(" must be a whole number of nanoseconds below 2^63 - 1, ")
          .hasMessageEndingWith("not " + time);
    }
  }

  @Test
  void timeMayHaveAnExponent() throws Exception {
    String line =
        """
        {"client":1,"f":"get","call":1.0e9,"return":2000000000.0}
        """;
    Operation read = HistoryFormat.RAFTCTL.read(line).operations().getFirst();
    assertThat(read.call()).isEqualTo(1_000_000_000);
    assertThat(read.end()).isEqualTo(2_000_000_000);
  }

  /// An ignored field could change the verdict.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'f':'get','call':12.1,'return':12.2   | call must be a whole number of",
        "'f':'get','call':1,'return':2.5       | return must be a whole number of",
        "'f':'get','call':'1','return':2       | call must be a whole number of",
        "'f':'get','call':true                 | call must be a whole number of",
        "'fault':'kill 1','start':1,'end':4    | unknown field 'start'; the fields are fault,"
            + " begin, end",
        "'f':'get','call':1,'end':2            | unknown field 'end'; use 'return'",
        "'f':'get','call':1,'retrun':2         | unknown field 'retrun'; use 'return'",
        "'f':'get','Call':1,'return':2         | unknown field 'Call'; use 'call'",
        "'f':'get','call':1,'value':2          | unknown field 'value'; the fields are client,",
        "'type':'ok','f':'get','value':2       | unknown field 'type'; the fields are client,",
        "'fault':'kill','call':1               | unknown field 'call'; the fields are fault, be",
        "'f':'get','call':1,'call':2           | the field 'call' appears twice",
        "'f':'put','in':[{'a':1,'a':2}],'call':1 | the field 'a' appears twice",
        "'f':['get'],'call':1                  | f must be a string or a number, not",
        "'f':'get','key':['x'],'call':1        | key must be a string or a number, not",
        "'f':'get','key':true,'call':1         | key must be a string or a number, not true",
        "'f':'get','client':{},'call':1        | client must be a string or a number, not",
        "'f':'get','call':1,'return':2,'ok':'no' | ok must be true or false, not 'no'",
        "'f':'get','call':1,'return':2,'ok':0  | ok must be true or false, not 0",
        "'f':'get','in':'x','call':1,'return':2 | a get takes no in",
        "'f':'incr','in':'x','call':1          | the in of an incr must be a whole",
        "'f':'incr','in':1.5,'call':1          | the in of an incr must be a whole",
        "'f':'incr','out':null,'call':1,'return':2 | the out of an incr must be a whole",
        "'f':'put','in':1,'out':false,'call':1,'return':2 | the out of this put is false",
        "'f':'lock','client':1,'out':2,'call':1,'return':2 | the out of a lock must be 'OK'",
        "'f':'cas','in':[1,2],'out':false,'call':1,'return':2 | the out of a cas must be",
        "'f':'lock','call':1,'return':2        | client is missing",
        "'fault':'kill','end':1                | begin is missing",
        "'fault':'kill','begin':2,'end':1      | end 1 is before begin 2",
        "'fault':'kill','begin':0.5            | begin must be a whole number of",
      })
  void unknownOrInvalidFieldIsRefused(String fields, String complaint) {
    String line = "{" + fields.replace('\'', '"') + "}";
    assertThatThrownBy(() -> HistoryFormat.RAFTCTL.read("\n" + line))
        .isInstanceOf(HistoryException.class)
        .hasMessageStartingWith("line 2: " + complaint.replace('\'', '"'));
  }

  /// Some stores answer the new length, the revision or the old value.
  @ParameterizedTest
  @CsvSource({"append, 3", "put, \"old\"", "enqueue, null"})
  void answerOfAWriteIsIgnored(String function, String out) throws Exception {
    String line =
        """
        {"client":1,"f":"%s","key":"x","in":"a","out":%s,"call":1,"return":2}
        """
            .formatted(function, out);
    Operation write = HistoryFormat.RAFTCTL.read(line).operations().getFirst();
    assertThat(write.result()).isEqualTo(Result.DONE);
    assertThat(write.out()).isEqualTo(Value.ABSENT);
  }

  /// An operation without a key would count as one on another object.
  @Test
  void keyIsMissingEverywhereOrNowhere() {
    String text =
        """
        {"client":1,"f":"put","key":"x","in":1,"call":1,"return":2}
        {"client":1,"f":"get","out":null,"call":3,"return":4}
        """;
    assertThatThrownBy(() -> HistoryFormat.RAFTCTL.read(text))
        .isInstanceOf(HistoryException.class)
        .hasMessage(
            "line 2: key is missing, but line 1 has one; give all operations a key, or none");
  }

  @Test
  void unusedFieldsMayBeEmpty() throws Exception {
    String text =
        """
        {"client":1,"f":"put","key":"","in":1,"out":"","call":1,"return":2,"ok":true}
        {"client":1,"f":"cas","key":"","in":[1,2],"out":"OK","call":3,"return":4,"ok":true}
        {"client":1,"f":"cas","key":"","in":[2,3],"out":2,"call":5,"return":6,"ok":true}
        {"client":1,"f":"put","key":"","in":4,"out":null,"call":7,"return":8,"ok":null}
        {"client":1,"f":"get","key":"","in":"","out":4,"call":9,"return":10,"ok":true}
        {"client":1,"f":"get","key":"","in":null,"out":null,"call":11,"return":null,"ok":true}
        """;
    assertThat(check(Models.REGISTER, text)).isInstanceOf(Linearizable.class);
  }

  /// Such an answer equals no written value, so the history would never be linearizable.
  @ParameterizedTest
  @ValueSource(strings = {"{\"version\":1,\"value\":2}", "[1,2]", "[2]"})
  void answerWithMoreThanTheValueIsRefused(String answer) {
    String text =
        """
        {"client":1,"f":"put","in":1,"call":1,"return":2}
        {"client":1,"f":"cas","in":[1,2],"call":3,"return":4}
        {"client":1,"f":"get","out":%s,"call":5,"return":6}
        """
            .formatted(answer);
    assertThatThrownBy(() -> HistoryFormat.RAFTCTL.read(text))
        .isInstanceOf(HistoryException.class)
        .hasMessageStartingWith("line 3: the out ")
        .hasMessageContaining(" is a list or an object, but every in is a plain value");
  }

  @Test
  void orderOfFieldsDoesNotCount() throws Exception {
    String text =
        """
        {"client":1,"f":"put","in":{"a":1,"b":[{}]},"call":1,"return":2}
        {"client":1,"f":"get","out":{"b":[{}],"a":1},"call":3,"return":4}
        """;
    assertThat(check(Models.REGISTER, text)).isInstanceOf(Linearizable.class);
    assertThat(check(Models.REGISTER, text.replace("\"a\":1}", "\"a\":2}")))
        .isInstanceOf(Illegal.class);
  }

  private static Verdict check(Models object, String text) throws Exception {
    History history = HistoryFormat.RAFTCTL.read(text);
    return new Checker(1, 1 << 20).check(object.model(), history.operations(), () -> false);
  }
}
