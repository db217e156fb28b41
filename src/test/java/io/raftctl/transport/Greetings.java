package io.raftctl.transport;

import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.FormatVersion;
import org.jspecify.annotations.Nullable;

/// Greetings of nodes in the cluster `test`.
public final class Greetings {
  private Greetings() {}

  /// A node of incarnation 7 without an identity.
  public static Greeting of(NodeId id, @Nullable Address address) {
    return new Greeting("test", id, address, 7, FormatVersion.NEWEST, 1, null);
  }
}
