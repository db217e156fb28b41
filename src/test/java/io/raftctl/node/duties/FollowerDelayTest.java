package io.raftctl.node.duties;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The leader commits 100 entries in each unit of time, and a follower may be 3 units late.
class FollowerDelayTest {
  private final FollowerDelay delay = new FollowerDelay();

  private long[] behind(LongUnaryOperator storedAt) {
    return LongStream.rangeClosed(1, 40)
        .map(time -> delay.update(storedAt.applyAsLong(time), 100 * time, 3, time))
        .toArray();
  }

  @Test
  void followerThatIsAlwaysALittleLateKeepsUp() {
    assertThat(behind(time -> Math.max(0, 100 * (time - 2)))).containsOnly(0);
  }

  @Test
  void followerThatFallsFurtherBehindStaysBehindAlthoughItAdvances() {
    long[] behind = behind(time -> 20 * time);

    assertThat(behind).startsWith(0, 0, 0, 3, 4, 5).endsWith(39);
    assertThat(LongStream.of(behind).skip(3)).doesNotContain(0L);
  }

  @Test
  void followerThatCatchesUpIsNoLongerBehind() {
    assertThat(behind(time -> time < 10 ? 0 : 100 * time - 50)).contains(8).endsWith(0);
  }
}
