package io.raftctl.transport.grpc;

import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import io.raftctl.security.CertifiedName;
import io.raftctl.transport.RefusalKind;
import org.jspecify.annotations.Nullable;

/// Decides which nodes may send messages to this one. Called for each batch, on any thread; must
/// not wait.
@FunctionalInterface
public interface ClusterCheck {
  /// The reason for refusing a node of this cluster, or null.
  ///
  /// @param incarnation the incarnation of its data directory
  /// @param caller the names in the certificate that the node has shown; null without one
  /// @param address the address that it has sent, or null
  @Nullable Refusal refusal(
      NodeId node, long incarnation, @Nullable Address address, @Nullable CertifiedName caller);

  /// @param why the reason in one line, for both sides
  record Refusal(RefusalKind kind, String why) {}
}
