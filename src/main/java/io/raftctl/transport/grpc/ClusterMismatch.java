package io.raftctl.transport.grpc;

import io.raftctl.raft.NodeId;
import io.raftctl.transport.RefusalKind;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Detects that this node's data are not those of the cluster that runs at its peers' addresses.
///
/// One peer of another cluster does not show that, because the peer may have the wrong data. The
/// [IoThread] owns it.
public final class ClusterMismatch {

  private final CompletableFuture<Void> found = new CompletableFuture<>();

  /// The peers whose last answer was that they belong to another cluster.
  private final Set<NodeId> foreign = new HashSet<>();

  /// Completes if a majority of the members belongs to another cluster, or if their leader does not
  /// know this node.
  public CompletableFuture<Void> found() {
    return found;
  }

  void accepted(NodeId peer) {
    foreign.remove(peer);
  }

  /// @param peers all current peers
  void refused(NodeId peer, RefusalKind kind, Set<NodeId> peers) {
    if (kind == RefusalKind.OTHER_CLUSTER) {
      foreign.add(peer);
    } else {
      foreign.remove(peer);
    }
    foreign.retainAll(peers);
    if (foreign.size() > (peers.size() + 1) / 2 || kind == RefusalKind.UNKNOWN_NODE) {
      found.complete(null);
    }
  }
}
