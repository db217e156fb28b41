package io.raftctl.service.store.watch;

import io.raftctl.service.Background;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/// Runs a task in the background after each request, and never twice at the same time. Requests
/// during a run lead to one more run. Any thread may request; it does not wait.
final class RepeatedTask {
  private final Background background;
  private final Runnable task;
  private final Supplier<Duration> pause;

  /// The requests that no finished run has served.
  private final AtomicInteger requests = new AtomicInteger();

  /// @param pause the least time between two runs
  RepeatedTask(Background background, Runnable task, Supplier<Duration> pause) {
    this.background = background;
    this.task = task;
    this.pause = pause;
  }

  void request() {
    if (requests.getAndIncrement() == 0) {
      background.soon(this::run);
    }
  }

  private void run() {
    int served = requests.get();
    task.run();
    Duration wait = pause.get();
    if (wait.isZero()) {
      runAgainIfRequested(served);
    } else {
      background.brieflyAfter(wait, () -> runAgainIfRequested(served));
    }
  }

  private void runAgainIfRequested(int served) {
    if (requests.addAndGet(-served) != 0) {
      background.soon(this::run);
    }
  }
}
