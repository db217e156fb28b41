package io.raftctl.transport;

import io.raftctl.raft.NodeId;

/// Why a node refuses another one, as far as the refused node acts on it. The names are sent.
public enum RefusalKind {
  OTHER_CLUSTER,
  /// The leader has never had the refused node as a member.
  UNKNOWN_NODE,
  /// The refused node was removed, or has lost its data directory. Its id is refused permanently.
  EXCLUDED,
  /// Any other reason, or the sender has named no kind.
  OTHER;

  /// This kind, unless it is [#OTHER]. Earlier releases send no kind, but these texts. They also
  /// recognize refusals by them, so nodes must keep sending the same texts.
  public RefusalKind orOfEarlierRelease(String reason, NodeId refused) {

    if (this != OTHER) {
      return this;
    }
    if (reason.startsWith("its cluster is ")) {
      return OTHER_CLUSTER;
    }
    String node = "node " + refused;
    if (reason.equals(node + " is not a member; add it with 'raftctl member add'")) {
      return UNKNOWN_NODE;
    }
    boolean isExcluded =
        reason.contains(node + " was removed, and its id cannot be used again")
            || reason.contains(node + " has lost its data directory");
    return isExcluded ? EXCLUDED : OTHER;
  }
}
