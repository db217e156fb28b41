package io.raftctl.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.NodeId;
import io.raftctl.statemachine.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CatchUpTest {
  private static final NodeId ONE = new NodeId("1");
  private static final NodeId TWO = new NodeId("2");
  private static final Answer DONE = new Answer.Done(new EntryId(1, 1), Reply.ok(""));

  private final PendingRequests pending = new PendingRequests();
  private final List<Input> reads = new ArrayList<>();
  private final AtomicInteger timesOver = new AtomicInteger();
  private final CatchUp catchUp = new CatchUp(pending, reads::add, timesOver::incrementAndGet);

  /// Answers a read of the node.
  private void answer(int number, Answer answer) {
    pending.settle(((Input.Read) reads.get(number)).ticket(), answer);
  }

  @Test
  void nodeHasCaughtUpOnceItsReadIsAnswered() {
    catchUp.turned(1, null);
    assertThat(reads).as("no leader is known").isEmpty();
    catchUp.turned(1, ONE);
    catchUp.turned(1, ONE);
    assertThat(reads).hasSize(1);
    assertThat(catchUp.isOver()).isFalse();
    answer(0, DONE);
    assertThat(catchUp.isOver()).isTrue();
    catchUp.turned(1, ONE);
    assertThat(catchUp.isOver()).isTrue();
    assertThat(reads).hasSize(1);
  }

  @Test
  void answerToAReadUnderAnEarlierLeaderDoesNotCount() {
    catchUp.turned(1, ONE);
    catchUp.turned(1, null);
    answer(0, DONE);
    assertThat(catchUp.isOver()).isFalse();
    assertThat(timesOver).hasValue(0);
    catchUp.turned(2, TWO);
    answer(1, DONE);
    assertThat(catchUp.isOver()).isTrue();
    catchUp.turned(3, TWO);
    assertThat(catchUp.isOver()).isFalse();
    assertThat(timesOver).hasValue(1);
  }

  @Test
  void failedReadIsRepeatedInAnotherTick() {
    catchUp.turned(1, ONE);
    answer(0, new Answer.Unavailable("busy"));
    catchUp.turned(1, ONE);
    assertThat(reads).hasSize(1);
    pending.tick();
    catchUp.turned(1, ONE);
    assertThat(reads).hasSize(2);
    answer(1, DONE);
    assertThat(catchUp.isOver()).isTrue();
  }
}
