package io.raftctl.cli.terminal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextInputTest {
  private static final String TEXT = "put straße 1\nput 😀 \uFEFF2\n";

  @Test
  void encodingsAreConverted() throws IOException {
    for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
      assertThat(TextInput.read(saved("\uFEFF" + TEXT, charset), "input"))
          .as("%s", charset)
          .isEqualTo(TEXT);
    }
    assertThat(TextInput.read(saved(TEXT, UTF_8), "input")).isEqualTo(TEXT);
  }

  @Test
  void fileAndStreamAreReadAlike(@TempDir Path folder) throws IOException {
    Path file = Files.write(folder.resolve("script"), ("\uFEFF" + TEXT).getBytes(UTF_16LE));

    assertThat(TextInput.read(file)).isEqualTo(TEXT);
  }

  @Test
  void bytesWithoutAMarkAreUnchanged() throws IOException {
    for (String text :
        List.of("", "\n", "\u00ef", "\u00ef\u00bb", "\u00ef\u00bbx", "\u00ff\u0000")) {
      byte[] bytes = text.getBytes(ISO_8859_1);

      assertThat(new TextInput(new ByteArrayInputStream(bytes)).readAllBytes()).isEqualTo(bytes);
    }
  }

  @Test
  void linesThatHaveArrivedAreReady() throws IOException {
    for (InputStream in : List.of(saved(TEXT, UTF_8), saved("\uFEFF" + TEXT, UTF_16LE))) {
      BufferedReader lines = TextInput.lines(in);
      StringBuilder arrived = new StringBuilder();
      while (lines.ready()) {
        arrived.append((char) lines.read());
      }
      assertThat(arrived).hasToString(TEXT);
    }
  }

  @Test
  void textThatIsNotUtf8IsReported() {
    assertThatThrownBy(() -> TextInput.read(saved("straße", ISO_8859_1), "input"))
        .isInstanceOf(CharacterCodingException.class);
    assertThatThrownBy(() -> TextInput.lines(saved("straße", ISO_8859_1)).readLine())
        .isInstanceOf(CharacterCodingException.class);
  }

  @Test
  void lineIsReadAtOnce() throws IOException {
    try (PipedOutputStream writer = new PipedOutputStream();
        BufferedReader lines = TextInput.lines(new PipedInputStream(writer))) {
      writer.write("a\r\n".getBytes(UTF_8));
      writer.flush();

      assertThat(lines.readLine()).isEqualTo("a");
    }
  }

  private static InputStream saved(String text, Charset charset) {
    return new ByteArrayInputStream(text.getBytes(charset));
  }
}
