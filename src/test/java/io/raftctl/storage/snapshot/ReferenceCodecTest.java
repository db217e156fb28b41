package io.raftctl.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.storage.snapshot.CheckpointFormat.Reference;
import io.raftctl.storage.values.ValuePlace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReferenceCodecTest {
  private static final ValuePlace PAGE = new ValuePlace(7, 100, 90, -1);

  private final ByteBuffer bytes = ByteBuffer.allocate(1000);

  @Test
  void valuesBetweenThePiecesOfAPageTakeTwelveBytesEach() throws IOException {
    assertThat(
            lengthsOf(
                new Reference(PAGE, 0, 30),
                whole(3, 0, 5000),
                new Reference(PAGE, 30, 30),
                whole(3, 5000, 2000),
                new Reference(PAGE, 60, 30),
                whole(3, 7000, 300)))
        .containsExactly(28, 16, 4, 8, 4, 8);
  }

  @Test
  void referenceThatDoesNotContinueAnotherOneNamesItsPlace() throws IOException {
    assertThat(
            lengthsOf(
                whole(3, 0, 5000),
                whole(4, 5000, 300),
                whole(4, 5301, 300),
                whole(4, 5601, 1 << 28),
                new Reference(PAGE, 0, 30),
                new Reference(PAGE, 31, 30),
                new Reference(new ValuePlace(8, 100, 90, -1), 61, 10)))
        .containsExactly(16, 16, 16, 28, 28, 28, 28);
  }

  @Test
  void continuationWithoutItsBeginningIsRefused() throws IOException {
    int first = lengthsOf(whole(3, 0, 5000), whole(3, 5000, 300)).getFirst();
    bytes.position(first);

    assertThatThrownBy(() -> new ReferenceCodec().read(bytes.getInt(), bytes))
        .hasMessageContaining("impossible values");
  }

  private static Reference whole(int file, int offset, int length) {
    return new Reference(new ValuePlace(file, offset, length, 31 * offset), 0, length);
  }

  /// Writes references, and asserts that they are read back.
  private List<Integer> lengthsOf(Reference... references) throws IOException {
    ReferenceCodec writer = new ReferenceCodec();
    for (Reference reference : references) {
      writer.write(reference, bytes);
    }
    bytes.flip();
    ReferenceCodec reader = new ReferenceCodec();
    List<Integer> lengths = new ArrayList<>();
    for (Reference reference : references) {
      int start = bytes.position();
      assertThat(reader.read(bytes.getInt(), bytes)).isEqualTo(reference);
      lengths.add(bytes.position() - start);
    }
    return lengths;
  }
}
