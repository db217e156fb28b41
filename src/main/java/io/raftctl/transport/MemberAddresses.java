package io.raftctl.transport;

import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The addresses that a node uses for the members. The address of a member comes from the node's
/// log, or from the node's settings if the log has none.
///
/// Both addresses may be missing or outdated:
/// - A member may have moved, and the entry with its new address may need that member's acceptance
///   to be committed. In a cluster of two nodes, no leader could then be elected.
/// - This node may have been down, so that only the other logs have the entry with the new address.
/// - A node that joins receives the log from its beginning, which has no addresses yet.
///
/// So a transport also tries the address that the peer reports as its own. It tries that address
/// second, because the peer may not be reachable there from every node.
public final class MemberAddresses {
  private MemberAddresses() {}

  /// @return a new map, without members whose address is unknown
  public static SortedMap<NodeId, Address> of(
      Configuration members, Map<NodeId, Address> settings) {
    TreeMap<NodeId, Address> placed = new TreeMap<>();
    for (NodeId node : members.members()) {
      String recorded = members.addresses().get(node);
      @Nullable Address address = recorded == null ? settings.get(node) : Address.parse(recorded);
      if (address != null) {
        placed.put(node, address);
      }
    }
    return placed;
  }
}
