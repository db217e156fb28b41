package io.raftctl.cli.submit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InputLinesTest {
  /// Each line after its number.
  private static List<String> lines(String text) throws IOException {
    InputLines input = new InputLines(new ByteArrayInputStream(text.getBytes(UTF_8)));
    List<String> lines = new ArrayList<>();
    for (byte[] line = input.next(); line != null; line = input.next()) {
      lines.add(input.number() + ":" + new String(line, UTF_8));
    }
    return lines;
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void allEndsOfLinesAreRead(String end) throws IOException {
    String text = String.join(end, "put a 1", "", "put b 2");

    assertThat(lines(text)).containsExactly("1:put a 1", "2:", "3:put b 2");
    assertThat(lines(text + end)).isEqualTo(lines(text));
  }

  @Test
  void onlyLinesOfNothingButBlanksAreEmpty() throws IOException {
    assertThat(lines("  \n\t \r\n get a \n ")).containsExactly("1:", "2:", "3: get a ", "4:");
  }
}
