package io.raftctl.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.node.events.Event;
import io.raftctl.node.events.NodeFeed;
import io.raftctl.node.events.NodeState;
import io.raftctl.node.events.Purpose;
import io.raftctl.node.space.Memory;
import io.raftctl.node.space.MemoryGuard;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.store.KeyValueStore;
import io.raftctl.transport.LinkFaults;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A node reports its log only to readers. Its other events say so.
class UnrecordedLogTest {
  private final LoneNode node =
      new LoneNode(
          new KeyValueStore(), new MemoryGuard(new Memory(1000, () -> 0), () -> 0, _ -> false));
  private long nowMicros = 1_000_000_000;
  private final NodeFeed feed =
      new NodeFeed(LoneNode.SELF, new LinkFaults(LoneNode.SELF), () -> nowMicros, () -> false);

  @BeforeEach
  void writeWithoutReaders() {
    feed.starts(node.loop, 1_000, () -> {});
    feed.turned();
    node.submit("put k v".getBytes(UTF_8));
    node.settle();
    feed.turned();
  }

  private List<NodeState> states() {
    return feed.open(Purpose.VIEW).next().stream()
        .map(Event::now)
        .filter(Objects::nonNull)
        .toList();
  }

  @Test
  void logIsRecordedFromTheFirstReaderOn() {
    assertThat(states()).isNotEmpty().allMatch(NodeState::unrecorded);

    feed.turned();

    assertThat(states().getLast())
        .returns(false, NodeState::unrecorded)
        .returns(node.loop.raft().commitIndex(), state -> state.log().commit());
  }

  @Test
  void logIsUnrecordedOnceTheLastReaderHasGone() {
    assertThat(states()).isNotEmpty();
    feed.turned();
    nowMicros += 60_000_000;
    feed.turned(); // Notices that the reader has gone.
    feed.turned();

    assertThat(states().getLast().unrecorded()).isTrue();
  }

  /// A node keeps rare events for longer than those between them.
  @Test
  void logIsUnrecordedWhereEventsWereReplaced() {
    assertThat(states()).isNotEmpty();
    feed.turned();
    for (int term = 1; term <= 3000; term++) {
      nowMicros += 3_000;
      feed.sends(
          List.of(
              new Message.RequestVote(
                  LoneNode.SELF, new NodeId("2"), term, EntryId.NONE, false, 1)));
    }

    assertThat(states()).isNotEmpty().allMatch(NodeState::unrecorded);
  }
}
