package io.raftctl.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.node.events.Event;
import io.raftctl.node.events.NodeFeed;
import io.raftctl.node.events.Purpose;
import io.raftctl.node.space.Memory;
import io.raftctl.node.space.MemoryGuard;
import io.raftctl.raft.Entry;
import io.raftctl.raft.Input;
import io.raftctl.raft.log.DamagedEntry;
import io.raftctl.raft.role.NodeRole;
import io.raftctl.store.KeyValueStore;
import io.raftctl.transport.LinkFaults;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/// A leader whose disk loses an entry. The entry is still in its memory.
class DamagedLeaderTest {
  @Test
  void eventSaysWhyItStopsLeading() {
    LoneNode node =
        new LoneNode(
            new KeyValueStore(), new MemoryGuard(new Memory(1000, () -> 0), () -> 0, _ -> false));
    NodeFeed feed =
        new NodeFeed(LoneNode.SELF, new LinkFaults(LoneNode.SELF), () -> 1_000_000, () -> false);
    node.submit("put k v".getBytes(UTF_8));
    node.turn();
    Entry entry = node.loop.appended().getFirst();
    feed.starts(node.loop, 1_000, () -> {});

    node.next.add(new Input.Unreadable(damaged(entry), false));
    node.turn();
    feed.turned();

    assertThat(node.loop.raft().repaired()).isEqualTo(1);
    assertThat(feed.open(Purpose.VIEW).next().getLast())
        .satisfies(event -> assertThat(event.what()).isEqualTo(new Event.Damaged()))
        .satisfies(event -> assertThat(event.now().role()).isEqualTo(NodeRole.FOLLOWER));
  }

  private static DamagedEntry damaged(Entry entry) {
    CRC32C checksum = new CRC32C();
    checksum.update(entry.data());
    return new DamagedEntry(
        entry.id(), entry.kind(), entry.data().length, (int) checksum.getValue());
  }
}
