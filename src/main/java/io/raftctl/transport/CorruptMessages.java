package io.raftctl.transport;

import io.raftctl.health.Duty;
import io.raftctl.health.DutyReport;
import io.raftctl.raft.NodeId;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The recent messages from peers that have arrived with a wrong checksum. Any thread may call.
public final class CorruptMessages {
  /// Such faults are rare, so the report lasts long enough for monitoring to see it.
  private static final Duration MEMORY = Duration.ofMinutes(5);

  private @Nullable NodeId lastSender;
  private long firstNanos;
  private long lastNanos;
  private long count;

  public synchronized void arrived(NodeId sender, long nowNanos) {
    if (!isRecent(nowNanos)) {
      count = 0;
      firstNanos = nowNanos;
    }
    count++;
    lastSender = sender;
    lastNanos = nowNanos;
  }

  private boolean isRecent(long nowNanos) {
    return lastSender != null && nowNanos - lastNanos < MEMORY.toNanos();
  }

  public synchronized Optional<DutyReport> report(long nowNanos) {
    if (!isRecent(nowNanos)) {
      return Optional.empty();
    }
    String error = "%d with a wrong checksum, the last from node %s".formatted(count, lastSender);
    return Optional.of(
        new DutyReport(Duty.RECEIVE, Duration.ofNanos(nowNanos - firstNanos).toMillis(), error));
  }
}
