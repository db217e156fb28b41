package io.raftctl.client.logic;

import io.raftctl.api.Address;
import io.raftctl.api.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether a stream goes on at another node after a failure. An outage lasts from a failure
/// until the next success, and ends the stream if it exceeds the time limit.
public final class Failover {
  /// The wait before the search for another node.
  public static final Duration PAUSE = Duration.ofMillis(200);

  private final Duration timeout;

  /// The nodes that have failed in this outage.
  private final List<Address> failed = new ArrayList<>();

  private boolean inOutage;
  private long deadlineNanos;

  /// The last failure, if the node would answer the same again.
  private @Nullable Problem refusal;

  public Failover(Duration timeout) {
    this.timeout = timeout;
  }

  /// The nodes to choose only if no other one answers.
  public List<Address> avoided() {
    return List.copyOf(failed);
  }

  /// Takes the node that the search has chosen.
  ///
  /// @return the problem that ends the stream, or null to read from this node
  public @Nullable Problem chose(Address node) {
    if (!failed.contains(node)) {
      return null;
    }
    failed.clear(); // Each node gets another attempt, because it may have been restarting.
    return refusal;
  }

  public boolean isInOutage() {
    return inOutage;
  }

  public void succeeded() {
    failed.clear();
    inOutage = false;
    refusal = null;
  }

  /// @param node null if the search has found none
  /// @return the problem that ends the stream, or null to search again after [#PAUSE]
  public @Nullable Problem failed(@Nullable Address node, Problem problem, long nowNanos) {
    if (node == null && refusal != null) {
      return refusal;
    }
    if (node != null) {
      failed.add(node);
    }
    if (!inOutage) {
      inOutage = true;
      deadlineNanos = nowNanos + timeout.toNanos();
    }
    switch (problem.code()) {
      case UNAVAILABLE, NOT_LEADER, INDETERMINATE, FAILED -> refusal = null;
      // Another node may have a longer log, or a later release.
      case NOT_FOUND, INVALID -> refusal = problem;
      default -> {
        return problem;
      }
    }
    return deadlineNanos - nowNanos <= 0 ? problem : null;
  }
}
