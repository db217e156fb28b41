package io.raftctl.lab.torture.nemesis;

/// Injects a fault and heals it. After that the cluster must recover by itself.
@FunctionalInterface
public interface Nemesis {
  Injection inject(Fault fault) throws InterruptedException;
}
