package io.raftctl.system.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextReaderTest {
  private static final String MARK = "\uFEFF";
  private static final String TEXT = "put straße 1\r\nput 😀 \uFEFF2\n";

  @ParameterizedTest
  @CsvSource({"UTF-8,false", "UTF-8,true", "UTF-16LE,true", "UTF-16BE,true"})
  void eachEncodingGivesTheSameText(String charset, boolean hasMark, @TempDir Path folder)
      throws IOException {
    for (String text : new String[] {"", "a", TEXT, TEXT.repeat(10_000)}) {
      byte[] saved = ((hasMark ? MARK : "") + text).getBytes(charset);

      assertThat(TextReader.text(saved, "input")).isEqualTo(text);
      assertThat(TextReader.text(Files.write(folder.resolve("f"), saved), "f")).isEqualTo(text);
      assertThat(new TextReader(new ByteArrayInputStream(saved), "input", 1).readAllAsString())
          .isEqualTo(text);
      assertThat(TextReader.bytes(new ByteArrayInputStream(saved), "input"))
          .hasBinaryContent(text.getBytes(UTF_8));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0a", "ef", "efbb", "efbb78", "ff00", "61e90d0a00"})
  void bytesWithoutAMarkAreUnchanged(String hex) throws IOException {
    byte[] bytes = HexFormat.of().parseHex(hex);

    assertThat(TextReader.bytes(new ByteArrayInputStream(bytes), "input")).hasBinaryContent(bytes);
  }

  @ParameterizedTest
  @CsvSource({
    "e9, UTF-8 in line 1",
    "610a620d630d0ae961, UTF-8 in line 4",
    "efbbbf610ac3, UTF-8 in line 2",
    "fffe0a0061, UTF-16LE in line 2",
    "feffd83d0061, UTF-16BE in line 1"
  })
  void errorNamesTheInputAndTheLine(String hex, String place) {
    assertThatExceptionOfType(MalformedTextException.class)
        .isThrownBy(() -> TextReader.text(HexFormat.of().parseHex(hex), "notes.txt"))
        .withMessage("notes.txt is not valid " + place);
  }

  @Test
  void linesBeforeAnInvalidByteAreReturned() throws IOException {
    BufferedReader lines = lines(new ByteArrayInputStream("first\nstraße\n".getBytes(ISO_8859_1)));

    assertThat(lines.readLine()).isEqualTo("first");
    assertThatExceptionOfType(MalformedTextException.class).isThrownBy(lines::readLine);
  }

  @Test
  void linesThatHaveArrivedAreReady() throws IOException {
    for (byte[] saved : new byte[][] {TEXT.getBytes(UTF_8), (MARK + TEXT).getBytes(UTF_16LE)}) {
      BufferedReader lines = lines(new ByteArrayInputStream(saved));
      StringBuilder arrived = new StringBuilder();
      while (lines.ready()) {
        arrived.append((char) lines.read());
      }
      assertThat(arrived).hasToString(TEXT);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a", "ab", "abc", "abcd"})
  void shortLineIsReadWithoutWaitingForMore(String line) throws IOException {
    String text = line + "\n";
    for (byte[] typed : new byte[][] {text.getBytes(UTF_8), (MARK + text).getBytes(UTF_16LE)}) {
      assertThat(lines(staysOpenAfter(typed)).readLine()).isEqualTo(line);
      InputStream bytes = TextReader.bytes(staysOpenAfter(typed), "input");
      for (byte expected : text.getBytes(UTF_8)) {
        assertThat(bytes.read()).isEqualTo(expected);
      }
    }
  }

  @Test
  void readsOfOneByteLeaveTheNextLineInTheStream() throws IOException {
    InputStream in = new ByteArrayInputStream((MARK + "a\nrest").getBytes(UTF_8));

    assertThat(new TextReader(in, "input", 1).readAtLeast(2)).isEqualTo("a\n");
    assertThat(in).hasContent("rest");
  }

  private static BufferedReader lines(InputStream in) {
    return new BufferedReader(new TextReader(in, "input"));
  }

  private static InputStream staysOpenAfter(byte[] typed) {
    return new SequenceInputStream(
        new ByteArrayInputStream(typed),
        new InputStream() {
          @Override
          public int read() {
            throw new AssertionError("waits for the next line");
          }

          @Override
          public int read(byte[] target, int offset, int length) {
            return read();
          }
        });
  }
}
