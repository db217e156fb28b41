package io.raftctl.node.space;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The part of this process's heap that was in use after the last garbage collections.
///
/// The current usage would be useless: it reaches the maximum again and again, however small the
/// data are.
public final class HeapMemory implements Memory {
  /// The collections that this class starts take at most a twentieth of the time.
  private static final int PAUSE_FACTOR = 20;

  /// That limit is an average over this time, so short collections can follow each other at once.
  private static final long AVERAGE_NANOS = Duration.ofSeconds(10).toNanos();

  private final List<MemoryPoolMXBean> pools =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP && pool.getCollectionUsage() != null)
          .toList();

  private final @Nullable GarbageCollectorMXBean young = youngCollector().orElse(null);
  private final long bytes = Runtime.getRuntime().maxMemory();
  private volatile boolean isMeasuring;
  private volatile long nextNanos = System.nanoTime() - AVERAGE_NANOS;

  /// Empty if the collector is not G1.
  static Optional<GarbageCollectorMXBean> youngCollector() {
    return ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class).stream()
        .filter(collector -> collector.getName().equals("G1 Young Generation"))
        .findAny();
  }

  @Override
  public int usedPermille() {
    return (int) (usedAfterCollections() * 1000 / bytes);
  }

  /// The same in bytes, for people. Until G1 has measured its old generation for the first time,
  /// all of that generation counts.
  public long usedBytes() {
    boolean isOldUnknown =
        pools.stream()
            .anyMatch(
                it -> it.getName().equals("G1 Old Gen") && it.getCollectionUsage().getUsed() == 0);
    long afterYoung = usedAfterYoungCollection();
    return isOldUnknown && afterYoung != Long.MAX_VALUE ? afterYoung : usedAfterCollections();
  }

  private long usedAfterCollections() {
    long used = 0;
    for (MemoryPoolMXBean pool : pools) {
      used += pool.getCollectionUsage().getUsed();
    }
    return Math.min(used, usedAfterYoungCollection());
  }

  /// G1 measures its old generation at the end of a marking, when large arrays that are garbage
  /// still count. The next young collection frees them, and does not update that measurement.
  private long usedAfterYoungCollection() {
    GcInfo last = young == null ? null : young.getLastGcInfo();
    if (last == null) {
      return Long.MAX_VALUE;
    }
    Map<String, MemoryUsage> after = last.getMemoryUsageAfterGc();
    return pools.stream()
        .map(pool -> after.getOrDefault(pool.getName(), pool.getUsage()))
        .mapToLong(MemoryUsage::getUsed)
        .sum();
  }

  /// Runs a garbage collection on another thread. G1 pauses all threads for about 0.5 s per GB.
  @Override
  public boolean measure() {
    if (isMeasuring || System.nanoTime() - nextNanos < 0) {
      return false;
    }
    isMeasuring = true;
    Thread.ofPlatform().name("measure-heap").daemon().start(this::collect);
    return true;
  }

  @Override
  public boolean isMeasuring() {
    return isMeasuring;
  }

  private void collect() {
    long begun = System.nanoTime();
    System.gc();
    long ended = System.nanoTime();
    nextNanos = Math.max(nextNanos, ended - AVERAGE_NANOS) + PAUSE_FACTOR * (ended - begun);
    isMeasuring = false;
  }
}
