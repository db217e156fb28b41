package io.raftctl.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.testing.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SpooledInputTest {
  /// A few pieces more than fit in memory.
  private final byte[] reply = new byte[1_300_000];

  SpooledInputTest() {
    new SplittableRandom(1).nextBytes(reply);
  }

  @Test
  void sourceIsReadToItsEndWhileTheReaderPauses() throws IOException {
    ByteArrayInputStream source = new ByteArrayInputStream(reply);
    try (InputStream input = SpooledInput.of(source)) {
      assertThat(input.readNBytes(10)).isEqualTo(Arrays.copyOf(reply, 10));

      Await.until("the source is read", () -> source.available() == 0);

      assertThat(input.readAllBytes()).isEqualTo(Arrays.copyOfRange(reply, 10, reply.length));
    }
  }

  @Test
  void failureOfTheSourceIsNotTakenForItsEnd() throws IOException {
    InputStream broken =
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw new IOException("Premature EOF");
          }

          @Override
          public int read(byte[] bytes, int offset, int length) throws IOException {
            return read();
          }
        };
    try (InputStream input =
        SpooledInput.of(new SequenceInputStream(new ByteArrayInputStream(reply), broken))) {
      assertThatThrownBy(input::readAllBytes).hasMessage("Premature EOF");
    }
  }
}
