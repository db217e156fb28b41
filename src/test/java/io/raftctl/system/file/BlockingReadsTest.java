package io.raftctl.system.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class BlockingReadsTest {
  /// Computes for longer than a time slice, as a read holds its carrier.
  private static int slowRead() {
    long begun = System.nanoTime();
    while (System.nanoTime() - begun < 3_000_000) {
      Thread.onSpinWait();
    }
    return Thread.currentThread().isVirtual() ? 1 : 0;
  }

  private static <T> T afterSlowRead(Callable<T> action) throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      return threads
          .submit(() -> {
            var _ = BlockingReads.run(BlockingReadsTest::slowRead);
            return action.call();
          })
          .get();
    }
  }

  @Test
  void slowReadsLeaveTheCarrier() throws Exception {
    int onCarrier =
        afterSlowRead(() ->
            BlockingReads.run(BlockingReadsTest::slowRead)
                + BlockingReads.run(BlockingReadsTest::slowRead));
    assertThat(onCarrier).isZero();
  }

  @Test
  void failureReachesTheReader() {
    IOException failure = new IOException("bad sector");
    assertThatThrownBy(() ->
            afterSlowRead(() ->
                BlockingReads.run(() -> {
                  throw failure;
                })))
        .cause()
        .isSameAs(failure);
  }
}
