package io.raftctl.cli.submit;

import static io.raftctl.client.ScriptedNode.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.CommandSize;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.client.Endpoints;
import io.raftctl.client.ScriptedNode;
import io.raftctl.security.Tokens;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// As a value of `put`, `cas` or `incr`, `-` stands for standard input, except after `--`.
class WriteCommandTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "put k -          | put k secret",
        "put k - -e ENDPOINT | put k secret",
        "put k -- -       | put k -",
        "put -- k -       | put k -",
        "put - v          | put - v",
        "put - -          | put - secret",
        "put timeout -    | put timeout secret",
        "cas k old -      | cas k old secret",
        "cas k - new      | cas k secret new",
        "cas k - -- -     | cas k secret -",
        "incr k -         | incr k secret",
        "del -            | del -",
        "submit -- -      | -",
        "submit put k -   | put k -",
      })
  void dashReadsAValueFromStandardInput(String line, String command) throws IOException {
    try (ScriptedNode node = ScriptedNode.leader(_ -> done("OK"))) {
      String endpoint = node.endpoint().toString();
      Shell shell = new Shell(Map.of(Endpoints.VARIABLE, endpoint)).reading("secret\n");

      assertThat(shell.run(line.replace("ENDPOINT", endpoint).split(" +")).code())
          .isEqualTo(ExitCode.DONE);
      assertThat(node.requests().getLast().body().getString("command")).isEqualTo(command);
    }
  }

  @Test
  void dashOfAnOptionIsNoValue() throws IOException {
    try (ScriptedNode node = ScriptedNode.leader(_ -> done("OK"))) {
      Shell shell = new Shell(Map.of(Endpoints.VARIABLE, node.endpoint().toString()));

      shell.reading(Tokens.create()).run("put", "k", "--token-file", "-", "--", "-");

      assertThat(node.requests().getLast().body().getString("command")).isEqualTo("put k -");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "v, v",
    "v\\n, v",
    "v\\r\\n, v",
    "v\\n\\n, \"v\\n\"",
    "\\n, \"\"",
    "a\\nb, \"a\\nb\""
  })
  void oneLineEndAtTheEndIsLeftOut(String input, String word) throws IOException {
    try (ScriptedNode node = ScriptedNode.leader(_ -> done("OK"))) {
      Shell shell = new Shell(Map.of(Endpoints.VARIABLE, node.endpoint().toString()));

      shell.reading(input.translateEscapes()).run("put", "k", "-");

      assertThat(node.requests().getLast().body().getString("command")).isEqualTo("put k " + word);
    }
  }

  @Test
  void emptyStandardInputIsNotStored() {
    Shell shell = new Shell(Map.of());

    assertThat(shell.run("put", "k", "-"))
        .isEqualTo(usage("standard input is empty; write '' for an empty value"));
    assertThat(shell.reading("v").run("cas", "k", "-", "-"))
        .isEqualTo(
            usage("only one value can be standard input; write -- before a value that is a dash"));
    assertThat(
            shell
                .reading("v".repeat(CommandSize.BYTES_MAX + 1))
                .run("put", "k", "-", "-e", "127.0.0.1:1", "--timeout", "100ms"))
        .isEqualTo(
            usage(
                "the command is larger than 10485760 bytes (10 MiB); split it into smaller"
                    + " commands"));
    byte[] bytes = {'a', (byte) 0xff, 'b'};
    assertThat(
            new Shell(new ByteArrayInputStream(bytes), Map.of(), Path.of("/")).run("put", "k", "-"))
        .isEqualTo(
            usage(
                "standard input is not valid UTF-8 in line 1; store other bytes with 'raftctl put K"
                    + " --file FILE'"));
  }

  private static Run usage(String message) {
    return new Run(ExitCode.USAGE, "", "raftctl: " + message + "\n");
  }
}
