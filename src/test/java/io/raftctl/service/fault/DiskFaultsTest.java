package io.raftctl.service.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class DiskFaultsTest {
  private final DiskFaults faults = new DiskFaults();

  @Test
  void numberOfTheFailingSyncIsNeverNegative() throws Exception {
    try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
      Future<Long> one = threads.submit(this::lowestNumber);
      Future<Long> other = threads.submit(this::lowestNumber);
      assertThat(Math.min(one.get(), other.get())).isZero();
    }
  }

  private long lowestNumber() {
    long lowest = 0;
    for (int round = 0; round < 100_000; round++) {
      faults.failSync(1);
      try {
        faults.sync("file");
      } catch (IOException e) {
        // The requested fault.
      }
      lowest = Math.min(lowest, faults.state().failSyncAt());
    }
    return lowest;
  }
}
