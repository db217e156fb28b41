package io.raftctl.node.values;

import io.raftctl.storage.snapshot.SnapshotStore;

/// Value stores without threads.
public final class TestValues {
  private TestValues() {}

  /// A store with the options of a production node, whose work is done by its caller.
  public static ValueStore of(SnapshotStore snapshots) {
    return new ValueStore(
        snapshots.values(),
        ValueOptions.forHeap(1 << 30),
        new ValueStore.Environment(Runnable::run, Runnable::run, () -> {}, () -> {}, _ -> {}));
  }
}
