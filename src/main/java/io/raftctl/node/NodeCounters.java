package io.raftctl.node;

import io.raftctl.api.Latencies;
import io.raftctl.node.duties.Pauses;
import io.raftctl.node.space.Memory;
import io.raftctl.node.time.NodeClock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// Counters of a node since its start, for metrics. Any thread may write and read them.
public final class NodeCounters {
  /// Elections that this node started.
  private final LongAdder elections = new LongAdder();

  /// Commands from clients of this node, and from the node itself, such as those that end leases.
  private final LongAdder proposals = new LongAdder();

  /// Reads of any consistency that clients sent to this node, and queries for the state of a
  /// request.
  private final LongAdder reads = new LongAdder();

  /// Messages and requests that were refused because the inbox was full.
  private final LongAdder inboxFull = new LongAdder();

  /// Commands that were refused for the moment, or whose outcome is unknown.
  private final LongAdder failedProposals = new LongAdder();

  private final LongAdder leaderChanges = new LongAdder();

  /// The times of the syncs of the log, and of the turns of the loop.
  private final Latencies syncs = new Latencies();

  private final Latencies turns = new Latencies();
  private final AtomicLong syncNanosMax = new AtomicLong();

  private final ProgressMonitor progress;

  /// The computed size of the state in the heap, a moment ago.
  private volatile long memoryBytes;

  private volatile long heapBytes;

  /// The start of the current sync, or 0 if there is none.
  private volatile long syncBegunNanos;

  private final AtomicLong slowestRecentSyncNanos = new AtomicLong();

  private final Pauses pauses;

  NodeCounters(NodeClock clock) {
    this.pauses = new Pauses(clock);
    this.progress = new ProgressMonitor(clock);
  }

  public LongAdder elections() {
    return elections;
  }

  public LongAdder proposals() {
    return proposals;
  }

  public LongAdder reads() {
    return reads;
  }

  public LongAdder inboxFull() {
    return inboxFull;
  }

  public LongAdder failedProposals() {
    return failedProposals;
  }

  public LongAdder leaderChanges() {
    return leaderChanges;
  }

  public Latencies syncs() {
    return syncs;
  }

  public Latencies turns() {
    return turns;
  }

  public AtomicLong syncNanosMax() {
    return syncNanosMax;
  }

  public ProgressMonitor progress() {
    return progress;
  }

  public Pauses pauses() {
    return pauses;
  }

  /// The time that the current sync has taken so far, with its write. The times of syncs leave out
  /// the pauses of the whole process.
  public Duration syncRunsFor() {
    long begun = syncBegunNanos;
    return Duration.ofNanos(begun == 0 ? 0 : pauses.runningNanos() - begun);
  }

  /// The longest sync that has ended since the last call.
  public Duration takeSlowestSync() {
    return Duration.ofNanos(slowestRecentSyncNanos.getAndSet(0));
  }

  void syncBegins() {
    syncBegunNanos = pauses.runningNanos();
  }

  void synced() {
    long nanos = Math.max(0, pauses.runningNanos() - syncBegunNanos);
    syncBegunNanos = 0;
    slowestRecentSyncNanos.accumulateAndGet(nanos, Math::max);
    syncs.add(nanos);
    progress.synced(nanos);
    syncNanosMax.accumulateAndGet(nanos, Math::max);
  }

  Answer proposalEnded(Answer answer) {
    if (answer instanceof Answer.Unavailable || answer instanceof Answer.Indeterminate) {
      failedProposals.increment();
    }
    return answer;
  }

  public long memoryBytes() {
    return memoryBytes;
  }

  public long heapBytes() {
    return heapBytes;
  }

  void sampleMemory(Memory memory) {
    heapBytes = memory.heapBytes();
    memoryBytes = memory.usedBytes().getAsLong();
  }
}
