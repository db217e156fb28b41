package io.raftctl.lab.simulation;

import io.raftctl.lab.simulation.client.MembershipRequests;
import io.raftctl.lab.simulation.client.SimulatedClients;
import io.raftctl.lab.simulation.fault.LinkCut;
import io.raftctl.lab.simulation.node.MachineFailure;
import io.raftctl.lab.simulation.node.SimulatedNode;
import io.raftctl.lab.simulation.observers.ClientHistory;
import io.raftctl.lab.simulation.script.Action;
import io.raftctl.lab.simulation.script.Action.DiskFault;
import io.raftctl.lab.simulation.world.SimulatedNetwork;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Carries out the actions of a script or of a [FaultSchedule].
final class FaultInjector {
  private final World world;
  private final SimulatedNetwork network;
  private final MembershipRequests membership;
  private final SimulatedClients workload;

  /// The current partitions, as recorded in the history.
  private final List<ClientHistory.RecordedFault> cuts = new ArrayList<>();

  FaultInjector(World world, SimulatedClients workload) {
    this.world = world;
    this.network = world.network();
    this.workload = workload;
    membership = new MembershipRequests(world);
  }

  /// @return whether the action was possible; if not, nothing has changed
  boolean perform(Action action) {
    return switch (action) {
      case Action.Kill(NodeId id) -> kill(world.node(id));
      case Action.Start(NodeId id) -> start(world.node(id));
      case Action.Pause(NodeId id, long micros) -> pause(world.node(id), it -> it.pause(micros));
      case Action.Suspend(NodeId id, long micros) ->
          pause(world.node(id), it -> it.suspend(micros));
      case Action.Jump(NodeId id, long micros) -> jump(world.node(id), micros);
      case Action.Cut(LinkCut linkCut) -> done(() -> cut(linkCut));
      case Action.Heal _ -> heal();
      case Action.HandOver(NodeId asked, NodeId successor) ->
          handOver(world.node(asked), successor);
      case Action.Change(NodeId asked, List<NodeId> voters, List<NodeId> learners) ->
          membership.change(world.node(asked), voters, learners);
      case Action.Join(NodeId id) -> membership.join(world.node(id));
      case Action.Move(NodeId id) -> done(() -> membership.move(world.node(id)));
      case Action.LoseDisk(NodeId id) -> loseDisk(world.node(id));
      case Action.Disk(NodeId id, DiskFault fault) ->
          done(() -> world.node(id).disk().inject(fault));
      case Action.Memory(NodeId id, int percent) -> done(() -> useMemory(world.node(id), percent));
      case Action.Ask ask -> done(() -> workload.send(ask, () -> {}));
    };
  }

  private static boolean done(Runnable action) {
    action.run();
    return true;
  }

  private static boolean kill(SimulatedNode node) {
    return node.running() && done(node::crash);
  }

  private static boolean start(SimulatedNode node) {
    return !node.running() && node.failure() != MachineFailure.NEVER_UP && done(node::start);
  }

  private boolean pause(SimulatedNode node, Consumer<SimulatedNode> how) {
    if (!node.running()) {
      return false;
    }
    how.accept(node);
    world.events().pauses(world.nowMicros(), node.id(), node.pausedUntilMicros());
    return true;
  }

  private boolean jump(SimulatedNode node, long micros) {
    NodeId id = node.id();
    world.note(id, "the clock of " + id + " jumps ahead by " + micros / 1000 + " ms");
    node.clockJumps(micros);
    return true;
  }

  private static boolean handOver(SimulatedNode asked, @Nullable NodeId successor) {
    return asked.running() && done(() -> asked.transfer(successor));
  }

  private boolean loseDisk(SimulatedNode node) {
    return world.mayLoseDisk(node) && done(node::loseDisk);
  }

  private void useMemory(SimulatedNode node, int percent) {
    world.note(node.id(), "the memory of " + node.id() + " is " + percent + " % in use");
    node.memory().use(10 * percent);
  }

  private void cut(LinkCut linkCut) {
    world.note("cut " + linkCut);
    cuts.add(world.history().beginFault("cut " + linkCut, world.nowMicros()));
    linkCut.links().forEach(link -> network.cut(link.from(), link.to()));
    reportLinks();
  }

  private void reportLinks() {
    for (NodeId node : world.nodes()) {
      world.events().links(world.nowMicros(), node, network.cutFrom(node));
    }
  }

  private boolean heal() {
    boolean cut = !cuts.isEmpty();
    network.healAll();
    reportLinks();
    cuts.forEach(each -> each.ends(world.nowMicros()));
    cuts.clear();
    return cut;
  }
}
