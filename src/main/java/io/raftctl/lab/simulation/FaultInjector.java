package io.raftctl.lab.simulation;

import io.raftctl.lab.simulation.client.MembershipRequests;
import io.raftctl.lab.simulation.client.SimulatedClients;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.fault.LinkCut;
import io.raftctl.lab.simulation.script.Action;
import io.raftctl.lab.simulation.script.Action.DiskFault;
import io.raftctl.lab.simulation.world.DirectoryMistakes;
import io.raftctl.lab.simulation.world.MachineFailure;
import io.raftctl.lab.simulation.world.NeighbourCluster;
import io.raftctl.lab.simulation.world.SimulatedNetwork;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Carries out the actions of a script or of a [FaultSchedule].
final class FaultInjector {
  private final World world;
  private final SimulatedNetwork network;
  private final MembershipRequests membership;
  private final SimulatedClients workload;

  /// The current partitions, as recorded in the history.
  private final List<LongConsumer> cutEnds = new ArrayList<>();

  FaultInjector(World world, SimulatedClients workload) {
    this.world = world;
    this.network = world.network();
    this.workload = workload;
    membership = new MembershipRequests(world);
  }

  /// Whether the current state of the world allows the action.
  boolean isPossible(Action action) {
    return switch (action) {
      case Action.Kill(NodeId id) -> world.node(id).running();
      case Action.Start(NodeId id) -> canStart(world.node(id));
      case Action.Pause(NodeId id, _) -> world.node(id).running();
      case Action.Suspend(NodeId id, _) -> world.node(id).running();
      case Action.Reset(NodeId id) -> world.node(id).running();
      case Action.Heal _ -> !cutEnds.isEmpty();
      case Action.HandOver(NodeId asked, _) -> world.node(asked).running();
      case Action.Change(NodeId asked, _, _) -> world.node(asked).leads();
      case Action.Join(NodeId id) -> membership.joins(world.node(id));
      case Action.LoseDisk(NodeId id) -> world.mayLoseDisk(world.node(id));
      case Action.CopyDisk(NodeId id) ->
          world.node(id).running() && world.mayLoseDisk(world.node(id));
      case Action.RollBack(NodeId id) -> world.node(id).directory().mayRollBack();
      case Action.Rejoin(NodeId id) ->
          world.node(id).directory().isExcluded()
              && world.safety().members().identity().isFounded();
      case Action.Neighbour(NodeId id, _) -> NeighbourCluster.fits(world, id);
      case Action.Jump _, Action.Cut _, Action.Move _ -> true;
      case Action.Disk _, Action.Memory _, Action.Ask _ -> true;
    };
  }

  private static boolean canStart(SimulatedNode node) {
    return !node.running() && node.failure() != MachineFailure.NEVER_UP;
  }

  /// Performs an action that [#isPossible].
  void perform(Action action) {
    switch (action) {
      case Action.Kill(NodeId id) -> world.node(id).crash();
      case Action.Start(NodeId id) -> world.node(id).start();
      case Action.Pause(NodeId id, long micros) -> world.node(id).pause(micros);
      case Action.Suspend(NodeId id, long micros) -> world.node(id).suspend(micros);
      case Action.Jump(NodeId id, long micros) -> world.node(id).clockJumps(micros);
      case Action.Cut(LinkCut linkCut) -> cut(linkCut);
      case Action.Reset(NodeId id) -> reset(id);
      case Action.Heal _ -> heal();
      case Action.HandOver(NodeId asked, NodeId successor) -> world.node(asked).transfer(successor);
      case Action.Change(NodeId asked, List<NodeId> voters, List<NodeId> learners) ->
          membership.change(world.node(asked), voters, learners);
      case Action.Join(NodeId id) -> membership.announce(world.node(id));
      case Action.Move(NodeId id) -> membership.move(world.node(id));
      case Action.LoseDisk(NodeId id) -> restartWith(id, DirectoryMistakes::empty);
      case Action.CopyDisk(NodeId id) -> world.node(id).directory().copy();
      case Action.RollBack(NodeId id) -> restartWith(id, DirectoryMistakes::rollBack);
      case Action.Rejoin(NodeId id) -> rejoin(id);
      case Action.Neighbour(NodeId id, boolean isClone) ->
          new NeighbourCluster(world, id, isClone).start();
      case Action.Disk(NodeId id, DiskFault fault) -> world.node(id).disk().inject(fault);
      case Action.Memory(NodeId id, int percent) -> useMemory(world.node(id), percent);
      case Action.Ask ask -> workload.send(ask, () -> {});
    }
  }

  private void reset(NodeId id) {
    world.note(id, "the connections of " + id + " are reset");
    network.reset(id);
  }

  /// If the node's peers may have left or moved, it also gets the current addresses.
  private void rejoin(NodeId id) {
    if (!world.config().membersStay() || world.config().has(FaultConfig.MOVES)) {
      membership.announce(world.node(id));
    }
    restartWith(id, DirectoryMistakes::allowRejoin);
  }

  private void restartWith(NodeId id, Consumer<DirectoryMistakes> change) {
    SimulatedNode node = world.node(id);
    node.stop();
    change.accept(node.directory());
    node.start();
  }

  private void useMemory(SimulatedNode node, int percent) {
    world.note(node.id(), "the memory of " + node.id() + " is " + percent + " % in use");
    node.useMemory(10 * percent);
  }

  private void cut(LinkCut linkCut) {
    world.note("cut " + linkCut);
    cutEnds.add(world.history().beginFault("cut " + linkCut, world.nowMicros()));
    linkCut.links().forEach(link -> network.cut(link.from(), link.to()));
    reportLinks();
  }

  private void reportLinks() {
    for (NodeId node : world.nodes()) {
      world.events().links(world.nowMicros(), node, network.cutFrom(node));
    }
  }

  private void heal() {
    network.healAll();
    reportLinks();
    cutEnds.forEach(each -> each.accept(world.nowMicros()));
    cutEnds.clear();
  }
}
