package io.raftctl.service;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.raft.NodeId;
import java.util.Map;

/// Refuses new addresses for members that run. A running node enters its own address in the log
/// again, so the change would not last.
///
/// @param peers asks the members for their status
public record RunningMembers(ServedNode served, PeerAdmin peers) {
  /// Checks a request of an operator, and waits for the answers of the members that it concerns.
  /// Only the leader checks it, because any other node refuses it anyway.
  ///
  /// @throws RequestException if a member runs, but not at the address that it is to get
  public void requireNoMove(MemberRequest request) throws RequestException {
    if (!served.node().status().leads()) {
      return;
    }
    for (Map.Entry<NodeId, Address> member : request.add().entrySet()) {
      NodeId node = member.getKey();
      Address wanted = member.getValue();
      if (hasHost(node) && isNew(wanted) && isRunning(node)) {
        throw new RequestException(
            ErrorCode.DENIED,
            "node %s runs at %s, and a running node keeps its address"
                .formatted(node, served.addressOf(node)),
            "to move it, restart it with --listen " + wanted);
      }
    }
  }

  /// Whether the node is a member whose address names a host. A node without such an address takes
  /// the one that the log gets.
  private boolean hasHost(NodeId node) {
    Address known = served.addressOf(node);
    return known != null && !known.isAnyHost();
  }

  /// Whether no member has the address. If one has it, the request changes nothing or is refused.
  private boolean isNew(Address wanted) {
    return !wanted.isAnyHost() && served.members().values().stream().noneMatch(wanted::isSameAs);
  }

  private boolean isRunning(NodeId node) {
    return node.equals(served.id()) || peers.status(node).status() != null;
  }
}
