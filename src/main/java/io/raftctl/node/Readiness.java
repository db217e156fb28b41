package io.raftctl.node;

import java.util.Optional;

/// Decides whether a node is ready, which means that another node may be taken away. All probes,
/// the client ports of `raftctl etcd` and the notice to systemd follow this decision.
public final class Readiness {
  private Readiness() {}

  public static boolean isReady(Node node) {
    return obstacle(node).isEmpty();
  }

  /// The reason why the node is not ready, in one line; empty if it is ready.
  public static Optional<String> obstacle(Node node) {
    Lifecycle lifecycle = node.lifecycle();
    NodeStatus status = node.status();
    String activity = "this node " + lifecycle.state().activity();
    if (lifecycle.isEnding()) {
      return Optional.of(activity);
    }
    if (status.leader() == null) {
      return Optional.of("no leader is known");
    }
    if (lifecycle.state() != Lifecycle.State.SERVING) {
      return Optional.of(
          "node %s leads, and %s: it has applied %d entries"
              .formatted(status.leader(), activity, status.log().appliedIndex()));
    }
    boolean hasProgram = node.stateDigests() != null;
    return node.duties().reports().stream()
        .filter(report -> report.endsReadiness(hasProgram))
        .findFirst()
        .map(report -> "this node " + report.text());
  }
}
