package io.raftctl.testing;

import java.time.Duration;

/// Waits until something has happened, up to a deadline. No other class of the tests calls
/// `Thread.sleep`.
public final class Await {
  private static final Duration DEADLINE = Duration.ofSeconds(60);
  private static final long POLL_MILLIS_MAX = 50;
  private static final long COSTLY_POLL_MILLIS_MAX = 200;

  private Await() {}

  /// The awaited condition. An exception means "not yet", and is the failure's cause if it stays.
  @FunctionalInterface
  public interface Condition {
    /// Whether it has happened.
    boolean holds() throws Exception;
  }

  /// Waits for up to a minute, so that a slow machine does not fail the test.
  ///
  /// @param what ends the sentence "this did not happen: ..."
  public static void until(String what, Condition condition) {
    until(what, DEADLINE, condition);
  }

  /// Waits until the condition holds, and fails if it does not within the given time.
  public static void until(String what, Duration atMost, Condition condition) {
    long start = System.nanoTime();
    long pollMillis = 1;
    Exception last = null;
    do {
      long asked = System.nanoTime();
      try {
        if (condition.holds()) {
          return;
        }
        last = null;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new AssertionError("interrupted while waiting for: " + what, e);
      } catch (Exception e) {
        last = e;
      }
      // The pause is longer after a costly check, so that the awaited processes get the processor.
      long costMillis = (System.nanoTime() - asked) / 1_000_000;
      sleep(what, Math.clamp(2 * costMillis, pollMillis, COSTLY_POLL_MILLIS_MAX));
      pollMillis = Math.min(2 * pollMillis, POLL_MILLIS_MAX);
    } while (System.nanoTime() - start < atMost.toNanos());
    String found = last == null ? "" : "\n" + last.getMessage();
    throw new AssertionError("within " + atMost + ", this did not happen: " + what + found, last);
  }

  private static void sleep(String what, long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for: " + what, e);
    }
  }
}
