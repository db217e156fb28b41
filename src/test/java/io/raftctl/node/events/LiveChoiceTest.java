package io.raftctl.node.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.node.events.NodeState.Timeout;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import org.junit.jupiter.api.Test;

/// The events of a real node for a viewer and for a recording.
class LiveChoiceTest {
  private static final NodeId ONE = new NodeId("1");
  private static final NodeId TWO = new NodeId("2");
  private static final long SECOND = 1_000_000;

  private final LiveChoice choice = new LiveChoice(() -> true);

  /// Offers 13 heartbeats and some answers to entries in each of ten seconds; returns the number of
  /// chosen heartbeats.
  private int heartbeats(int answersPerSecond) {
    int chosen = 0;
    for (long second = 1; second <= 10; second++) {
      for (long i = 0; i < answersPerSecond; i++) {
        long index = second * answersPerSecond + i;
        choice.takesMessage(
            second * SECOND, new Message.AppendAccepted(TWO, ONE, 1, index, index, true), TWO);
      }
      for (long i = 0; i < 13; i++) {
        Message heartbeat = new Message.Heartbeat(ONE, TWO, 1, 13 * second + i, 0);
        chosen += choice.takesMessage(second * SECOND + i, heartbeat, TWO) ? 1 : 0;
      }
    }
    return chosen;
  }

  @Test
  void viewerGetsEachHeartbeatOfAQuietNode() {
    choice.setViewed(true);
    assertThat(heartbeats(10)).isEqualTo(130);
  }

  @Test
  void busyNodeReportsFewHeartbeats() {
    choice.setViewed(true);
    assertThat(heartbeats(1000)).isBetween(4, 30);
  }

  @Test
  void recordingGetsFewHeartbeats() {
    assertThat(heartbeats(0)).isBetween(4, 30);
  }

  @Test
  void timeoutThatBeginsAgainIsRecordedBeforeItsOldEnd() {
    Timeout reported = new Timeout(10 * SECOND, 3 * SECOND);
    assertThat(choice.takesTimeout(7 * SECOND, reported)).isFalse();
    assertThat(choice.takesTimeout(9 * SECOND + 1, reported)).isTrue();
    assertThat(choice.takesTimeout(9 * SECOND + 1, Timeout.NONE)).isFalse();
  }
}
