package io.raftctl.lab.simulation.invariants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.raft.NodeId;
import io.raftctl.statemachine.Reply;
import java.util.List;
import org.junit.jupiter.api.Test;

class TurnWorkTest {
  private final TurnWork work = new TurnWork(new NodeId("1"), 10);

  @Test
  void tooManyCommandsInOneTurnAreReported() {
    byte[] command = new byte[8];
    for (int turn = 0; turn < 3; turn++) {
      work.turnBegins();
      work.runs(command);
      work.runs(command);
      assertThatThrownBy(() -> work.runs(command)).hasMessageContaining("16 bytes of commands");
      work.turnEnded();
    }
    work.runs(command);
    work.runs(command);
  }

  @Test
  void longReplyWithinATurnIsReported() {
    Reply reply = work.watched(Reply.madeLater(List.of("a", "b")));
    work.turnBegins();
    assertThatThrownBy(reply::text).hasMessageContaining("makes a long reply");
    assertThat(work.watched(Reply.ok("short")).text()).isEqualTo("short");
    work.turnEnded();
    assertThat(reply.text()).isEqualTo("ab");
  }
}
