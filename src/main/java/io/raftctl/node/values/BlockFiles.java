package io.raftctl.node.values;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.values.ValueWriter;
import io.raftctl.store.history.BlockOptions;
import io.raftctl.store.history.BlockStorage;

/// Writes the parts of the history's blocks to value files. It waits for the disk.
final class BlockFiles implements BlockStorage {
  private final ValueStore store;
  private final ValueWriter writer;
  private final BlockOptions options;

  BlockFiles(ValueStore store, ValueWriter writer) {
    this.store = store;
    this.writer = writer;
    this.options = store.options().blocks();
  }

  @Override
  public BlockOptions options() {
    return options;
  }

  @Override
  public boolean hasRoom() {
    return store.files().disk().freeBytes() >= store.options().freeBytesMin();
  }

  @Override
  public LargeValue write(byte[] bytes, int length) throws NoRoomException {
    SingleValue part = new SingleValue(store, writer.write(bytes, length));
    store.setUsed();
    return part;
  }
}
