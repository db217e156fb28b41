package io.raftctl.node.space;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/// The part of this process's heap that was in use after the last garbage collections.
///
/// The current usage would be useless: it reaches the maximum again and again, however small the
/// data are.
public final class HeapMemory implements Memory {
  /// The pause after each collection that this class starts, as a multiple of its duration. It
  /// limits the share of the time that collections take.
  private static final int PAUSE_FACTOR = 20;

  private final List<MemoryPoolMXBean> pools =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP && pool.getCollectionUsage() != null)
          .toList();

  private final long bytes = Runtime.getRuntime().maxMemory();
  private final AtomicBoolean measuring = new AtomicBoolean();
  private volatile long nextNanos = System.nanoTime();

  @Override
  public int usedPermille() {
    long used = 0;
    for (MemoryPoolMXBean pool : pools) {
      used += pool.getCollectionUsage().getUsed();
    }
    return (int) (used * 1000 / bytes);
  }

  /// Runs a garbage collection on another thread, unless one is running or has just run. It pauses
  /// all threads, for about half a second per GB in use.
  @Override
  public void measure() {
    if (System.nanoTime() - nextNanos >= 0 && measuring.compareAndSet(false, true)) {
      Thread.ofPlatform().name("measure-heap").daemon().start(this::collect);
    }
  }

  private void collect() {
    long begun = System.nanoTime();
    System.gc();
    long ended = System.nanoTime();
    nextNanos = ended + PAUSE_FACTOR * (ended - begun);
    measuring.set(false);
  }
}
