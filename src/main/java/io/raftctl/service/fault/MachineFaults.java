package io.raftctl.service.fault;

/// The requested faults of a node's disk and clock.
public record MachineFaults(DiskFaults disk, ShiftedClock clock) {
  public MachineFaults() {
    this(new DiskFaults(), new ShiftedClock(System::nanoTime));
  }
}
