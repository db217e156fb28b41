package io.raftctl.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.node.space.Memory;
import io.raftctl.node.space.MemoryGuard;
import io.raftctl.raft.RaftConfig;
import io.raftctl.store.KeyValueStore;
import org.junit.jupiter.api.Test;

/// A command with a long reply is the last one of its turn, and leaves the rest of its batch.
class ApplyBacklogTest {
  private static final int BATCH_BYTES = (int) RaftConfig.Limits.DEFAULT.messageBytesMax();
  private static final int PUTS_PER_BATCH = 256;

  private final LoneNode node =
      new LoneNode(
          new KeyValueStore(), new MemoryGuard(new Memory(1000, () -> 0), () -> 0, _ -> false));

  private void submit(int count, String command) {
    for (int number = 0; number < count; number++) {
      node.submit(command.getBytes(UTF_8));
    }
  }

  @Test
  void turnAfterLongRepliesAppliesOneBatchAtMost() {
    submit(1, "put long " + "x".repeat(InlineApplier.SHORT_REPLY_CHARS + 1));
    node.settle();
    submit(3, "get long");
    submit(3 * PUTS_PER_BATCH, "put k " + "x".repeat(BATCH_BYTES / PUTS_PER_BATCH));

    while (node.pending.size() > 0) {
      int before = node.answers.size();
      node.turn();
      assertThat(node.answers.size() - before).isLessThanOrEqualTo(PUTS_PER_BATCH);
    }
    assertThat(node.answers)
        .hasSize(4 + 3 * PUTS_PER_BATCH)
        .allMatch(Answer.Done.class::isInstance);
  }
}
