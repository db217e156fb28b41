package io.raftctl.lab.simulation.observers;

import io.raftctl.raft.EntryId;

/// The last entry and the commit index of a node.
public record LogProgress(EntryId last, long commitIndex) {
  @Override
  public String toString() {
    return "has committed up to " + commitIndex + ", and holds entries up to " + last;
  }
}
