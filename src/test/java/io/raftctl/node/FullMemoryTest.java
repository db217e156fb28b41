package io.raftctl.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.node.space.Memory;
import io.raftctl.node.space.MemoryGuard;
import io.raftctl.store.KeyValueStore;
import org.junit.jupiter.api.Test;

/// A node whose memory is so full that it takes no command, not even a deletion.
class FullMemoryTest {
  private static final Memory FULL = new Memory(1000, () -> 950);

  @Test
  void refusalNamesTheMemoryAndNotTheDisk() {
    KeyValueStore store = new KeyValueStore();
    LoneNode node = new LoneNode(store, new MemoryGuard(FULL, () -> 0, store::frees));

    node.submit("del a".getBytes(UTF_8));
    node.turn();

    assertThat(node.answers)
        .containsExactly(
            new Answer.Unavailable(
                "the memory of node 1, which leads, is full; start the nodes with more memory,"
                    + " then try again",
                true));
  }
}
