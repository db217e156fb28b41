package io.raftctl.service.lifecycle;

import io.raftctl.node.Node;
import io.raftctl.node.NodeStatus;
import io.raftctl.node.Readiness;
import io.raftctl.service.Background;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Decides when the client URLs of `raftctl etcd` begin to take gRPC connections.
///
/// etcd's clients take turns among their established connections, and do not retry a write that a
/// member has refused. So the gate stays closed until the node is ready, and they use the other
/// members meanwhile. It also opens if waiting does not make the node ready, because a cluster
/// without a quorum must be open to inspection. It never closes again.
final class ClientGate {
  private static final Duration INTERVAL = Duration.ofMillis(250);

  /// The gate opens after this many intervals in a row in which the node is not catching up. That
  /// is longer than an election with etcd's default timeout.
  private static final int STALLED_INTERVALS_MAX = 12;

  private final Node node;
  private final Background background;
  private final CompletableFuture<Void> opened = new CompletableFuture<>();

  ClientGate(Node node, Background background) {
    this.node = node;
    this.background = background;
  }

  CompletableFuture<Void> opened() {
    return opened;
  }

  void start() {
    CompletableFuture<NodeStatus> ready = node.when(_ -> Readiness.isReady(node));
    var _ = ready.thenRun(() -> opened.complete(null));
    var _ = opened.thenRun(() -> ready.cancel(false));
    check(0);
  }

  private void check(int stalledIntervals) {
    if (stalledIntervals > STALLED_INTERVALS_MAX) {
      opened.complete(null);
    } else if (!opened.isDone()) {
      background.brieflyAfter(INTERVAL, () -> check(isAdvancing() ? 0 : stalledIntervals + 1));
    }
  }

  private boolean isAdvancing() {
    NodeStatus now = node.status();
    return switch (node.lifecycle().state()) {
      case LOADING -> true;
      case EMPTY, INITIALIZING, CATCHING_UP ->
          now.leader() != null && !now.obstacles().diskFull() && !now.obstacles().memoryFull();
      case AWAITING_VOTE, SERVING, STOPPING, HALTED -> false;
    };
  }
}
