package io.raftctl.lab.simulation.world;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.lab.simulation.invariants.DurableModel;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.raft.Entry;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.storage.DataDirectory;
import io.raftctl.transport.Expulsion;
import io.raftctl.transport.RefusalKind;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Replaces the data directory of a machine by an empty one or by an old copy, and lets its node
/// rejoin.
public final class DirectoryMistakes {
  private enum State {
    INTACT,
    EMPTIED,
    ROLLED_BACK,

    /// Deleted under the running node.
    DELETED
  }

  private record Copy(SimulatedDisk disk, DurableModel content, long incarnation) {}

  private final SimulatedNode node;
  private final World world;
  private final NodeId id;
  private State state = State.INTACT;
  private boolean mayRejoin;
  private boolean isClone;
  private boolean wasExpelledAsRemoved;
  private @Nullable Copy copy;

  DirectoryMistakes(SimulatedNode node, World world, NodeId id) {
    this.node = node;
    this.world = world;
    this.id = id;
  }

  boolean isIntact() {
    return state == State.INTACT;
  }

  boolean isDeleted() {
    return state == State.DELETED;
  }

  private boolean isMarkedAsOutdated() {
    return node.storage().contents().contains(DataDirectory.OUTDATED);
  }

  /// The node is about to start.
  void starts() {
    wasExpelledAsRemoved = false;
    if (isMarkedAsOutdated() && world.injectedBug().harms() != null) {
      node.storage().lose(DataDirectory.OUTDATED); // Nodes that lack a rule may lose entries.
    } else if (isMarkedAsOutdated() && mayRejoin) {
      loseData(node.storage());
    }
  }

  void started() {
    Violation.unless(!isMarkedAsOutdated(), "identity: node %s starts on outdated files", id);
  }

  /// The node has refused to start. Only its directory may be the reason.
  void refused(ClusterException refusal) {
    if (!isMarkedAsOutdated()) {
      throw refusal;
    }
    world.note(id, id + " does not start: " + refusal.problem().message());
  }

  /// Deletes all files of the running node.
  void delete() {
    node.storage().unlinkAll();
    state = State.DELETED;
  }

  boolean mayRejoin() {
    return mayRejoin;
  }

  /// Whether the node has a wrong directory and may not rejoin, so that it need never work again.
  public boolean isExcluded() {
    return !isIntact() && !mayRejoin;
  }

  /// Gives the stopped node an empty disk.
  public void empty() {
    loseData(world.config().disks().empty(id, node.random()));
  }

  private void loseData(SimulatedDisk disk) {
    node.mount(disk, world.injectedBug().incarnation(NodeIncarnation.draw(node.random())));
    state = State.EMPTIED;
    copy = null;
    world.note(id, id + " has lost its disk");
    world.safety().lostDisk(id);
    world.coverage().reach(Mark.DISK_LOST);
  }

  /// Copies the disk, as a snapshot of a virtual machine does.
  public void copy() {
    copy = copyOf(node);
  }

  private static Copy copyOf(SimulatedNode original) {
    SimulatedDisk disk = original.storage().copy(new SplittableRandom(original.incarnation()));
    disk.kill();
    disk.limit(Long.MAX_VALUE);
    return new Copy(
        disk, original.world().safety().disk(original.id()).copy(), original.incarnation());
  }

  /// Whether a rollback is safe even if nobody notices it: the node forgets no vote and no change
  /// of the members, the others are a majority, and they all have the entries that it forgets.
  public boolean mayRollBack() {
    DurableModel now = world.safety().disk(id);
    Configuration members = world.safety().members();
    return copy != null
        && world.mayLoseDisk(node)
        && world.areAllRecovered()
        && members.identity().isFounded()
        && members.hasQuorum(other -> !other.equals(id))
        && copy.content.hardState().equals(now.hardState())
        && !losesConfiguration(copy.content, now)
        && members.members().stream()
            .allMatch(it -> world.safety().disk(it).holdsAllUpTo(now.last()));
  }

  private boolean losesConfiguration(DurableModel old, DurableModel now) {
    return old.lastIndex() < now.base().index()
        || LongStream.rangeClosed(old.lastIndex() + 1, now.lastIndex())
            .mapToObj(index -> world.safety().written(now.at(index)))
            .anyMatch(entry -> entry == null || entry.shownKind() == Entry.Kind.CONFIGURATION);
  }

  /// Gives the stopped node the disk of the last [#copy].
  public void rollBack() {
    Copy old = Objects.requireNonNull(copy);
    node.mount(old.disk, old.incarnation);
    state = State.ROLLED_BACK;
    copy = null;
    world.note(id, id + " is rolled back");
    world.safety().rolledBack(id, old.content);
  }

  /// Gives the stopped node a copy of the disk of a node in another world.
  void cloneFrom(SimulatedNode original) {
    Copy cloned = copyOf(original);
    node.mount(cloned.disk, cloned.incarnation);
    isClone = true;
  }

  /// Adds `--rejoin` to the options of the stopped node.
  public void allowRejoin() {
    mayRejoin = true;
  }

  /// The node would exit. Most such nodes run on here, as if a supervisor restarted them at once.
  void expelled(Expulsion reason) {
    world.note(id, id + " is refused: " + reason.problem().message());
    Raft raft = Objects.requireNonNull(node.raft());
    boolean isHealthy =
        isIntact()
            && !isClone
            && !(reason.former() != null && world.hasNeighbour())
            && raft.identity().isRecorded()
            && raft.identity().rejoins() == world.safety().members().rejoinsOf(id)
            && world.safety().members().contains(id);
    // Nodes that lack a rule may lose committed entries.
    if (world.injectedBug().harms() != null) {
      return;
    }
    Violation.unless(
        !isHealthy, "identity: the healthy node %s ends: %s", id, reason.problem().message());
    wasExpelledAsRemoved = reason.kind() == RefusalKind.EXCLUDED;
    if (reason.former() != null) {
      node.stop();
      if (mayRejoin && node.options().returnTo(reason.former())) {
        node.start();
      }
    } else if (reason.outdatesDirectory() && !isClone) {
      world.coverage().reach(Mark.ROLLBACK_DETECTED);
      restart();
    }
  }

  private void restart() {
    node.stop();
    node.start();
  }

  /// Called after each turn.
  void turned() {
    Configuration members = world.safety().members();
    if (wasExpelledAsRemoved && members.contains(id)) {
      wasExpelledAsRemoved = false;
      NodeRun expelled = Objects.requireNonNull(node.run());
      expelled.plan(0, this::restart); // The operator has added the node again.
    }
    if (state == State.EMPTIED
        && members.rejoinsOf(id) > 0
        && members.votes(id)
        && members.isRecorded(id, node.incarnation())) {
      state = State.INTACT;
      world.coverage().reach(Mark.NODE_REJOINED);
    }
  }
}
