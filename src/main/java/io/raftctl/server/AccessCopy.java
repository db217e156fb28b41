package io.raftctl.server;

import io.raftctl.node.Node;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.transport.grpc.RateLimitedLog;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Keeps the [AccessFile] of a node up to date, once the node has caught up. The loop's thread
/// calls it, and another thread writes.
final class AccessCopy {
  private static final long RETRY_MILLIS = 1000;

  private final AccessFile file;
  private final Node node;
  private final RateLimitedLog log;
  private CompletableFuture<?> writing = CompletableFuture.completedFuture(null);
  private volatile long writtenAt = -1;

  AccessCopy(AccessFile file, Node node, Consumer<String> log) {
    this.file = file;
    this.node = node;
    this.log = new RateLimitedLog(log);
  }

  void turned() {
    AccessTable known = node.access();
    AccessTable now = known.users().isUsed() ? known : AccessTable.EMPTY;
    if (now.changedAt() != writtenAt && node.lifecycle().hasCaughtUp() && writing.isDone()) {
      writing = CompletableFuture.runAsync(() -> write(now), Thread::startVirtualThread);
    }
  }

  private void write(AccessTable table) {
    try {
      if (table.users().isUsed() || !file.exists()) {
        file.write(table);
      }
      writtenAt = table.changedAt();
    } catch (IOException e) {
      if (table.users().isUsed()) {
        log.log("cannot copy the users into " + file.directory() + ": " + e.getMessage());
      }
      LockSupport.parkNanos(RETRY_MILLIS * 1_000_000);
    }
  }

  /// Waits for the last write. The loop must have ended.
  void close() {
    writing.join();
  }
}
