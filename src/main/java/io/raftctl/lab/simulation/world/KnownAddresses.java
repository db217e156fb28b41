package io.raftctl.lab.simulation.world;

import io.raftctl.api.Address;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.transport.MemberAddresses;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The addresses that a simulated node knows of the other nodes. A crash erases them.
final class KnownAddresses {
  private final SimulatedNode node;
  private final World world;

  /// The addresses of the members in `followed`, the configuration after the last turn.
  private final SortedMap<NodeId, Address> ofMembers = new TreeMap<>();

  private @Nullable Configuration followed;

  /// The addresses that other nodes have sent to this one.
  private final SortedMap<NodeId, Address> reported = new TreeMap<>();

  KnownAddresses(SimulatedNode node) {
    this.node = node;
    this.world = node.world();
  }

  /// The result changes with the configuration.
  SortedMap<NodeId, Address> ofMembers() {
    return ofMembers;
  }

  /// Takes the addresses of the members from the node's current configuration.
  void follow(Configuration members) {
    if (!members.equals(followed)) {
      followed = members;
      boolean isFounder = world.voters().contains(node.id());
      ofMembers.clear();
      ofMembers.putAll(MemberAddresses.of(members, isFounder ? world.settings() : new TreeMap<>()));
    }
  }

  /// Another node has sent its own address.
  void learn(NodeId from, Address at) {
    reported.put(from, at);
  }

  /// Another node has sent the address of a third one, which may be outdated.
  void learnIfUnknown(NodeId other, Address at) {
    reported.putIfAbsent(other, at);
  }

  /// The address for messages to `receiver`: the one in the configuration, or the one that the
  /// receiver has sent if the configuration has none or no node answers there any more.
  @Nullable Address of(NodeId receiver) {
    Address placed = ofMembers.get(receiver);
    boolean answered =
        placed != null && (!world.config().has(FaultConfig.MOVES) || world.at(placed) != null);
    return answered ? placed : reported.get(receiver);
  }

  /// Sends the address of this node to all nodes that it knows. In production, the connections do
  /// this.
  void introduce() {
    SortedMap<NodeId, Address> reached = new TreeMap<>(reported);
    reached.putAll(ofMembers);
    for (NodeId peer : reached.keySet()) {
      Address there = of(peer);
      if (!peer.equals(node.id()) && there != null) {
        world.introduce(node, peer, there);
      }
    }
  }
}
