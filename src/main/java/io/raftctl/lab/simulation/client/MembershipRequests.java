package io.raftctl.lab.simulation.client;

import io.raftctl.api.Address;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.world.MachineFailure;
import io.raftctl.lab.simulation.world.NodeRun;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.service.admin.MemberRequest;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Changes the members as an operator does, and lets nodes join or move.
public final class MembershipRequests {
  /// The interval between two requests for a node that never starts.
  private static final long PAUSE_MICROS = 250_000;

  private final World world;

  /// The nodes that have got the addresses of the others.
  private final SortedSet<NodeId> asking = new TreeSet<>();

  public MembershipRequests(World world) {
    this.world = world;
  }

  /// Whether the node may join in this world.
  public boolean joins(SimulatedNode node) {
    return world.config().has(FaultConfig.JOINS) && !world.voters().contains(node.id());
  }

  /// Requests a change to these voters and learners. Nodes that are joining stay learners, because
  /// the leader itself promotes or removes them.
  public void change(SimulatedNode leader, List<NodeId> votersWanted, List<NodeId> learnersWanted) {

    Configuration members = leader.members();
    TreeSet<NodeId> voters = new TreeSet<>(votersWanted);
    TreeSet<NodeId> learners = new TreeSet<>(learnersWanted);
    SortedMap<NodeId, String> addresses = addresses(leader, members);
    voters.removeAll(members.joining());
    learners.removeAll(voters);
    for (NodeId learner : learners) {
      if (!members.contains(learner)) {
        addresses.putIfAbsent(learner, world.node(learner).address().toString());
      }
    }
    learners.addAll(members.joining());
    world.note(
        leader.id(),
        "%s is asked to change %s to %s, learners %s"
            .formatted(leader.id(), members, voters, learners));
    addresses.keySet().removeIf(id -> !voters.contains(id) && !learners.contains(id));
    leader.change(
        members, new MembershipChange(voters, learners, members.joining(), addresses), _ -> {});
  }

  /// Gives a machine another address: its node restarts and tells the cluster. While some addresses
  /// are missing in the log, a leader is asked to record them instead.
  public void move(SimulatedNode node) {
    if (world.mayMove(node)) {
      node.move();
      announce(node);
    } else {
      world.machines().forEach(this::record);
    }
  }

  /// Gives the addresses of all machines to a node that joins or has moved, as `--join` does.
  public void announce(SimulatedNode node) {
    if (asking.add(node.id()) && node.failure() == MachineFailure.NEVER_UP) {
      addAbsent(node);
    }
    List<Address> all = world.machines().stream().map(SimulatedNode::address).toList();
    asking.forEach(id -> world.node(id).options().joinThrough(all));
  }

  private void record(SimulatedNode leader) {
    Configuration members = leader.members();
    SortedMap<NodeId, String> addresses = addresses(leader, members);
    if (leader.leads() && !addresses.isEmpty()) {
      world.note(leader.id(), leader.id() + " is asked to record " + addresses);
      var change =
          new MembershipChange(members.voters(), members.learners(), members.joining(), addresses);
      leader.change(members, change, _ -> {});
    }
  }

  /// Sends the request of a node that ends right after it has asked to join.
  private void addAbsent(SimulatedNode node) {
    Configuration members = world.safety().members();
    if (members.contains(node.id()) || members.removed().contains(node.id())) {
      return;
    }
    Map<String, String> own = Map.of(node.id().value(), node.address().toString());
    MemberRequest request = MemberRequest.of(own, List.of(), List.of(), true).sentByTheNodes();
    NodeRun leader = world.anyLeader().map(SimulatedNode::run).orElse(null);
    if (leader != null) {
      var _ = leader.services().register(request, node.incarnation(), false);
    }
    world.after(PAUSE_MICROS, () -> addAbsent(node));
  }

  /// The addresses of members that the leader knows and the log does not contain.
  public static SortedMap<NodeId, String> addresses(SimulatedNode leader, Configuration members) {
    SortedMap<NodeId, String> addresses = new TreeMap<>();
    for (NodeId member : members.members()) {
      Address address = leader.addressOf(member);
      if (address != null && !members.addresses().containsKey(member)) {
        addresses.put(member, address.toString());
      }
    }
    return addresses;
  }
}
