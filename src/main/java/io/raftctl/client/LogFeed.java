package io.raftctl.client;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.client.ClusterClient.Reached;
import io.raftctl.client.wire.Deadline;
import io.raftctl.client.wire.Endpoint;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The committed entries from an index on, without a gap and each once. If a node fails, the feed
/// continues at any node that the selector allows, because committed entries are the same
/// everywhere. One thread uses it.
public final class LogFeed {
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final ClusterClient cluster;
  private final @Nullable String selector;
  private final Duration timeout;

  /// Nodes that have failed since the last answer.
  private final Set<Endpoint> failed = new HashSet<>();

  private Endpoint node;
  private long next;

  /// @param selector the node whose log is read: an id, `leader` or `follower`; null for any node
  /// @param timeout the time limit of the search for another node after a failure
  LogFeed(
      ClusterClient cluster,
      @Nullable String selector,
      Endpoint node,
      long first,
      Duration timeout) {
    this.cluster = cluster;
    this.selector = selector;
    this.node = node;
    this.next = first;
    this.timeout = timeout;
  }

  /// The next entries, as many as a node gives at once; none if nothing more is committed within
  /// `wait`.
  public List<LogEntry> next(Duration wait) throws ClusterException {
    Deadline deadline = null;
    Duration left = wait;
    while (true) {
      try {
        List<LogEntry> entries = cluster.log(node, next, left);
        failed.clear();
        next = entries.isEmpty() ? next : entries.getLast().index() + 1;
        return entries;
      } catch (ClusterException e) {
        failed.add(node);
        deadline = deadline == null ? Deadline.after(timeout) : deadline;
        if (Thread.currentThread().isInterrupted() || !findNode(deadline, isFinal(e.problem()))) {
          throw e;
        }
        left = Duration.ZERO;
      }
    }
  }

  /// Whether the node would answer the same again, for example because its log begins later.
  private static boolean isFinal(Problem problem) {
    return problem.code() == ErrorCode.NOT_FOUND || problem.code() == ErrorCode.INVALID;
  }

  /// Finds a node that may continue the log, preferably one that has not failed.
  ///
  /// @param refused whether only another node can help
  private boolean findNode(Deadline deadline, boolean refused) {
    while (!deadline.isOver() && !Thread.currentThread().isInterrupted()) {
      try {
        Reached found = selector == null ? cluster.reachAnyBut(failed) : cluster.reach(selector);
        if (!failed.contains(found.endpoint())) {
          node = found.endpoint();
          return true;
        }
      } catch (ClusterException e) {
        // Another search may find one.
      }
      if (refused) {
        return false;
      }
      failed.clear(); // A failed node may have been restarting.
      pause();
    }
    return false;
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
