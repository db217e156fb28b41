package io.raftctl.store.keyspace;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.Values;
import io.raftctl.store.history.BlockOptions;
import io.raftctl.store.history.BlockStorage;
import java.util.Arrays;
import java.util.List;

/// Blocks and large values that stay in the heap.
final class HeapBlocks implements BlockStorage, Values {
  private final BlockOptions options;
  private int reads;

  HeapBlocks(BlockOptions options) {
    this.options = options;
  }

  /// The number of times that a part of a block was read.
  int reads() {
    return reads;
  }

  @Override
  public BlockOptions options() {
    return options;
  }

  @Override
  public boolean hasRoom() {
    return true;
  }

  @Override
  public LargeValue write(byte[] bytes, int length) {
    return stored(Arrays.copyOf(bytes, length), () -> reads++);
  }

  @Override
  public LargeValue wrap(byte[] value) {
    return value.length > options.layout().smallBytesMax() ? stored(value, () -> {}) : null;
  }

  private static LargeValue stored(byte[] content, Runnable onRead) {
    return new LargeValue() {
      @Override
      public int length() {
        return content.length;
      }

      @Override
      public byte[] read() {
        onRead.run();
        return content;
      }
    };
  }

  @Override
  public void keep(List<LargeValue> added) {}

  @Override
  public boolean isUsed() {
    return true;
  }

  @Override
  public boolean isBacklogged() {
    return false;
  }

  @Override
  public long repairs() {
    return 0;
  }

  @Override
  public void execute(Runnable read) {
    read.run();
  }

  @Override
  public void wakeLoop() {}
}
