package io.raftctl.transport;

/// Why a node refuses another one, as far as the refused node acts on it. The names are sent.
public enum RefusalKind {
  /// The clusters have different names.
  OTHER_CLUSTER,

  /// The clusters have the same name, but were founded apart.
  OTHER_HISTORY,

  /// The logs of the two nodes have diverged, because a majority was rolled back.
  DIVERGED,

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

  /// One of the two nodes runs a release that is too old for the other.
  OLD_RELEASE,

  /// The receiver cannot decide yet. It drops the messages, and keeps the connection. Never sent.
  UNDECIDED,
  /// Any other reason, or the sender has named no kind.
  OTHER
}
