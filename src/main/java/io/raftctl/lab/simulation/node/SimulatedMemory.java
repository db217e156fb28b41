package io.raftctl.lab.simulation.node;

import io.raftctl.node.space.Memory;

/// The memory of a node. Injected faults set its usage.
public final class SimulatedMemory implements Memory {
  private int usedPermille;

  public void use(int permille) {
    usedPermille = permille;
  }

  @Override
  public int usedPermille() {
    return usedPermille;
  }

  @Override
  public void measure() {} // It is always up to date.
}
