package io.raftctl.cli.node;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.LongFunction;

/// Writes log lines on a thread of its own, so that a reader that has stopped cannot stop the node.
/// Any thread may call.
///
/// A caller waits briefly for its line. So the line is usually written even if the process ends
/// right afterwards.
final class LogOutput {
  private static final Duration WAIT_MAX = Duration.ofMillis(100);
  private static final Duration BLOCKED_AFTER = Duration.ofSeconds(3);

  /// Further lines are dropped while so many characters are not written.
  static final int QUEUED_CHARS_MAX = 1 << 20;

  private final PrintStream target;
  private final LongFunction<String> droppedNotice;

  // Guarded by this object.

  /// The first line is being written.
  private final Queue<String> lines = new ArrayDeque<>();

  private long queuedChars;
  private long written;
  private long dropped;

  /// The time since which the queue has not been empty.
  private long behindSinceNanos;

  /// The time at which the write of the first line began.
  private long writingSinceNanos;

  /// @param droppedNotice makes the line that replaces a number of dropped ones
  LogOutput(PrintStream target, LongFunction<String> droppedNotice) {
    this.target = target;
    this.droppedNotice = droppedNotice;
    Thread.ofPlatform().daemon().name("log").start(this::run);
  }

  synchronized void write(String line) {
    if (queuedChars >= QUEUED_CHARS_MAX) {
      dropped++;
      return;
    }
    if (lines.isEmpty()) {
      behindSinceNanos = System.nanoTime();
      writingSinceNanos = behindSinceNanos;
    }
    add(line);
    notifyAll();
    awaitWritten(written + lines.size());
  }

  private void add(String line) {
    lines.add(line);
    queuedChars += line.length();
  }

  /// Callers do not wait at all while the reader has been behind for longer than [#WAIT_MAX].
  private void awaitWritten(long count) {
    long endNanos = behindSinceNanos + WAIT_MAX.toNanos();
    try {
      while (written < count && endNanos - System.nanoTime() > 0) {
        NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try {
      while (true) {
        target.append(awaitLine()).flush();
        finishLine();
      }
    } catch (InterruptedException e) {
      throw new AssertionError("no other code knows this thread", e);
    }
  }

  private synchronized String awaitLine() throws InterruptedException {
    while (lines.isEmpty()) {
      wait();
    }
    return lines.element();
  }

  private synchronized void finishLine() {
    queuedChars -= lines.remove().length();
    written++;
    writingSinceNanos = System.nanoTime();
    if (dropped > 0 && queuedChars < QUEUED_CHARS_MAX) {
      add(droppedNotice.apply(dropped));
      dropped = 0;
    }
    notifyAll();
  }

  synchronized Optional<Duration> blockedTime() {
    Duration time = Duration.ofNanos(System.nanoTime() - writingSinceNanos);
    return lines.isEmpty() || time.compareTo(BLOCKED_AFTER) < 0
        ? Optional.empty()
        : Optional.of(time);
  }
}
