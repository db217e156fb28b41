package io.raftctl.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.storage.values.ValuePlace;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JoinedChecksumTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 255, 256, 65_537, 1 << 24})
  void partIsJoinedByItsChecksumAlone(int length) {
    byte[] all = new byte[10 + length + 10];
    new SplittableRandom(length).nextBytes(all);
    JoinedChecksum joined = new JoinedChecksum();

    joined.add(ByteBuffer.wrap(all, 0, 10));
    joined.add(ValuePlace.checksumOf(Arrays.copyOfRange(all, 10, 10 + length)), length);
    joined.add(ByteBuffer.wrap(all, 10 + length, 10));

    assertThat(joined.value()).isEqualTo(ValuePlace.checksumOf(all));
    assertThat(joined.length()).isEqualTo(all.length);
  }
}
