package io.raftctl.cli.submit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommandAdviceTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "put k v --if-absent",
        "put k \"a b\" --ttl=5s",
        "put --ttl 5s k v",
        "put k --file f",
        "put 'a b' c"
      })
  void ignoredConditionOrWrongKeyIsFatal(String command) {
    assertThat(CommandAdvice.pitfall(command.getBytes(UTF_8)).isFatal()).isTrue();
  }

  @Test
  void optionAfterALongValueIsFatal() {
    String command = "put k " + "v".repeat(100_000) + " --if-absent";
    assertThat(CommandAdvice.pitfall(command.getBytes(UTF_8)).isFatal()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"del 'k'", "put k 'v'", "put k v # note", "put k v "})
  void otherLikelyMistakeGetsAWarning(String command) {
    assertThat(CommandAdvice.pitfall(command.getBytes(UTF_8)).isFatal()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put k \"v \\\" --ttl 5s\"",
        "put k \"a # b\" ",
        "put k it's",
        "put k #fff",
        "put k ls -l --all",
        "incr k -1 --ttl 5s",
        "put k say 'hi'"
      })
  void intendedCommandGetsNone(String command) {
    assertThat(CommandAdvice.pitfall(command.getBytes(UTF_8))).isNull();
  }
}
