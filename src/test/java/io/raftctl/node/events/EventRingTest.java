package io.raftctl.node.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.node.events.EventRing.Numbered;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// The last events, written by one thread and read by others.
class EventRingTest {
  private final EventRing ring = new EventRing(8);

  private void add(long number) {
    ring.add(new Numbered(number, new Event(number, null, null, null)));
  }

  private List<Long> after(long number) {
    return ring.after(number).stream().map(Numbered::number).toList();
  }

  @Test
  void readerGetsTheEventsAfterItsLastOne() {
    assertThat(after(0)).isEmpty();
    for (long number = 1; number <= 5; number++) {
      add(number);
    }
    assertThat(after(0)).containsExactly(1L, 2L, 3L, 4L, 5L);
    assertThat(after(3)).containsExactly(4L, 5L);
    assertThat(after(5)).isEmpty();
  }

  @Test
  void oldEventsAreReplaced() {
    for (long number = 1; number <= 20; number++) {
      add(number);
    }
    assertThat(after(0)).containsExactly(13L, 14L, 15L, 16L, 17L, 18L, 19L, 20L);
  }

  @Test
  void readerSeesNoMixtureWhileTheWriterGoesOn() throws InterruptedException {
    AtomicBoolean ended = new AtomicBoolean();
    Thread writer =
        Thread.ofPlatform()
            .start(() -> {
              for (long number = 1; number <= 200_000; number++) {
                add(number);
              }
              ended.set(true);
            });
    while (!ended.get()) {
      List<Long> seen = after(0);
      for (int i = 1; i < seen.size(); i++) {
        assertThat(seen.get(i)).isEqualTo(seen.get(i - 1) + 1);
      }
    }
    writer.join();
    assertThat(after(0)).hasSize(8).endsWith(200_000L);
  }
}
