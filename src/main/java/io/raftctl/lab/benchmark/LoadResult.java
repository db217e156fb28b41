package io.raftctl.lab.benchmark;

import java.time.Duration;
import java.util.List;

/// The measured results of a load.
///
/// @param measured the exact duration of the measurement
/// @param events the events of all watchers, with the time since their puts
/// @param longestGap the longest time between two answers on a connection during the measurement
/// @param clientCpu the processor time of this process meanwhile
/// @param nodesCpu the processor time of all nodes meanwhile; zero if unknown
/// @param leaderCpu the part of it that the leader has used
/// @param residentBytes the resident memory of each node at the end; empty if unknown
public record LoadResult(
    Load load,
    Duration measured,
    Samples writes,
    Samples reads,
    Samples events,
    Duration longestGap,
    Duration clientCpu,
    Duration nodesCpu,
    Duration leaderCpu,
    List<Long> residentBytes) {
  /// The number of successful requests in the measured time.
  public long done() {
    return writes.done() + reads.done();
  }

  public long failed() {
    return writes.failed() + reads.failed() + events.failed();
  }

  public long unknown() {
    return writes.unknown() + reads.unknown();
  }

  public double perSecond() {
    return writes.perSecond(measured) + reads.perSecond(measured);
  }

  /// A percentile of the latencies of writes and reads together.
  public double millis(double percentile) {
    Samples all = new Samples();
    all.add(writes);
    all.add(reads);
    return all.millis(percentile);
  }

  /// Processor time per request, in microseconds; 0 if unknown.
  public double microsPerRequest(Duration cpu) {
    return done() == 0 ? 0 : cpu.toNanos() / 1e3 / done();
  }
}
