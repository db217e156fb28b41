package io.raftctl.lab.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Problem;
import io.raftctl.api.RequestId;
import io.raftctl.client.Outcome;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// The gaps between answers. The test decides when an answer arrives.
class ClosedLoopTest {
  private static final Outcome DONE = new Outcome.Done(new RequestId(1, 1), 1, 1, true, "OK");

  private final Deque<Consumer<? super Outcome>> requests = new ArrayDeque<>();
  private final LoadProgress progress = new LoadProgress(0);
  private final ClosedLoop loop =
      new ClosedLoop(new Held(), new Commands(LoadTest.load(1, 16, 64, 0), 1), progress, 2);

  private void answer() {
    requests.remove().accept(DONE);
  }

  @Test
  void stallUntilAfterTheEndIsAGap() {
    loop.start();
    answer();
    progress.measure();
    progress.end();
    assertThat(loop.longestGapNanos()).isZero();
    answer();
    assertThat(loop.longestGapNanos()).isPositive();
  }

  @Test
  void failuresDoNotEndAGap() {
    long before = System.nanoTime();
    loop.start();
    long started = System.nanoTime();
    progress.measure();
    Outcome refused = new Outcome.NotApplied(RequestId.NONE, Problem.unavailable("it is down", ""));
    long last = started;
    for (int i = 0; i < 1000; i++) {
      last = System.nanoTime();
      requests.remove().accept(refused);
    }
    assertThat(loop.longestGapNanos()).isBetween(last - started, System.nanoTime() - before);
    assertThat(loop.writes().reason()).isEqualTo("it is down");
  }

  @Test
  void gapsBeforeTheMeasuredTimeDoNotCount() {
    loop.start();
    answer();
    answer();
    assertThat(loop.longestGapNanos()).isZero();
  }

  /// Answers no request by itself.
  private final class Held implements Connection {
    @Override
    public void write(byte[] command, Consumer<? super Outcome> done) {
      requests.add(done);
    }

    @Override
    public void read(byte[] command, Consumer<? super Outcome> done) {
      requests.add(done);
    }
  }
}
