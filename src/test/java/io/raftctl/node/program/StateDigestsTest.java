package io.raftctl.node.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class StateDigestsTest {
  @Test
  void largeStateIsComparedLessOftenFromItsFirstSnapshotOn() {
    StateDigests digests = new StateDigests(() -> Duration.ZERO);
    assertThat(digests.isDue(1024, false)).isTrue();

    digests.adaptTo(target -> target.write(new byte[1 << 20]));

    assertThat(digests.isDue(1024, false)).isFalse();
    assertThat(digests.isDue(16 * 1024, false)).isTrue();
  }
}
