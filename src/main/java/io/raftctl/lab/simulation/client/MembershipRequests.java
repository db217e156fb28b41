package io.raftctl.lab.simulation.client;

import io.raftctl.api.Address;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.world.NodeRun;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.SimulatedServices;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.service.admin.MemberRequest;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Sends requests to change the members: those of operators, and those of nodes that join or have
/// moved. The latter are repeated until they succeed.
public final class MembershipRequests {
  /// The interval between two requests of a node.
  private static final long PAUSE_MICROS = 250_000;

  private final World world;

  /// A node whose address is not in its log also sends requests once it has known no leader for
  /// this many intervals.
  private static final int LEADERLESS_PAUSES = 8;

  /// The nodes that send requests, and for how many intervals each has known no leader.
  private final SortedMap<NodeId, Integer> asking = new TreeMap<>();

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

  /// Makes a node that joins or has moved send its requests, unless it does so already.
  public void announce(SimulatedNode node) {
    if (asking.putIfAbsent(node.id(), 0) == null) {
      introduce(node);
    }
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

  /// Sends a request now and after each interval, while the node needs one. In production, the
  /// servers of nodes do this.
  private void introduce(SimulatedNode node) {
    Raft raft = node.raft();
    boolean leaderless = raft != null && raft.leader() == null;
    asking.compute(node.id(), (_, pauses) -> leaderless && pauses != null ? pauses + 1 : 0);
    if (!known(node)) {
      ask(node, world.machines());
    }
    world.after(PAUSE_MICROS, () -> introduce(node));
  }

  private boolean known(SimulatedNode node) {
    Raft raft = node.raft();
    if (raft == null && node.canWork()) {
      return true; // The node is down and sends no requests.
    }
    if (raft != null && raft.damage().any()) {
      return false; // The addresses may be in a damaged entry.
    }
    // For a node that never starts, another one sends the request.
    Configuration members = raft == null ? world.safety().members() : raft.members();
    String recorded = members.addresses().get(node.id());
    if (!members.contains(node.id())) {
      return members.removed().contains(node.id());
    }
    return recorded == null
        ? asking.getOrDefault(node.id(), 0) < LEADERLESS_PAUSES
        : recorded.equals(node.address().toString());
  }

  /// Sends the request to one running node after another, until one of them has fulfilled it. Any
  /// node may be asked, because the operator gives the addresses of the others to a node that joins
  /// or moves.
  private void ask(SimulatedNode node, List<SimulatedNode> others) {
    if (others.isEmpty() || (!joins(node) && !world.safety().members().contains(node.id()))) {
      return;
    }
    NodeRun asked = others.getFirst().run();
    List<SimulatedNode> rest = others.subList(1, others.size());
    if (asked == null) {
      ask(node, rest);
      return;
    }
    Map<String, String> own = Map.of(node.id().value(), node.address().toString());
    MemberRequest request = MemberRequest.of(own, List.of(), List.of(), true).sentByTheNodes();
    var registered = asked.services().register(request, node.incarnation(), false);
    var _ =
        registered.whenComplete(
            (_, failure) -> {
              if (failure != null) {
                world.after(0, () -> SimulatedServices.problem(failure));
                world.after(0, () -> ask(node, rest));
              }
            });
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
