package io.raftctl.lab.repl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.impl.LineReaderImpl;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.Test;

class TypedLinesTest {
  private static final String PASTE = "\u001b[200~";
  private static final String PASTED = "\u001b[201~";

  /// All lines that these keys make, until they end.
  private static List<String> lines(String keys) throws IOException {
    List<String> lines = new ArrayList<>();
    try (Terminal terminal =
        new DumbTerminal(
            "test",
            "xterm",
            new ByteArrayInputStream(keys.getBytes(UTF_8)),
            new ByteArrayOutputStream(),
            UTF_8)) {
      LineReader reader = LineReaderBuilder.builder().terminal(terminal).build();
      TypedLines typed = new TypedLines((LineReaderImpl) reader);
      while (true) {
        lines.add(typed.next("> "));
      }
    } catch (EndOfFileException e) {
      return lines;
    }
  }

  @Test
  void eachPastedLineIsALine() throws Exception {
    assertThat(lines(PASTE + "put a 1\rput b 2\r" + PASTED)).containsExactly("put a 1", "put b 2");
    assertThat(lines(PASTE + "put a 1\nput b 2\n" + PASTED + "get b\r"))
        .containsExactly("put a 1", "put b 2", "get b");
  }

  @Test
  void unfinishedLineCanBeEdited() throws Exception {
    assertThat(lines(PASTE + "put a 1\rput b " + PASTED + "2\rget b\r"))
        .containsExactly("put a 1", "put b 2", "get b");
  }

  @Test
  void pasteWithoutALineEndIsPartOfTheLine() throws Exception {
    assertThat(lines("put " + PASTE + "a\tb" + PASTED + " 1\r")).containsExactly("put a\tb 1");
  }

  @Test
  void textAroundAPasteJoinsItsLines() throws Exception {
    String back = "\u0002";
    assertThat(lines("put  1" + back + back + PASTE + "a 0\rput b" + PASTED + "\r"))
        .containsExactly("put a 0", "put b 1");
  }
}
