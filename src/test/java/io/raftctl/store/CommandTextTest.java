package io.raftctl.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Request;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class CommandTextTest {
  private static final byte[] LETTERS = {
    'a', 'b', ' ', ' ', '\t', '"', '\\', '\n', 0, 0x7f, -61, -87
  };

  /// Nodes of earlier releases read every command as text, and all nodes must agree. A blank before
  /// the verb makes this release do so too.
  @Test
  void plainPutMeansTheSameAsItsText() {
    SplittableRandom random = new SplittableRandom(1);
    int plain = 0;
    for (int round = 0; round < 50_000; round++) {
      Bytes command = Bytes.of("put ");
      Bytes asText = Bytes.of(" put ");
      for (int left = random.nextInt(7); left > 0; left--) {
        byte letter = LETTERS[random.nextInt(LETTERS.length)];
        command = command.with(letter);
        asText = asText.with(letter);
      }
      Request.Put put = CommandText.plainPut(command.shared());
      if (put != null) {
        plain++;
        assertThat(StoreCommand.parse(asText.shared())).isEqualTo(new StoreCommand.Operation(put));
      }
    }
    assertThat(plain).isGreaterThan(500);
  }
}
