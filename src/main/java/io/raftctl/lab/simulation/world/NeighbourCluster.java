package io.raftctl.lab.simulation.world;

import io.raftctl.api.Address;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.raft.NodeId;
import org.jspecify.annotations.Nullable;

/// A second cluster with the same name and ids, which has the address of one node of the first.
public final class NeighbourCluster {
  private static final int ELECTION_TIMEOUTS = 20;
  private static final long MICROS_MIN = 3_000_000;

  private final World world;
  private final World other;
  private final NodeId shared;
  private final boolean isClone;

  /// @param shared the node of `world` that the second cluster reaches in place of its own
  /// @param isClone whether it runs on copies of the disks of `world`, or is founded apart
  public NeighbourCluster(World world, NodeId shared, boolean isClone) {
    this.world = world;
    this.other = world.neighbour(world.node(shared).incarnation(), "other-");
    this.shared = shared;
    this.isClone = isClone;
  }

  /// Whether all nodes of the world have its identity and intact disks.
  public static boolean fits(World world, NodeId shared) {
    return !world.hasNeighbour()
        && world.injectedBug().harms() == null
        && world.config().membersStay()
        && !world.config().has(FaultConfig.MOVES)
        && world.areAllRecovered()
        && world.mayLoseDisk(world.node(shared))
        && world.safety().members().identity().isFounded();
  }

  /// Runs the cluster for a while.
  public void start() {
    world.note("a " + (isClone ? "cloned" : "foreign") + " cluster has the address of " + shared);
    world.coverage().reach(isClone ? Mark.CLONED_CLUSTER : Mark.FOREIGN_CLUSTER);
    if (isClone) {
      other.safety().continueFrom(world.safety());
      other.voters().forEach(id -> other.node(id).directory().cloneFrom(world.node(id)));
    } else {
      world.reroute(this::fromWorld);
    }
    other.reroute(this::fromOther);
    other.voters().forEach(id -> other.node(id).start());
    long micros = MICROS_MIN + ELECTION_TIMEOUTS * world.config().core().electionMicros();
    world.after(micros, () -> other.machines().forEach(SimulatedNode::stop));
  }

  /// The foreign nodes take the addresses of those that are down.
  private @Nullable SimulatedNode fromWorld(SimulatedNode from, Address address) {
    SimulatedNode own = world.at(address);
    boolean isTaken = own != null && !own.running() && !from.lostDisk() && isFounded();
    return own != null && isTaken ? other.node(own.id()) : own;
  }

  private @Nullable SimulatedNode fromOther(SimulatedNode from, Address address) {
    SimulatedNode own = other.at(address);
    if (own == null || !own.id().equals(shared) || from.id().equals(shared) || !isFounded()) {
      return own;
    }
    return !isClone || hearsOriginal(from.id()) ? world.node(shared) : null;
  }

  private boolean isFounded() {
    return other.voters().stream()
        .allMatch(id -> other.node(id).members().hasRecorded(other.voters()));
  }

  /// A clone whose original does not answer cannot be told from a member that has moved.
  private boolean hearsOriginal(NodeId id) {
    NodeRun run = world.node(shared).run();
    return run != null
        && run.connections().isAnsweredBy(world.node(id))
        && world.machines().stream().noneMatch(SimulatedNode::lostDisk);
  }
}
