package io.raftctl.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.node.events.Event;
import io.raftctl.node.events.NodeFeed;
import io.raftctl.node.events.NodeState;
import io.raftctl.node.events.Obstacle;
import io.raftctl.node.events.Purpose;
import io.raftctl.node.space.Memory;
import io.raftctl.node.space.MemoryGuard;
import io.raftctl.raft.Entry;
import io.raftctl.raft.Input;
import io.raftctl.raft.log.DamagedEntry;
import io.raftctl.raft.role.NodeRole;
import io.raftctl.store.KeyValueStore;
import io.raftctl.transport.LinkFaults;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// The events of a node say why it takes no writes.
class ObstacleTest {
  private final AtomicBoolean programFails = new AtomicBoolean();
  private final NodeFeed feed =
      new NodeFeed(
          LoneNode.SELF, new LinkFaults(LoneNode.SELF), () -> 1_000_000, programFails::get);

  private LoneNode start(int quotaPermille) {
    LoneNode node =
        new LoneNode(
            new KeyValueStore(),
            new MemoryGuard(new Memory(1000, () -> 0), () -> quotaPermille, _ -> false));
    node.submit("put k v".getBytes(UTF_8));
    node.turn();
    feed.starts(node.loop, 1_000, () -> {});
    return node;
  }

  private NodeState state() {
    Event now = feed.open(Purpose.VIEW).state();
    assertThat(now).isNotNull();
    assertThat(now.now()).isNotNull();
    return now.now();
  }

  @Test
  void memoryAtItsQuotaIsReported() {
    start(1000);
    assertThat(state().obstacle()).isEqualTo(Obstacle.MEMORY);
  }

  @Test
  void programIsReportedUntilItAnswersAgain() {
    LoneNode node = start(0);
    assertThat(state().obstacle()).isNull();
    programFails.set(true);
    node.turn();
    feed.turned();
    assertThat(state().obstacle()).isEqualTo(Obstacle.PROGRAM);
    programFails.set(false);
    node.turn();
    feed.turned();
    assertThat(state().obstacle()).isNull();
  }

  /// No other node has a copy of the entry.
  @Test
  void damagedNodeHasNoElectionTimeout() {
    LoneNode node = start(0);
    Entry entry = node.loop.appended().getFirst();
    node.next.add(
        new Input.Unreadable(
            new DamagedEntry(entry.id(), entry.kind(), entry.data().length, 0), false));
    node.turn();
    feed.turned();
    assertThat(state().role()).isEqualTo(NodeRole.FOLLOWER);
    assertThat(state().obstacle()).isEqualTo(Obstacle.DAMAGE);
    assertThat(state().timeout().dueMicros()).isZero();
  }
}
