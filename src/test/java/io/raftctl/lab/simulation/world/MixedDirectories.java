package io.raftctl.lab.simulation.world;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.config.DiskConfig;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.config.LinkConfig;
import io.raftctl.lab.simulation.config.NodeConfig;
import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.node.Answer;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Three machines that start with the same `--peers`, each with a directory of some origin.
///
/// Each history is a [World] with the same ids and addresses, and checks its own invariants after
/// every step. A node that admits a sender of another history is a violation too.
final class MixedDirectories {
  enum Directory {
    INTACT,
    EMPTY,
    OLD_COPY,
    OTHER_MEMBER,
    RAN_ALONE,
    OTHER_CLUSTER
  }

  static final long SECOND = 1_000_000;

  final World ours;

  /// The machines at the three addresses.
  final List<SimulatedNode> machines = new ArrayList<>();

  /// The last entry of the intact directories. It is committed.
  final EntryId committed;

  private final List<Directory> directories;
  private final boolean hasSnapshots;

  MixedDirectories(long seed, List<Directory> directories, boolean hasSnapshots, boolean rejoin) {
    this.directories = directories;
    this.hasSnapshots = hasSnapshots;
    ours = new World(seed, config(hasSnapshots), RunObservers.none(), InjectedBug.NONE);
    ours.machines().forEach(SimulatedNode::upgrade);
    write(ours.machines(), "old");
    ours.machines().forEach(it -> it.directory().copy());
    write(ours.machines(), "ours");
    committed = ours.machines().getFirst().raft().last();
    ours.machines().forEach(SimulatedNode::stop);

    World foreign = ours.neighbour(seed + 1, "node-");
    if (count(Directory.OTHER_CLUSTER) > 0) {
      write(foreign.machines(), "foreign");
      foreign.machines().forEach(SimulatedNode::stop);
    }
    // An empty node can only end up in the history of a majority.
    World ofEmpty =
        count(Directory.EMPTY) > 1
            ? ours.neighbour(seed + 2, "node-")
            : count(Directory.OTHER_CLUSTER) > 1 ? foreign : ours;
    for (int place = 0; place < 3; place++) {
      World world =
          switch (directories.get(place)) {
            case INTACT, OLD_COPY, OTHER_MEMBER -> ours;
            case EMPTY -> ofEmpty;
            case RAN_ALONE -> ours.neighbour(seed + 3 + place, "node-");
            case OTHER_CLUSTER -> foreign;
          };
      machines.add(world.machines().get(place));
    }
    List<SimulatedDisk> disks = ours.machines().stream().map(SimulatedNode::storage).toList();
    for (int place = 0; place < 3; place++) {
      prepare(machines.get(place), directories.get(place), disks.get((place + 1) % 3));
    }
    ours.pass(SECOND); // The last messages of the preparation get lost.
    for (SimulatedNode machine : machines) {
      machine
          .world()
          .reroute((_, address) -> machines.get(ours.machines().indexOf(ours.at(address))));
      if (rejoin) {
        machine.directory().allowRejoin();
      }
    }
  }

  static WorldConfig config(boolean hasSnapshots) {
    NodeConfig calm = NodeConfig.CALM;
    NodeConfig core =
        new NodeConfig(
            calm.electionTicks(),
            calm.features(),
            4 << 10,
            hasSnapshots ? 200 : calm.snapshotBytes(),
            calm.limits(),
            calm.sessions(),
            calm.values(),
            false,
            true);
    return new WorldConfig(
        3, 0, LinkConfig.CALM, DiskConfig.CALM, core, EnumSet.of(FaultConfig.CRASHES));
  }

  int count(Directory directory) {
    return Collections.frequency(directories, directory);
  }

  private void prepare(SimulatedNode machine, Directory directory, SimulatedDisk ofNext) {
    switch (directory) {
      case INTACT, OTHER_CLUSTER -> {}
      case EMPTY -> {
        if (count(Directory.EMPTY) == 1) {
          machine.directory().empty();
        }
      }
      case OLD_COPY -> machine.directory().rollBack();
      case OTHER_MEMBER -> machine.mount(ofNext.copy(machine.random()), machine.incarnation());
      case RAN_ALONE -> {
        machine.setPeers(new TreeMap<>());
        write(List.of(machine), "alone");
        machine.stop();
        machine.setPeers(ours.settings());
      }
    }
  }

  /// Starts the nodes, and lets all of them commit the value.
  private void write(List<SimulatedNode> nodes, String value) {
    nodes.forEach(SimulatedNode::start);
    World world = nodes.getFirst().world();
    await(world, () -> world.anyLeader().isPresent());
    for (int round = 0; round < 6; round++) {
      assertThat(submit(world.anyLeader().orElseThrow(), "put who " + value))
          .isInstanceOf(Answer.Done.class);
    }
    world.pass(SECOND / 5);
    nodes.forEach(node -> assertThat(node.raft().snapshotIndex() > 0).isEqualTo(hasSnapshots));
  }

  void start(int place) {
    SimulatedNode machine = machines.get(place);
    switch (directories.get(place)) {
      case OTHER_MEMBER ->
          assertThatThrownBy(machine::start).hasMessageContaining("belongs to node");
      case RAN_ALONE ->
          assertThatThrownBy(machine::start).hasMessageContaining("alone, but --peers");
      case INTACT, EMPTY, OLD_COPY, OTHER_CLUSTER -> machine.start();
    }
  }

  static Answer submit(SimulatedNode node, String command) {
    List<Answer> answers = new ArrayList<>();
    node.submit(null, command.getBytes(UTF_8), answers::add);
    await(node.world(), () -> !answers.isEmpty());
    return answers.getFirst();
  }

  /// The value by a linearizable read; null if the node gives none.
  static @Nullable String read(SimulatedNode node) {
    List<Answer> answers = new ArrayList<>();
    node.read("get who".getBytes(UTF_8), Input.Consistency.LINEARIZABLE, answers::add);
    await(node.world(), () -> !answers.isEmpty());
    return answers.getFirst() instanceof Answer.Done done ? done.reply().text() : null;
  }

  static void await(World world, BooleanSupplier condition) {
    long deadline = world.nowMicros() + 30 * SECOND;
    while (!condition.getAsBoolean()) {
      if (!world.runNext(deadline)) {
        throw new AssertionError("no progress: " + world.machines());
      }
    }
  }
}
