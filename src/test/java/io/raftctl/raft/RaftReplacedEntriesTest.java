package io.raftctl.raft;

import static io.raftctl.raft.kit.Shorthand.append;
import static io.raftctl.raft.kit.Shorthand.at;
import static io.raftctl.raft.kit.Shorthand.entriesFrom;
import static io.raftctl.raft.kit.Shorthand.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.kit.CoreNode;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.NodeIncarnation;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A turn repairs an entry, and then replaces it. Nothing of the old entry may reach the disk.
class RaftReplacedEntriesTest {
  private static final Input REPAIR =
      received(
          new Message.EntriesReply(id(3), id(1), entriesFrom(3, "1:b"), List.of(), 1, null, null));

  private final Raft raft;

  RaftReplacedEntriesTest() {
    CoreNode node = CoreNode.of(1, 3, "1 1:a 1:b 1:c");
    node.crash();
    node.disk.damage(3);
    node.restart();
    raft = node.raft();
  }

  private static Input received(Message message) {
    return new Input.Received(message, NodeIncarnation.UNKNOWN, FormatVersion.FIRST, null);
  }

  @Test
  void repairAloneIsWritten() {
    assertThat(raft.step(List.of(REPAIR)).repair()).isEqualTo(entriesFrom(3, "1:b"));
  }

  @Test
  void newLeaderReplacesTheRepairedEntry() {
    Effects turn = raft.step(List.of(REPAIR, received(append(2, 1, 2, at(2, 1), "2:x", 0))));

    assertThat(turn.repair()).isEmpty();
    assertThat(turn.append()).isEqualTo(entriesFrom(3, "2:x"));
  }

  @Test
  void snapshotReplacesAllEntriesOfItsTurn() {
    Effects turn =
        raft.step(
            List.of(
                REPAIR,
                received(append(2, 1, 1, at(4, 1), "1:d", 0)),
                new Input.SnapshotReceived(id(2), at(9, 2), null)));

    assertThat(turn.repair()).isEmpty();
    assertThat(turn.append()).isEmpty();
    assertThat(raft.isDamaged()).isFalse();
  }
}
