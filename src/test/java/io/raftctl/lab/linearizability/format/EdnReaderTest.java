package io.raftctl.lab.linearizability.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Forms are read as in Clojure, and equal forms print alike. In the tables, `⏎` stands for the end
/// of a line.
class EdnReaderTest {
  private static final String ANOTHER_FOLLOWS = "another form follows";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "nil                          | nil",
        "true                         | true",
        ":a                           | :a",
        ":jepsen.nemesis/start        | :jepsen.nemesis/start",
        "::a                          | :a",
        "clojure.core/+               | clojure.core/+",
        "<init>                       | <init>",
        "-                            | -",
        "it's                         | it's",
        "[1 2]                        | [1 2]",
        "(1, 2)                       | [1 2]",
        "{:b 2, :a 1}                 | {:a 1, :b 2}",
        "#{3 1 2}                     | #{1 2 3}",
        "{}                           | {}",
        "\"a\\tb \\\"c\\\" \\u0041\\101\"| \"a\tb \\\"c\\\" AA\"",
        "\\a                          | \\a",
        "[\\newline \\( \\u0041 \\o101]   | [\\⏎ \\( \\A \\A]",
        "#\"[a-z]+\\\"\"               | #\"[a-z]+\\\"\"",
        "#inst \"2024-05-01T12:00:00.000-00:00\" | #inst \"2024-05-01T12:00:00.000-00:00\"",
        "#uuid \"f81d4fae-7dec-11d0-a765-00a0c91e6bf6\""
            + " | #uuid \"f81d4fae-7dec-11d0-a765-00a0c91e6bf6\"",
        "#object[java.net.ConnectException 0x5c1 \"refused\"]"
            + " | #object [java.net.ConnectException 1473 \"refused\"]",
        "#object[\"[B\" 0x1f \"[B@1f\"] | #object [\"[B\" 31 \"[B@1f\"]",
        "#jepsen.history.Op{:f :read} | #jepsen.history.Op {:f :read}",
        "#error {:cause \"x\", :trace [[a.B$c_d <init> \"B.java\" -2]]}"
            + " | #error {:cause \"x\", :trace [[a.B$c_d <init> \"B.java\" -2]]}",
        "#:jepsen{:f 1, :_/g 2, :x/h 3, 4 5} | {4 5, :g 2, :jepsen/f 1, :x/h 3}",
        "^{:line 1} ^:private [1]     | [1]",
        "#^String x                   | x",
        "#'user/x                     | #' user/x",
        "'(1 2)                       | ' [1 2]",
        "#(inc %)                     | # [inc %]",
        "[1 #_2 #_ #_ 3 4 5] ; done   | [1 5]",
        "#!/usr/bin/env bb⏎7         | 7",
      })
  void formIsRead(String text, String printed) throws Exception {
    EdnReader reader = new EdnReader(text.replace('⏎', '\n'), 1);
    assertThat(reader.next()).hasToString(printed.replace('⏎', '\n'));
    assertThat(reader.hasNext()).as(ANOTHER_FOLLOWS).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1N, true",
    "16, 0x10, true",
    "16, 020, true",
    "16, 2r10000, true",
    "+7, 7, true",
    "-0, 0, true",
    "1, 1.0, false",
    "1.5, 1.50, true",
    "1.5, 1.5M, false",
    "1.5M, 1.50M, true",
    "1e3, 1000.0, true",
    "-0.0, 0.0, true",
    "1/2, 2/4, true",
    "4/2, 2, true",
    "0.5, 1/2, false",
    "12345678901234567890, 12345678901234567890N, true",
    "12345678901234567890, 12345678901234567891, false",
    "##Inf, ##-Inf, false",
    "(1 2), [1 2], true",
    "#{1 2}, #{2 1}, true",
    "{:a 1 :b 2}, {:b 2 :a 1}, true",
  })
  void formsAreEqualAsInClojure(String one, String other, boolean equal) throws Exception {
    EdnForm form = new EdnReader(one, 1).next();
    assertThat(form.equals(new EdnReader(other, 1).next())).isEqualTo(equal);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "[1⏎2              | line 7: not EDN: a bracket is not closed: ] is missing",
        "[1⏎)              | line 8: not EDN: unmatched )",
        "{:a⏎1 :b}         | line 7: not EDN: a map has a key without a value",
        "{:a 1 :a 2}        | line 7: not EDN: a map has the key :a twice",
        "\"a⏎              | line 7: not EDN: a string is not closed",
        "⏎\"\\x\"          | line 8: not EDN: a string has the unknown escape \\x",
        "\"\\u12\"          | line 7: not EDN: a string has the unknown escape \\u",
        "#\"a               | line 7: not EDN: a regular expression is not closed",
        "08                 | line 7: not EDN: 08 is not a number",
        "12.1s              | line 7: not EDN: 12.1s is not a number",
        "1/0                | line 7: not EDN: 1/0 is not a number",
        "##Infinity         | line 7: not EDN: unknown number ##Infinity",
        "\\nowhere          | line 7: not EDN: unknown character \\nowhere",
        ":                  | line 7: not EDN: a keyword has no name",
        "#                  | line 7: not EDN: Clojure cannot read #",
        "#<Object x>        | line 7: not EDN: Clojure cannot read #<Object",
        "#_                 | line 7: not EDN: the text ends where a value is expected",
        "^:a                | line 7: not EDN: the text ends where a value is expected",
        "#:a [1]            | line 7: not EDN: #:a is not followed by a map",
      })
  void errorNamesItsLine(String text, String complaint) {
    assertThatThrownBy(() -> new EdnReader(text.replace('⏎', '\n'), 7).next())
        .isInstanceOf(HistoryException.class)
        .hasMessageStartingWith(complaint);
  }

  /// A recursive reader would exhaust the stack.
  @ParameterizedTest
  @ValueSource(
      strings = {"[", "(", "{", "#{", "#_", "^", "'", "#a ", "#_[", "{:a ", "#:a{:b ", "#'"})
  void deepNestingIsRefused(String opening) {
    String text = opening.repeat(100_000);
    assertThatThrownBy(() -> new EdnReader(text, 1).next())
        .isInstanceOf(HistoryException.class)
        .hasMessage("line 1: values are nested more than 100 deep");
  }

  @Test
  void hundredNestedBracketsAreRead() throws Exception {
    String text = "[".repeat(100) + "]".repeat(100);
    assertThat(new EdnReader(text, 1).next()).hasToString(text);
  }
}
