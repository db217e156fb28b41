package io.raftctl.lab.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.api.ClusterException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandWordsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      value = {
        "put k v ~ [put, k, v]",
        "`  put\tk  v ` ~ [put, k, v]",
        "put k 'a  b' ~ [put, k, a  b]",
        "put k \"a \\\"b\\\" \\n\" ~ [put, k, a \"b\" \\n]",
        "put k a\\ b ~ [put, k, a b]",
        "put k 'it'\\''s' ~ [put, k, it's]",
        "put k '' ~ [put, k, ]",
        "put a#b c # a comment ~ [put, a#b, c]",
        "put k '#v' ~ [put, k, #v]",
        "`` ~ []",
        "`   ` ~ []",
        "# all of it ~ []",
      })
  void lineIsSplitAsInAShell(String line, String words) throws Exception {
    assertThat(CommandWords.of(line)).hasToString(words);
  }

  @ParameterizedTest
  @ValueSource(strings = {"put k 'v", "put k \"v", "put k v\\"})
  void incompleteLineIsRefused(String line) {
    assertThatExceptionOfType(ClusterException.class).isThrownBy(() -> CommandWords.of(line));
  }

  @Test
  void variablesAreNotExpanded() throws Exception {
    assertThat(CommandWords.of("put $HOME *")).containsExactly("put", "$HOME", "*");
  }

  @Test
  void backslashesOfAPathStayOnWindows() {
    assertThat(CommandWords.of("save C:\\pages\\a.html \\\\host\\b two\\ words", true))
        .containsExactly("save", "C:\\pages\\a.html", "\\\\host\\b", "two words");
  }
}
