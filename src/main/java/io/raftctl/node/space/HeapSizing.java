package io.raftctl.node.space;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.concurrent.locks.LockSupport;

/// Keeps the heap of this process in proportion to its live data, and shrinks it after a load.
///
/// Left to itself, G1 grows the heap as long as that saves any time, up to a quarter of the host's
/// memory, and an idle process never gives it back. The launcher prevents most of that growth, and
/// makes G1 mark the heap at a fixed occupancy. After each marking, G1 resizes the heap to a share
/// of free space. This class keeps setting that share, so that the heap gets the size that
/// [#wanted] names.
public final class HeapSizing {
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /// The garbage that may accumulate even if there are few data.
  private static final long GARBAGE_BYTES_MIN = 16 << 20;

  /// Markings are costly, so a busy node may keep the garbage of five seconds, up to this size.
  private static final long GARBAGE_BYTES_BUSY = 64 << 20;

  private static final int GARBAGE_INTERVALS = 10;

  /// A marking begins when the heap has grown by so many young generations since the last one, or
  /// by a quarter of large data. G1 still adds regions when collections take much of the time, and
  /// only a marking takes them back.
  private static final int GROWTH_GENERATIONS_MAX = 2;

  /// A process is idle after 20 s without a collection. Periodic collections then run for 20 s.
  private static final int IDLE_INTERVALS = 40;

  private static final int SHRINKING_INTERVALS = 40;

  private final HotSpotDiagnosticMXBean options;
  private final GarbageCollectorMXBean young;
  private final MemoryPoolMXBean old;
  private final int markedPercent;

  /// The largest young generation. Even a small heap leaves this space for it.
  private final long youngBytes;

  private long collections;

  /// The live data after the last marking.
  private long live;

  /// The size of the heap at that time. Before the first marking, that of the young generation.
  private long heapAfterMarking;

  /// The value of `peak` at that time.
  private long peakBeforeMarking;

  /// The largest size that the old generation has had.
  private long peak;

  /// The size of the old generation in the last interval.
  private long used;

  /// The growth of the old generation within about [#GARBAGE_INTERVALS].
  private long promoted;

  /// The intervals since the last collections that a load has caused.
  private int quiet;

  private HeapSizing(HotSpotDiagnosticMXBean options, GarbageCollectorMXBean young) {
    this.options = options;
    this.young = young;
    this.old =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getName().equals("G1 Old Gen"))
            .findAny()
            .orElseThrow();
    // Java 27 has renamed the option.
    String marking = Runtime.version().feature() < 27 ? "InitiatingHeapOccupancyPercent" : "G1IHOP";
    this.markedPercent = Integer.parseInt(options.getVMOption(marking).getValue());
    this.youngBytes = Long.parseLong(options.getVMOption("MaxNewSize").getValue());
    this.heapAfterMarking = youngBytes;
  }

  /// Begins on a thread of its own, if the launcher has prepared G1 for it.
  public static void start() {
    if (Boolean.getBoolean("raftctl.sizeHeap")) {
      Thread.ofPlatform().name("heap-size").daemon().start(HeapSizing::run);
    }
  }

  private static void run() {
    LockSupport.parkNanos(INTERVAL.toNanos()); // The start of the node comes first.
    var options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    try {
      HeapSizing sizing = new HeapSizing(options, youngCollector());
      while (true) {
        sizing.adjust();
        LockSupport.parkNanos(INTERVAL.toNanos());
      }
    } catch (IllegalArgumentException | NoSuchElementException e) {
      // A later Java lacks one of the options or pools, so G1 sizes the heap by itself.
    }
  }

  private static GarbageCollectorMXBean youngCollector() {
    return ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class).stream()
        .filter(collector -> collector.getName().equals("G1 Young Generation"))
        .findAny()
        .orElseThrow();
  }

  private void adjust() {
    long before = collections;
    collections = young.getCollectionCount();
    boolean isBusy = collections > before && (quiet < IDLE_INTERVALS || causesCollections());
    quiet = isBusy ? 0 : Math.min(quiet + 1, IDLE_INTERVALS + SHRINKING_INTERVALS);
    if (isBusy) {
      sizeForLoad();
    } else if (quiet == IDLE_INTERVALS) {
      keepFree(0);
      options.setVMOption("G1PeriodicGCInterval", "2000");
    } else if (quiet == 1 || quiet == IDLE_INTERVALS + SHRINKING_INTERVALS) {
      options.setVMOption("G1PeriodicGCInterval", "0");
    }
    promoted -= promoted / GARBAGE_INTERVALS;
  }

  private void sizeForLoad() {
    long usedBefore = used;
    used = old.getUsage().getUsed();
    promoted += Math.max(0, used - usedBefore);
    peak = Math.max(peak, used);
    long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getCommitted();
    if (old.getCollectionUsage().getUsed() != live) {
      live = old.getCollectionUsage().getUsed();
      heapAfterMarking = heap;
      peakBeforeMarking = peak;
    }
    boolean isTooLarge =
        heap > heapAfterMarking + Math.max(GROWTH_GENERATIONS_MAX * youngBytes, live / 4);
    long atMarking = isTooLarge ? used : Math.max(used, heap * markedPercent / 100);
    // If the last marking found almost no garbage, the data grow, and the next one will find none
    // either. A heap for the earlier data would be marked a second time at once.
    boolean isGrowing = live > peakBeforeMarking / 8 * 7;
    keepFree(100 - 100 * atMarking / wanted(isGrowing ? atMarking : live));
    options.setVMOption("G1PeriodicGCInterval", isTooLarge ? "20" : "0");
  }

  /// Whether the last collection was due to a load. Heartbeats alone take minutes to fill the young
  /// generation, and periodic collections find it almost empty.
  private boolean causesCollections() {
    GcInfo last = young.getLastGcInfo();
    MemoryUsage eden = last == null ? null : last.getMemoryUsageBeforeGc().get("G1 Eden Space");
    return eden != null && eden.getUsed() > 8 << 20;
  }

  /// The size of a heap that is marked when it has as much garbage as these data may have.
  private long wanted(long liveBytes) {
    long garbage =
        Math.max(
            Math.max(liveBytes / 4, GARBAGE_BYTES_MIN), Math.min(promoted, GARBAGE_BYTES_BUSY));
    long oldBytes = liveBytes + garbage;
    return Math.max(oldBytes * 100 / markedPercent, oldBytes + youngBytes);
  }

  private void keepFree(long percent) {
    long free = Math.clamp(percent, 10, 70);
    options.setVMOption("MinHeapFreeRatio", "0"); // It must never exceed the other one.
    options.setVMOption("MaxHeapFreeRatio", Long.toString(free + 5));
    options.setVMOption("MinHeapFreeRatio", Long.toString(free));
  }
}
