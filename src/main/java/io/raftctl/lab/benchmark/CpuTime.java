package io.raftctl.lab.benchmark;

import java.time.Duration;

/// The processor time of a process since its start: all threads, in user and system mode. The
/// operating system counts it in hundredths of a second.
public final class CpuTime {
  private CpuTime() {}

  public static Duration ofThisProcess() {
    return of(ProcessHandle.current().pid());
  }

  /// The time of another process; zero if it has ended.
  static Duration of(long pid) {
    return ProcessHandle.of(pid).flatMap(it -> it.info().totalCpuDuration()).orElse(Duration.ZERO);
  }
}
