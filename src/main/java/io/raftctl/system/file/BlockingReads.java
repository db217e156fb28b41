package io.raftctl.system.file;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Keeps reads of files from holding the carriers of virtual threads.
///
/// A virtual thread keeps its carrier during such a read, and there is only one carrier for each
/// CPU. So a backup would delay all probes and transactions. After a time slice, reads run on
/// platform threads instead, until one of them is quick. `Thread.yield` is not enough, because the
/// scheduler may choose the same thread again.
public final class BlockingReads {
  private static final long SLOW_NANOS = 200_000;
  private static final long SLICE_NANOS = 2_000_000;
  private static final int THREADS_MAX = 16;
  private static final Executor THREADS = threads();

  /// The time that virtual threads have spent in reads since one has left its carrier.
  private static final AtomicLong heldNanos = new AtomicLong();

  @FunctionalInterface
  public interface Read {
    int run() throws IOException;
  }

  private BlockingReads() {}

  private static Executor threads() {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            THREADS_MAX,
            THREADS_MAX,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("read-", 1).daemon().factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /// Returns the result of a read, once it has ended.
  public static int run(Read read) throws IOException {
    if (!Thread.currentThread().isVirtual()) {
      return read.run();
    }
    if (heldNanos.get() < SLICE_NANOS) {
      return timed(read);
    }
    try {
      return CompletableFuture.supplyAsync(() -> onPlatformThread(read), THREADS).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e;
    }
  }

  private static int onPlatformThread(Read read) {
    long begun = System.nanoTime();
    try {
      return read.run();
    } catch (IOException e) {
      throw new CompletionException(e);
    } finally {
      if (System.nanoTime() - begun < SLOW_NANOS) {
        heldNanos.set(0);
      }
    }
  }

  private static int timed(Read read) throws IOException {
    long begun = System.nanoTime();
    int count = read.run();
    heldNanos.addAndGet(System.nanoTime() - begun);
    return count;
  }
}
