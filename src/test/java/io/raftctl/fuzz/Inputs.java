package io.raftctl.fuzz;

import com.sun.management.ThreadMXBean;
import io.raftctl.testing.Depth;
import java.lang.management.ManagementFactory;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;

/// Tries many inputs, each drawn from its own seed. A failure names the seed and the command that
/// repeats it.
///
/// A build tries a few, always the same ones. `-Dfuzz.inputs=10000000` sets their total number in
/// all fuzz tests, and `-Dfuzz.seed=S` the first seed.
public final class Inputs {
  private static final long FIRST_SEED = Long.getLong("fuzz.seed", 1);
  private static final Long WANTED = Long.getLong("fuzz.inputs");

  /// The time limit for one input, which finds endless loops.
  private static final long MILLIS_MAX = 30_000;

  private final Class<?> test;
  private final double share;
  private final long few;
  private final long bytesMax;

  /// Tries one input.
  @FunctionalInterface
  public interface Attempt {
    void on(RandomGenerator random) throws Exception;
  }

  /// @param share the test's share of the inputs of `-Dfuzz.inputs`
  /// @param few the number of inputs at full depth; every other build tries a quarter of it
  /// @param bytesMax the most memory that the thread may allocate for one input, including freed
  ///   memory
  public Inputs(Class<?> test, double share, int few, long bytesMax) {
    this.test = test;
    this.share = share;
    this.few = Depth.count(few / 4, few);
    this.bytesMax = bytesMax;
  }

  /// Tries all inputs, up to the first failure.
  public void each(Attempt attempt) throws InterruptedException {
    long count = WANTED == null ? few : Math.max(1, (long) (WANTED * share));
    AtomicLong seed = new AtomicLong(FIRST_SEED);
    AtomicReference<Throwable> failure = new AtomicReference<>();
    Thread thread =
        Thread.ofPlatform()
            .name("fuzz")
            .daemon()
            .start(() -> {
              try {
                for (long i = 0; i < count; i++) {
                  seed.set(FIRST_SEED + i);
                  within(bytesMax, () -> attempt.on(new SplittableRandom(seed.get())));
                }
              } catch (Throwable e) {
                failure.set(e);
              }
            });
    awaitEnd(thread, seed);
    if (failure.get() != null) {
      throw new AssertionError(
          "seed %d fails: %s%nonce more: %s"
              .formatted(seed.get(), failure.get(), replay(seed.get())),
          failure.get());
    }
    if (WANTED != null) {
      System.out.printf("%s: %,d inputs from seed %d on%n", test.getName(), count, FIRST_SEED);
    }
  }

  private void awaitEnd(Thread thread, AtomicLong seed) throws InterruptedException {
    long before = seed.get();
    thread.join(MILLIS_MAX);
    while (thread.isAlive()) {
      long now = seed.get();
      if (now == before) {
        AssertionError stuck = new AssertionError("where it is");
        stuck.setStackTrace(thread.getStackTrace());
        throw new AssertionError(
            "seed %d does not end%nonce more: %s".formatted(now, replay(now)), stuck);
      }
      before = now;
      thread.join(MILLIS_MAX);
    }
  }

  private static void within(long bytesMax, Checked attempt) throws Exception {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    attempt.run();
    long taken = threads.getCurrentThreadAllocatedBytes() - before;
    if (taken > bytesMax) {
      throw new AssertionError("took " + taken + " bytes of memory, more than " + bytesMax);
    }
  }

  private interface Checked {
    void run() throws Exception;
  }

  private String replay(long seed) {
    return "mvn -q -Dquick test -Dtest=%s -Dfuzz.seed=%d -Dfuzz.inputs=1"
        .formatted(test.getSimpleName(), seed);
  }
}
