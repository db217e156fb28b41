package io.raftctl.node;

import io.raftctl.testing.Soak;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jetbrains.lincheck.Lincheck;
import org.junit.jupiter.api.Test;

/// The hand-over between real threads, which the simulator does not run. Lincheck chooses the
/// switches between them.
@Soak
class InterleavingsTest {
  private static final int SCHEDULES = 300;

  private static void together(Runnable... actions) {
    List<Thread> threads = Stream.of(actions).map(Thread::new).toList();
    threads.forEach(Thread::start);
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static final class CountedTurns implements TurnThreads.Turns {
    private final AtomicInteger running = new AtomicInteger();
    private volatile boolean hasOverlapped;

    @Override
    public boolean isNextShort() {
      return true;
    }

    @Override
    public long take(boolean isForced, boolean isShort) {
      enter();
      running.decrementAndGet();
      return System.nanoTime() + 1_000_000_000;
    }

    void enter() {
      if (running.incrementAndGet() > 1) {
        hasOverlapped = true;
      }
    }
  }

  @Test
  void turnsOverlapNeitherEachOtherNorTheClosingOfTheNode() {
    Lincheck.runConcurrentTest(
        SCHEDULES,
        () -> {
          CountedTurns turns = new CountedTurns();
          TurnThreads threads = new TurnThreads("turns", turns, Runnable::run);
          threads.start();
          together(threads::arrived, () -> close(threads, turns));
          if (turns.hasOverlapped) {
            throw new AssertionError("two threads have used the node at once");
          }
        });
  }

  private static void close(TurnThreads threads, CountedTurns turns) {
    threads.stop();
    try {
      threads.join();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    turns.enter();
  }
}
