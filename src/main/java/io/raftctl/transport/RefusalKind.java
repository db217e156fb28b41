package io.raftctl.transport;

import io.raftctl.raft.NodeId;

/// Why a node refuses another one, as far as the refused node acts on it. The names are sent.
public enum RefusalKind {
  /// The clusters have different names.
  OTHER_CLUSTER,

  /// The clusters have the same name, but were founded apart.
  OTHER_HISTORY,

  /// The leader has never had the refused node as a member.
  UNKNOWN_NODE,
  /// The refused node was removed, and no operator has added it again.
  EXCLUDED,

  /// The refused node has a member's id and a new data directory, and may not rejoin.
  LOST_DISK,

  /// The refused node's directory was rolled back, or the member has rejoined with another one.
  OUTDATED,

  /// Another process answers as the refused node.
  DUPLICATE,

  /// The refusing node itself has lost its directory, or was rolled back.
  WRONG_RECEIVER,

  /// The receiver cannot decide yet. It drops the messages, and keeps the connection. Never sent.
  UNDECIDED,
  /// Any other reason, or the sender has named no kind.
  OTHER;

  /// The exact kind. Earlier releases send none or only [#EXCLUDED], but these texts. They also
  /// recognize refusals by them, so nodes must keep sending the same texts.
  public RefusalKind orOfEarlierRelease(String reason, NodeId refused) {

    String node = "node " + refused;
    if ((this == OTHER || this == EXCLUDED)
        && reason.contains(node + " has lost its data directory")) {
      return LOST_DISK;
    }
    if (this != OTHER) {
      return this;
    }
    if (reason.startsWith("its cluster is ")) {
      return OTHER_CLUSTER;
    }
    if (reason.equals(node + " is not a member; add it with 'raftctl member add'")) {
      return UNKNOWN_NODE;
    }
    boolean isExcluded = reason.contains(node + " was removed, and its id cannot be used again");
    return isExcluded ? EXCLUDED : OTHER;
  }
}
