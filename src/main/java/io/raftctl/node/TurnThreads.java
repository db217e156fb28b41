package io.raftctl.node;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Decides when a node takes a turn, and on which thread. Turns never overlap, so "the loop's
/// thread" means the thread that takes the current turn.
///
/// The thread that serves the sockets takes short turns itself. Their inputs and outputs pass
/// through it anyway, and two switches between threads would cost more than such a turn. A thread
/// of this class takes the others: long turns, those that may use the disk, those that a timer
/// causes, and those after which work is left. So a busy node uses two processors.
final class TurnThreads {
  interface Turns {
    /// Whether the next turn is short, and certainly does not use the disk.
    boolean isNextShort();

    /// Takes a turn, and throws nothing.
    ///
    /// @param isForced whether a turn is needed even without any input
    /// @param isShort whether the turn must leave long inputs to the next one
    /// @return the time by `System.nanoTime` at which the next turn is due if no input arrives
    long take(boolean isForced, boolean isShort);
  }

  private final Turns turns;
  private final @Nullable Executor sockets;
  private final Thread thread;
  private final ReentrantLock turning = new ReentrantLock();
  private final AtomicBoolean isAnnounced = new AtomicBoolean();
  private final AtomicBoolean isWanted = new AtomicBoolean();
  private volatile long dueNanos = System.nanoTime();

  /// The time at which the thread ends its wait. It is not woken if a turn moves `dueNanos` back.
  private volatile long plannedNanos = dueNanos;

  private volatile boolean isStarted;
  private volatile boolean isStopped;

  /// @param sockets runs a task after the requests and messages that arrive together; null if the
  ///   node has no sockets
  TurnThreads(String name, Turns turns, @Nullable Executor sockets) {
    this.turns = turns;
    this.sockets = sockets;
    this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
  }

  void start() {
    isStarted = true;
    thread.start();
  }

  /// Causes a turn for an input. Inputs that arrive together share one turn.
  void arrived() {
    if (sockets == null) {
      wake();
    } else if (isAnnounced.compareAndSet(false, true)) {
      sockets.execute(this::takeIfShort);
    }
  }

  /// Causes a turn, even without an input.
  void wake() {
    isWanted.set(true);
    LockSupport.unpark(thread);
  }

  private void takeIfShort() {
    isAnnounced.set(false);
    if (!isStarted || !turning.tryLock()) {
      wake();
      return;
    }
    if (!turns.isNextShort()) {
      turning.unlock();
      wake();
      return;
    }
    takeAndUnlock(false, true);
    if (dueNanos - plannedNanos < 0) {
      LockSupport.unpark(thread);
    }
  }

  private void run() {
    while (!isStopped) {
      long due = dueNanos;
      plannedNanos = due;
      long left = due - System.nanoTime();
      boolean isForced = isWanted.getAndSet(false);
      if (isForced || left <= 0) {
        turning.lock();
        takeAndUnlock(isForced, false);
        // The lock may have consumed the signal of a wake, so the loop checks before it waits.
      } else if (due == dueNanos) {
        LockSupport.parkNanos(left);
      }
    }
  }

  private void takeAndUnlock(boolean isForced, boolean isShort) {
    try {
      if (!isStopped) {
        dueNanos = turns.take(isForced, isShort);
      }
    } finally {
      turning.unlock();
    }
  }

  /// Prevents further turns. It interrupts no thread: that would close files during a write.
  void stop() {
    isStopped = true;
    LockSupport.unpark(thread);
  }

  /// Waits for the end of the last turn, after [#stop].
  void join() throws InterruptedException {
    thread.join();
    turning.lock();
    takeAndUnlock(false, false); // It takes no turn any more.
  }
}
