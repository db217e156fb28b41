package io.raftctl.server.etcd;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Runs a task on a virtual thread after each request, and never twice at the same time. Requests
/// during a run lead to one more run. Any thread may request; it does not wait.
final class RepeatedTask {
  private final String name;
  private final Supplier<Duration> pause;
  private final Runnable task;

  /// The requests that no finished run has served. A thread exists while there are any.
  private final AtomicInteger requests = new AtomicInteger();

  /// @param name the name of the thread in a thread dump
  RepeatedTask(String name, Runnable task) {
    this(name, task, () -> Duration.ZERO);
  }

  /// @param pause the least time between two runs
  RepeatedTask(String name, Runnable task, Supplier<Duration> pause) {
    this.name = name;
    this.pause = pause;
    this.task = task;
  }

  void request() {
    if (requests.getAndIncrement() == 0) {
      Thread.ofVirtual().name(name).start(this::run);
    }
  }

  private void run() {
    int served = requests.get();
    while (served != 0) {
      task.run();
      LockSupport.parkNanos(pause.get().toNanos());
      served = requests.addAndGet(-served);
    }
  }
}
