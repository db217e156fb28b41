package io.raftctl.lab.torture.nemesis;

import java.time.Duration;

/// Injects a fault and heals it. After that the cluster must recover by itself.
@FunctionalInterface
public interface Nemesis {
  /// The deadline for a node or the cluster to recover from a fault.
  Duration RECOVERY_TIME_MAX = Duration.ofSeconds(30);

  Injection inject(Fault fault) throws InterruptedException;
}
