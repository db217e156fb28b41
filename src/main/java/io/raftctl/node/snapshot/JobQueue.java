package io.raftctl.node.snapshot;

import java.io.IOException;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;

/// Runs jobs one after another on a serial executor. Each step of a job is a task of its own, so
/// that the simulator can take turns and crash between two of them.
public final class JobQueue implements Executor {
  private final Executor thread;
  private final Deque<Runnable> steps = new ConcurrentLinkedDeque<>();

  /// A step that uses the disk.
  @FunctionalInterface
  interface Step {
    void run() throws IOException;
  }

  JobQueue(Executor thread) {
    this.thread = thread;
  }

  /// Adds a job. Any thread may call this.
  @Override
  public void execute(Runnable job) {
    steps.addLast(job);
    thread.execute(this::runNext);
  }

  /// Called by the current job, which continues before any other one begins.
  void continueWith(Runnable step) {
    steps.addFirst(step);
    thread.execute(this::runNext);
  }

  private void runNext() {
    steps.removeFirst().run();
  }
}
