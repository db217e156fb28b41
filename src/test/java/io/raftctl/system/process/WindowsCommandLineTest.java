package io.raftctl.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WindowsCommandLineTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "plain",
        "",
        "two words",
        "\"quoted\"",
        "a\"b",
        "C:\\a b\\",
        "C:\\a\\b",
        "\\\\\"",
        "*",
        "a&b",
        "日本\t語"
      })
  void argumentSurvivesJoiningAndSplitting(String argument) {
    List<String> words = List.of("program", argument, "last");
    assertThat(WindowsCommandLine.split(String.join(" ", WindowsCommandLine.quoted(words))))
        .isEqualTo(words);
  }

  @Test
  void backslashesAreSpecialOnlyBeforeAQuote() {
    assertThat(WindowsCommandLine.split("a\\\\b \"c \\\"d\" e\\\\\"f g\" \"h\"\"i\""))
        .containsExactly("a\\\\b", "c \"d", "e\\f g", "h\"i");
  }

  @Test
  void scriptForTheShellIsNotEscaped() {
    assertThat(WindowsCommandLine.quoted(List.of("cmd.exe", "/d", "/s", "/c", "py \"a b.py\"")))
        .endsWith("\"py \"a b.py\"\"");
  }

  @Test
  void batchFileIsFoundInThePath(@TempDir Path folder) throws IOException {
    Path tools = Files.createDirectory(folder.resolve("tools"));
    Files.createFile(tools.resolve("mvn")); // The script for other systems.
    Path batch = Files.createFile(tools.resolve("mvn.cmd"));

    assertThat(WindowsCommandLine.located("mvn", folder, "missing;" + tools))
        .isEqualTo(batch.toString());
    assertThat(WindowsCommandLine.located("npm", folder, tools.toString())).isEqualTo("npm");
  }
}
