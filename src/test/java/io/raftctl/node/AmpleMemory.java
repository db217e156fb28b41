package io.raftctl.node;

import io.raftctl.node.space.Memory;

/// Unlimited memory.
final class AmpleMemory implements Memory {
  @Override
  public int usedPermille() {
    return 0;
  }

  @Override
  public void measure() {}
}
