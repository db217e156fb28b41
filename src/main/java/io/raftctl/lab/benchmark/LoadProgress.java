package io.raftctl.lab.benchmark;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/// The phase of a run. The thread that controls the run shares it with the threads that send the
/// requests.
final class LoadProgress {
  private enum Phase {
    /// For reads, every key is first written once, so that each read finds a value.
    WARMING_UP,
    MEASURING,
    /// No new request is sent.
    ENDING
  }

  private final int keys;
  private final AtomicInteger begun = new AtomicInteger();
  private final CountDownLatch unfilled;
  private volatile Phase phase = Phase.WARMING_UP;

  /// @param keys the number of keys to write before the warm-up
  LoadProgress(int keys) {
    this.keys = keys;
    this.unfilled = new CountDownLatch(keys);
  }

  /// Returns the next key to write before the warm-up, each key once; -1 if none is left.
  int nextUnwritten() {
    int key = begun.get() >= keys ? keys : begun.getAndIncrement();
    return key < keys ? key : -1;
  }

  /// The first write of a key has ended, successfully or not.
  void filledOne() {
    unfilled.countDown();
  }

  void awaitFilled() throws InterruptedException {
    unfilled.await();
  }

  void measure() {
    phase = Phase.MEASURING;
  }

  void end() {
    phase = Phase.ENDING;
  }

  boolean isMeasuring() {
    return phase == Phase.MEASURING;
  }

  boolean isEnding() {
    return phase == Phase.ENDING;
  }
}
