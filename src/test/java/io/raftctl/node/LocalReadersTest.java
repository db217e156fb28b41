package io.raftctl.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.Input;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LocalReadersTest {
  private final LocalReaders readers = new LocalReaders();

  private List<Input> turnAt(long millis) {
    List<Input> inputs = new ArrayList<>();
    readers.merge(Duration.ofMillis(millis).toNanos(), inputs);
    return inputs;
  }

  @Test
  void readerCountsForASecondAfterItsLastRead() {
    assertThat(turnAt(0)).isEmpty();
    readers.noteRead();
    assertThat(turnAt(10)).containsExactly(new Input.LocalReaders(true));
    readers.noteRead();
    assertThat(turnAt(500)).isEmpty();
    assertThat(turnAt(1499)).isEmpty();
    assertThat(turnAt(1500)).containsExactly(new Input.LocalReaders(false));
  }

  @Test
  void watchCountsUntilItEnds() {
    readers.setWatched(true);
    assertThat(turnAt(0)).containsExactly(new Input.LocalReaders(true));
    assertThat(turnAt(60_000)).isEmpty();
    readers.setWatched(false);
    assertThat(turnAt(60_010)).isEmpty();
    assertThat(turnAt(61_010)).containsExactly(new Input.LocalReaders(false));
  }
}
