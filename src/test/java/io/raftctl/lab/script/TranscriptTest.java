package io.raftctl.lab.script;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

class TranscriptTest {
  /// Commands such as `watch` check this, and end.
  @Test
  void closedOutputIsNoticed() {
    OutputStream closed =
        new OutputStream() {
          @Override
          public void write(int next) throws IOException {
            throw new IOException("Broken pipe");
          }
        };
    Transcript transcript = new Transcript();
    PrintStream out = transcript.over(new PrintStream(closed, false, UTF_8));
    assertThat(out.checkError()).isFalse();

    out.print("x");

    assertThat(out.checkError()).isTrue();
    assertThat(transcript.take()).isEqualTo("x");
  }
}
