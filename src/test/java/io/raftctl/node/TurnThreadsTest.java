package io.raftctl.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The thread of each turn. The thread of the test stands for the one that serves the sockets.
class TurnThreadsTest implements TurnThreads.Turns {
  private static final String OWN = "turns";

  private final List<Runnable> socketTasks = new ArrayList<>();
  private final TurnThreads threads = new TurnThreads(OWN, this, socketTasks::add);
  private final BlockingQueue<Thread> takers = new LinkedBlockingQueue<>();

  /// Each turn on the own thread needs a permit to end.
  private final Semaphore ends = new Semaphore(1);

  private volatile boolean isShort = true;
  private volatile Duration waitAfterShortTurn = Duration.ofHours(1);

  @Override
  public boolean isNextShort() {
    return isShort;
  }

  @Override
  public long take(boolean isForced, boolean isShortTurn) {
    takers.add(Thread.currentThread());
    if (!Thread.currentThread().getName().equals(OWN)) {
      return System.nanoTime() + waitAfterShortTurn.toNanos();
    }
    ends.acquireUninterruptibly();
    return System.nanoTime() + Duration.ofHours(1).toNanos();
  }

  @BeforeEach
  void takeTheFirstTurn() throws InterruptedException {
    threads.start();
    Thread own = takers.take();
    Await.until("the thread waits", () -> own.getState() == Thread.State.TIMED_WAITING);
  }

  @AfterEach
  void stop() throws InterruptedException {
    threads.stop();
    ends.release(100);
    threads.join();
  }

  private void arrive() {
    threads.arrived();
    socketTasks.removeFirst().run();
  }

  @Test
  void inputsThatArriveTogetherShareAShortTurnOnTheThreadOfTheSockets() {
    threads.arrived();
    threads.arrived();
    arrive();
    assertThat(socketTasks).isEmpty();
    assertThat(takers).containsExactly(Thread.currentThread());
  }

  @Test
  void longTurnLeavesTheSocketsFree() throws InterruptedException {
    isShort = false;
    arrive();
    assertThat(takers.take().getName()).isEqualTo(OWN);
  }

  @Test
  void inputDuringATurnGetsTheNextOne() throws InterruptedException {
    threads.wake();
    assertThat(takers.take().getName()).isEqualTo(OWN);
    arrive();
    assertThat(takers).as("turns that overlap").isEmpty();
    ends.release();
    assertThat(takers.take().getName()).isEqualTo(OWN);
  }

  @Test
  void shortTurnCanBringTheTimerForward() throws InterruptedException {
    waitAfterShortTurn = Duration.ofMillis(1);
    arrive();
    assertThat(takers.take()).isEqualTo(Thread.currentThread());
    assertThat(takers.take().getName()).isEqualTo(OWN);
  }

  @Test
  void stoppedNodeTakesNoTurn() throws InterruptedException {
    threads.stop();
    threads.join();
    arrive();
    assertThat(takers).isEmpty();
  }
}
